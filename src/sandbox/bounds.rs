//! Resource limits for the whole process, as a last defence if the read limits fail.

use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

/// Maximum address space, in bytes. The largest allocations are a zstd window (128 MiB), an xz
/// dictionary (80 MiB) and the threads' stacks and heaps, much of which is never touched.
const MAX_ADDRESS_SPACE_BYTES: u64 = 4 << 30;

/// Maximum size of a written file, in bytes. The spool file holds one entry, which may have 32 GiB.
const MAX_FILE_BYTES: u64 = 32 << 30;

/// Sets the resource limits, never raising an existing one.
pub(super) fn set() -> Result<(), String> {
    // Disable core dumps, which would leave a copy of the evidence on disk.
    for (resource, most) in [
        (Resource::Core, 0),
        (Resource::As, MAX_ADDRESS_SPACE_BYTES),
        (Resource::Fsize, MAX_FILE_BYTES),
    ] {
        let now = getrlimit(resource);
        let tighter = |limit: Option<u64>| Some(limit.map_or(most, |limit| limit.min(most)));
        let limit = Rlimit { current: tighter(now.current), maximum: tighter(now.maximum) };
        setrlimit(resource, limit).map_err(|error| error.to_string())?;
    }
    Ok(())
}
