//! The signals of the host and of etcd's process.

use std::os::unix::fs::{MetadataExt, symlink};

use etcd_triage::{
    collect::watch::HostMeter,
    recording::{Sample, Signal},
};

use super::made_up_host::{Host, Process};

fn host_with_etcd(group: &'static str) -> (Host, HostMeter, Process) {
    let (host, etcd) = (Host::new(), Process::new(40, "etcd", 1, group));
    host.set(etcd);
    let mut meter = HostMeter::new(host.root());
    meter.follow_process(40);
    (host, meter, etcd)
}

fn measure<const N: usize>(meter: &mut HostMeter, signals: [Signal; N]) -> [Option<i64>; N] {
    let mut sample = Sample::new(0);
    meter.measure(&mut sample);
    signals.map(|signal| sample.get(signal))
}

#[test]
fn host_counters_are_read_and_missing_ones_are_unknown() {
    let host = Host::new();
    host.write("proc/stat", "cpu  100 10 50 800 30 4 6 20 99 0\ncpu0 1 1 1 1 1 1 1 1 0 0\n");
    host.write("proc/pressure/io", "some avg10=0.00 total=7500000\nfull avg10=0.00 total=1\n");
    host.write("proc/vmstat", "pswpin_x 9\npswpin 3\npswpout 4\n");
    host.write("proc/net/snmp", "Ip: A\nIp: 1\nTcp: MaxConn RetransSegs InErrs\nTcp: -1 77 5\n");
    let mut meter = HostMeter::new(host.root());
    let cpu = [Signal::CpuTotalMs, Signal::CpuBusyMs, Signal::CpuStealMs];
    assert_eq!(measure(&mut meter, cpu), [10_200, 1700, 200].map(Some));
    let others = [Signal::IoPressureMs, Signal::SwappedPages, Signal::Retransmissions];
    assert_eq!(measure(&mut meter, others), [7500, 7, 77].map(Some));
    let missing = [Signal::CpuPressureMs, Signal::DiskBusyMs, Signal::EtcdRuns];
    assert_eq!(measure(&mut meter, missing), [None; 3]);
}

#[test]
fn a_volume_is_measured_by_its_disk_and_an_unknown_disk_by_the_busiest() {
    let host = Host::new();
    let table = |sda: u64, sdb: u64| {
        let line = |name, n| format!("8 0 {name} 1 0 0 0 1 0 {} 0 0 {n} 0\n", n * 2);
        host.write("proc/diskstats", &(line("sda", sda) + &line("sdb", sdb)));
    };
    let signals = [Signal::DiskKibWritten, Signal::DiskBusyMs];
    let mut meter = HostMeter::new(host.root());
    table(9000, 100);
    measure(&mut meter, signals);
    table(9010, 600);
    assert_eq!(measure(&mut meter, signals), [Some(500); 2]);

    let (sys, device) = (host.root().join("sys"), host.root().metadata().unwrap().dev());
    for file in ["devices/sda/sda2/partition", "devices/dm-0/size", "dev/block/none"] {
        host.write(&format!("sys/{file}"), "2\n");
    }
    std::fs::create_dir(sys.join("devices/dm-0/slaves")).unwrap();
    symlink(sys.join("devices/sda/sda2"), sys.join("devices/dm-0/slaves/sda2")).unwrap();
    let number = format!("{}:{}", rustix::fs::major(device), rustix::fs::minor(device));
    symlink(sys.join("devices/dm-0"), sys.join("dev/block").join(number)).unwrap();
    meter.follow_disk_of(&host.root());
    assert_eq!(meter.device(), Some("sda"));
    table(9030, 5000);
    assert_eq!(measure(&mut meter, signals), [Some(520); 2]);
}

#[test]
fn the_cpu_wait_is_summed_over_threads_and_does_not_fall_when_one_ends() {
    let (host, mut meter, _) = host_with_etcd("0::/");
    let wait = |id: u32, ms: u64| {
        host.write(&format!("proc/40/task/{id}/schedstat"), &format!("5 {} 9\n", ms * 1_000_000));
    };
    wait(40, 1000);
    wait(41, 9000);
    measure(&mut meter, []);
    wait(40, 1010);
    wait(41, 9200);
    assert_eq!(measure(&mut meter, [Signal::EtcdCpuWaitMs]), [Some(210)]);
    std::fs::remove_dir_all(host.root().join("proc/40/task/41")).unwrap();
    wait(40, 1015);
    assert_eq!(measure(&mut meter, [Signal::EtcdCpuWaitMs]), [Some(215)]);
}

#[test]
fn throttling_is_read_from_cgroup_v1_and_v2_and_from_a_parent_group() {
    for (group, top, field, per_ms) in [
        ("4:cpu,cpuacct:/pod/etcd\n0::/other", "sys/fs/cgroup/cpu", "throttled_time", 1_000_000),
        ("0::/pod/etcd", "sys/fs/cgroup", "throttled_usec", 1000),
    ] {
        let (host, mut meter, _) = host_with_etcd(group);
        let throttle = |path: &str, ms: u64| {
            let text = format!("nr_throttled 3\n{field} {}\n", ms * per_ms);
            host.write(&format!("{top}/{path}/cpu.stat"), &text);
        };
        throttle("pod/etcd", 50);
        throttle("pod", 0);
        measure(&mut meter, []);
        throttle("pod/etcd", 350);
        assert_eq!(measure(&mut meter, [Signal::EtcdThrottledMs]), [Some(300)], "{group}");
        throttle("pod", 40);
        assert_eq!(measure(&mut meter, [Signal::EtcdThrottledMs]), [Some(340)], "{group}");
    }
}

#[test]
fn a_frozen_control_group_is_a_pause() {
    for (group, file, thawed, frozen) in [
        ("6:freezer:/etcd", "freezer/etcd/freezer.state", "THAWED\n", "FROZEN\n"),
        ("0::/etcd", "etcd/cgroup.events", "populated 1\nfrozen 0\n", "populated 1\nfrozen 1\n"),
    ] {
        let (host, mut meter, _) = host_with_etcd(group);
        for (text, paused) in [(thawed, 0), (frozen, 1), (thawed, 0)] {
            host.write(&format!("sys/fs/cgroup/{file}"), text);
            assert_eq!(measure(&mut meter, [Signal::EtcdPaused]), [Some(paused)], "{text}");
        }
    }
}

#[test]
fn a_pause_between_samples_is_seen_and_a_reused_process_id_is_not_etcd() {
    let (host, mut meter, etcd) = host_with_etcd("0::/");
    let signals = [Signal::EtcdRuns, Signal::EtcdPaused];
    host.set(Process { state: Some('T'), ..etcd });
    meter.check_for_pause();
    host.set(etcd);
    assert_eq!(measure(&mut meter, signals), [Some(1), Some(1)]);
    assert_eq!(measure(&mut meter, signals), [Some(1), Some(0)]);
    host.set(Process { started: 999_999, ..etcd });
    assert_eq!(measure(&mut meter, signals), [Some(0), None]);
}
