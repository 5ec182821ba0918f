//! Recognises a member whose `--wal-dir` was set without moving its WAL. It looks like one that has
//! lost its data.

use super::{Hindrance, Service, is_within, reason::Reason};
use crate::{catalog::msg, rules::queries::pods::is_after};

pub(super) fn left_behind(service: &Service<'_>) -> Option<Hindrance> {
    let setting = service.instance.next_start.get("wal-dir")?;
    let (new, old) = (setting.value.as_ref()?.raw(), format!("{}/member/wal", service.data_dir()?));
    let refusal = service.sighting(&[msg::START_ALREADY_BOOTSTRAPPED, msg::START_MEMBER_COUNT]);
    let refusal = refusal.map(|it| &it.last).filter(|line| service.is_current(line))?;
    let written = service.facts.data_place(service.instance.member?)?.wal_written.as_ref()?;
    // An older WAL was left by an earlier move. A start with it would forget votes and writes.
    let is_of_last_run = is_after(Some(written.value), service.last_ready());
    (is_of_last_run && service.is_down() && !is_within(new, &old)).then(|| {
        Hindrance::new(Reason::WalLeftBehind, "drop-wal-dir")
            .with("wanted-path", new)
            .with("old-wal", &old)
            .logged(Some(refusal))
            .shown_by([&setting.quote, &written.quote])
    })
}
