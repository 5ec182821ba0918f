//! Measures this process's peak memory per interval, so that a peak can be traced to its input.

use std::fs;

/// Returns the peak memory in KiB since the last call, or since the process started.
pub(crate) fn since_last() -> u64 {
    let peak = kib();
    // `5` resets the peak (proc_pid_clear_refs(5), Linux 4.0). Where that is not allowed, the peak
    // is that of the whole process.
    let _ = fs::write("/proc/self/clear_refs", "5");
    peak
}

/// Returns the peak memory in KiB since the last reset.
pub(crate) fn kib() -> u64 {
    let status = fs::read_to_string("/proc/self/status").expect("/proc is there");
    let line =
        status.lines().find_map(|line| line.strip_prefix("VmHWM:")).expect("it tells the peak");
    line.trim().trim_end_matches(" kB").parse().expect("a number")
}
