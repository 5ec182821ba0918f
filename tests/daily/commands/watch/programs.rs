//! Which program is named for the use of disks and CPUs.

use etcd_triage::collect::watch::Processes;

use super::made_up_host::{Host, Process};

const CRON: &str = "0::/system.slice/cron.service";
const RECORDER: u32 = 90;

/// Returns a host with systemd and cron, which were scanned once.
fn host_with_cron() -> (Host, Processes, Process) {
    let host = Host::new();
    host.set(Process::new(1, "systemd", 0, "0::/init.scope"));
    let cron = Process { written: 7000, cpu: 7000, ..Process::new(20, "cron", 1, CRON) };
    host.set(cron);
    let mut processes = Processes::new(host.root(), RECORDER);
    assert_eq!(scan(&mut processes), [""; 0], "use before the watch is not counted");
    (host, processes, cron)
}

fn scan(processes: &mut Processes) -> Vec<String> {
    let users = processes.scan().largest(10, 2000).into_iter();
    let line = |user: etcd_triage::recording::format::Usage| {
        let unit = user.unit.unwrap_or_default();
        format!("{} [{unit}] {} ms {} MiB", user.program, user.cpu_ms, user.kib_written >> 10)
    };
    users.map(line).collect()
}

#[test]
fn a_finished_child_is_counted_once_and_under_its_own_name() {
    let (host, mut processes, cron) = host_with_cron();
    host.set(Process::new(30, "sh", 20, CRON));
    host.set(Process { written: 100, cpu: 20, ..Process::new(31, "dd", 30, CRON) });
    assert_eq!(scan(&mut processes), ["dd [cron.service] 200 ms 100 MiB"]);
    host.end(30);
    host.end(31);
    host.set(Process { child_written: 160, child_cpu: 30, children_ended: 2, ..cron });
    assert_eq!(scan(&mut processes), ["dd [cron.service] 100 ms 60 MiB"]);
    assert_eq!(scan(&mut processes), [""; 0]);
}

#[test]
fn a_child_that_lives_between_two_scans_is_named() {
    let (host, mut processes, cron) = host_with_cron();
    host.write("proc/loadavg", "0.1 0.1 0.1 1/99 29\n");
    processes.read_new();
    host.set(Process { written: 1, ..Process::new(30, "dd", 20, CRON) });
    host.write("proc/loadavg", "0.1 0.1 0.1 1/99 30\n");
    processes.read_new();
    host.end(30);
    host.set(Process { child_written: 200, children_ended: 1, ..cron });
    assert_eq!(scan(&mut processes), ["dd [cron.service] 0 ms 200 MiB"]);
}

#[test]
fn an_idle_child_is_blamed_neither_for_its_parent_nor_for_an_unseen_sibling() {
    let (host, mut processes, cron) = host_with_cron();
    host.set(Process::new(30, "sleep", 20, CRON));
    scan(&mut processes);
    host.end(30);
    host.set(Process { written: 7005, child_written: 40, children_ended: 2, ..cron });
    assert_eq!(scan(&mut processes), ["cron [cron.service] 0 ms 45 MiB"]);
}

#[test]
fn the_counters_of_an_orphan_are_not_counted_again_for_systemd() {
    let (host, mut processes, cron) = host_with_cron();
    host.set(Process::new(30, "sh", 20, CRON));
    host.set(Process { written: 100, ..Process::new(31, "tar", 30, CRON) });
    scan(&mut processes);
    host.end(30);
    host.end(31);
    host.set(Process { children_ended: 1, ..cron });
    let systemd = Process::new(1, "systemd", 0, "0::/init.scope");
    host.set(Process { child_written: 100, children_ended: 1, ..systemd });
    assert_eq!(scan(&mut processes), [""; 0]);
}

#[test]
fn etcd_the_recorder_and_the_kernels_flushers_are_left_out() {
    let (host, mut processes, cron) = host_with_cron();
    let busy = |process| Process { written: 50, cpu: 50, ..process };
    let of_kernel =
        |pid, name| busy(Process { is_kernel_thread: true, ..Process::new(pid, name, 2, "0::/") });
    processes.leave_out_etcd(40);
    host.set(busy(Process::new(40, "etcd", 20, CRON)));
    host.set(busy(Process::new(RECORDER, "etcd-triage", 1, CRON)));
    host.set(busy(Process::new(91, "curl", RECORDER, CRON)));
    host.set(of_kernel(50, "kworker/u4:1-flush-8:0"));
    host.set(of_kernel(51, "ksoftirqd/1"));
    assert_eq!(scan(&mut processes), ["ksoftirqd [] 500 ms 0 MiB"]);
    host.end(40);
    host.set(Process { child_written: 60, child_cpu: 60, children_ended: 1, ..cron });
    assert_eq!(scan(&mut processes), [""; 0], "the parent of an etcd that ended did not write");
}

#[test]
fn units_pods_and_containers_are_read_from_the_control_group() {
    for (group, unit) in [
        ("4:cpu:/system.slice\n1:name=systemd:/system.slice/backup.service", "backup.service"),
        ("0::/user.slice/user-0.slice/session-3.scope", "session-3.scope"),
        (
            "0::/kubepods.slice/kubepods-pod11111111_2222_3333_4444_555555555555.slice/crio-1.scope",
            "pod shop/report-7",
        ),
        (
            "3:cpu:/kubepods/burstable/pod99999999-2222-3333-4444-555555555555/abc",
            "pod 99999999-2222-3333-4444-555555555555",
        ),
        ("0::/", ""),
    ] {
        let (host, mut processes, _) = host_with_cron();
        host.write("var/log/pods/shop_report-7_11111111-2222-3333-4444-555555555555/a/0.log", "");
        host.set(Process { written: 9, ..Process::new(30, "a) (b", 1, group) });
        assert_eq!(scan(&mut processes), [format!("a) (b [{unit}] 0 ms 9 MiB")]);
    }
}
