//! Tickets about the members' disks and data directories.

use std::{path::Path, thread, time::Duration};

use super::site::{Site, wait};
use crate::{
    cluster::DATA,
    faults::{disk::write_limit, group::Group},
    program::describe_output,
};

/// Puts a member's etcd into a control group that can limit its writes.
fn group_of(site: &Site, member_index: usize) -> Group {
    let process = site.hosts.process_of(member_index);
    Group::new("io", &[]).add_process(&site.hosts.nodes[member_index], &process)
}

fn slow_disk(folder: &Path, ticket: &str, member_index: usize, truth: &str) {
    let site = Site::start(folder);
    let group = group_of(&site, member_index);
    group.set(&write_limit(&site.hosts.nodes[member_index], "iops", Some(10)));
    wait(60);
    site.collect(ticket, &[0], truth);
}

pub(super) fn slow_leader(folder: &Path) {
    slow_disk(folder, "slow-leader", 1, "the disk of cp2, the leader, takes 10 writes a second");
}

pub(super) fn slow_follower(folder: &Path) {
    slow_disk(folder, "slow-follower", 2, "the disk of cp3, a follower, takes 10 writes a second");
}

pub(super) fn all_disks_stall(folder: &Path) {
    let site = Site::start(folder);
    let groups = [0, 1, 2].map(|member_index| group_of(&site, member_index));
    let limit = |bytes| {
        for (group, node) in groups.iter().zip(&site.hosts.nodes) {
            group.set(&write_limit(node, "bps", bytes));
        }
    };
    for pause in [55, 55, 20] {
        limit(Some(2));
        wait(5);
        limit(None);
        wait(pause);
    }
    site.collect("stalls", &[0, 1], "all three disks stalled for 5 s, three times, once a minute");
}

pub(super) fn frozen_file_systems(folder: &Path) {
    let site = Site::start(folder);
    // One command freezes and thaws, so that no failure of this test leaves a disk frozen.
    let freeze = format!("fsfreeze --freeze {DATA}; sleep 35; fsfreeze --unfreeze {DATA}");
    let argv = ["sh", "-ec", &freeze];
    thread::scope(|scope| {
        for node in &site.hosts.nodes {
            scope.spawn(move || {
                let output = node.run_within(&argv, &[], Duration::from_secs(120));
                assert!(output.status.success(), "{}", describe_output(&argv, &output));
            });
        }
    });
    wait(45);
    let truth = "all three file systems were frozen for 35 s while cp2 led, and writes failed";
    site.collect("frozen", &[0, 1, 2], &format!("{truth}; that ended 45 s ago"));
    site.rolling_restart();
    wait(30);
    site.collect("frozen-restarted", &[0, 1], &format!("{truth}; all were restarted since"));
}

/// Deletes the data of cp2 and cp3, and starts them again.
fn delete_two_data_directories(site: &Site) {
    for member_index in [1, 2] {
        site.hosts.stop(member_index);
        site.hosts.nodes[member_index].shell(&format!("rm -r {DATA}/member"));
    }
    [1, 2].into_iter().for_each(|member_index| site.hosts.resume(member_index));
    wait(45);
}

/// The last member to join lists all three, so it can start without data.
pub(super) fn one_of_two_emptied_members_joins(folder: &Path) {
    let site = Site::start(folder);
    delete_two_data_directories(&site);
    let truth = "member/ was deleted on cp2 and cp3; cp3 joined again and got the data from cp1; \
                 cp2 cannot start";
    site.collect("rejoined", &[0, 1, 2], truth);
}

pub(super) fn two_data_directories_gone(folder: &Path) {
    let site = Site::start(folder);
    // Once nodes were replaced, no member's list is complete.
    site.hosts.nodes[2].shell(
        "systemctl stop kubelet; sed -i 's|,cp2=[^,]*||' /etc/kubernetes/manifests/etcd.yaml",
    );
    delete_two_data_directories(&site);
    let truth = "member/ was deleted on cp2 and cp3; only cp1 has the data, and no quorum";
    site.collect("data-gone", &[0, 1, 2], truth);
}
