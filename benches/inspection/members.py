"""Runs whose risk lies in the number of members or in their release."""

from lab import Lab, Member


def two_members(lab: Lab) -> None:
    lab.start_cluster(Member(0), Member(1))
    lab.collect("before")
    lab.members[1].stop()
    lab.wait_for_failure(lambda: lab.error_of("put", "/orders/1", "x"))
    lab.collect("after")


def known_defect(lab: Lab) -> None:
    lab.start_cluster(*(Member(number, "3.5.1") for number in range(3)))
    lab.collect("before")


RUNS = {"two-members": two_members, "known-defect": known_defect}
