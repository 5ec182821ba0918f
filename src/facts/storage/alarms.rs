//! Extracts alarms and the members that raised them.

use crate::{
    bundle::Quote,
    facts::{Facts, MemberIndex},
    parse::etcdctl::AlarmKind,
};

/// An alarm that a member raised.
#[derive(Clone, Debug)]
pub struct AlarmSeen {
    /// The type of alarm.
    pub kind: AlarmKind,
    /// The affected member, if the text names it.
    pub member: Option<MemberIndex>,
    /// The line.
    pub quote: Quote,
}

impl Facts {
    /// Returns the member that an alarm line refers to.
    pub fn alarmed_by(&self, line: &Quote) -> Option<MemberIndex> {
        let id = alarm_member_id(line.excerpt().raw())?;
        self.members.iter().position(|member| member.id == Some(id))
    }
}

/// The alarm that a text names: `Active Alarm(s): NOSPACE `, `ALARM NOSPACE`,
/// `memberID:1 alarm:NOSPACE `.
pub(in crate::facts) fn alarm_in(text: &str) -> Option<AlarmKind> {
    if !text.to_ascii_lowercase().contains("alarm") {
        return None;
    }
    if text.contains("NOSPACE") {
        return Some(AlarmKind::NoSpace);
    }
    text.contains("CORRUPT").then_some(AlarmKind::Corrupt)
}

/// Parses the member id of an alarm. It is decimal in answers and in the logs of 3.0 to 3.2, and
/// hexadecimal in later logs.
pub(in crate::facts) fn alarm_member_id(text: &str) -> Option<u64> {
    const BEFORE: [(&str, u32); 3] =
        [("memberID:", 10), ("raised by peer ", 16), ("\"from\":\"", 16)];
    BEFORE.iter().find_map(|(before, radix)| {
        let (_, behind) = text.split_once(before)?;
        u64::from_str_radix(behind.split(|c: char| !c.is_ascii_hexdigit()).next()?, *radix).ok()
    })
}

#[test]
fn each_release_names_the_member_of_an_alarm_in_its_way() {
    for (text, id) in [
        ("memberID:10501334649042878790 alarm:NOSPACE ", Some(0x91bc_3c39_8fb3_c146)),
        ("alarm NOSPACE raised by peer e072a246c83774a7", Some(0xe072_a246_c837_74a7)),
        (
            r#""msg":"alarm raised","alarm":"NOSPACE","from":"9847758477b242bf"}"#,
            Some(0x9847_7584_77b2_42bf),
        ),
        ("alarm:NOSPACE", None),
    ] {
        assert_eq!(alarm_member_id(text), id, "{text}");
    }
}
