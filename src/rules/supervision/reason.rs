//! The reasons of a supervisor, each with the name of its sentence and its diagnosis.

use std::sync::LazyLock;

use crate::{
    diagnosis::Code,
    rules::page::Page,
    words::{Words, ZH},
};

/// Returns a sentence that the findings of several pages share.
pub(in crate::rules) fn template(name: &str, words: &Words) -> &'static str {
    static ENGLISH: LazyLock<Page> = LazyLock::new(|| Page::read(include_str!("sentences.md")));
    static CHINESE: LazyLock<Page> = LazyLock::new(|| Page::read(include_str!("sentences.zh.md")));
    let page = if words.name == ZH.name { &CHINESE } else { &ENGLISH };
    page.says.get(name).map_or("", String::as_str)
}

macro_rules! reasons {
    ($($reason:ident $name:literal $code:ident,)*) => {
        /// A reason why a supervisor does not keep etcd running.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub(super) enum Reason { $($reason,)* }

        impl Reason {
            fn row(self) -> (&'static str, Code) {
                match self { $(Self::$reason => ($name, Code::$code),)* }
            }
        }

        #[test]
        fn each_language_has_one_sentence_for_each_reason() {
            for (_, words) in crate::words::LANGUAGES.iter() {
                $(assert_ne!(template($name, words), "", $name);)*
            }
        }
    };
}

reasons! {
    Masked "masked" MEMBER_DOWN,
    NotFound "not-found" MEMBER_DOWN,
    SecondCommand "second-command" CONFIG_INVALID,
    BadSetting "bad-setting" CONFIG_INVALID,
    NoManualStart "no-manual-start" MEMBER_DOWN,
    NotMounted "not-mounted" MEMBER_DOWN,
    StartedEmpty "started-empty" DATA_LOST,
    WalLeftBehind "wal-left-behind" CONFIG_INVALID,
    Dependency "dependency" MEMBER_DOWN,
    Tied "tied" MEMBER_DOWN,
    Condition "condition" MEMBER_DOWN,
    NoEnvironment "no-environment" CONFIG_INVALID,
    Setup "setup" CONFIG_INVALID,
    NoProgram "no-program" CONFIG_INVALID,
    ProgramDenied "program-denied" CONFIG_PERMISSION,
    OtherCommand "other-command" CONFIG_INVALID,
    ProgramCrash "program-crash" MEMBER_DOWN,
    NoCommand "no-command" CONFIG_INVALID,
    AwaitedCommand "awaited-command" MEMBER_DOWN,
    AwaitedUnit "awaited-unit" MEMBER_DOWN,
    WrongType "wrong-type" CONFIG_INVALID,
    StartTimeout "start-timeout" CONFIG_INVALID,
    Watchdog "watchdog" CONFIG_INVALID,
    TimeLimit "time-limit" CONFIG_INVALID,
    OutOfMemory "out-of-memory" MEM_OOM,
    AddressSpace "address-space" MEM_OOM,
    KilledUnderLimit "killed-under-limit" MEM_OOM,
    Threads "threads" CONFIG_THREAD_LIMIT,
    OpenFiles "open-files" FD_EXHAUSTED,
    FileSize "file-size" CONFIG_PERMISSION,
    Limited "limited" MEMBER_DOWN,
    ReadOnlySandbox "read-only-sandbox" CONFIG_PERMISSION,
    HiddenPath "hidden-path" CONFIG_PERMISSION,
    SystemCall "system-call" CONFIG_PERMISSION,
    NoNetwork "no-network" CONFIG_INVALID,
    ReadOnlyMount "read-only-mount" CONFIG_PERMISSION,
    NoRestart "no-restart" MEMBER_DOWN,
    StartLimit "start-limit" MEMBER_DOWN,
    Restarting "restarting" MEMBER_DOWN,
    NotReloaded "not-reloaded" MEMBER_DOWN,
    Disabled "disabled" MEMBER_DOWN,
    NoDaemon "no-daemon" MEMBER_DOWN,
    DaemonSettings "daemon-settings" CONFIG_INVALID,
    Paused "paused" MEMBER_DOWN,
    ContainerRefused "container-refused" CONFIG_INVALID,
    ImageCrash "image-crash" MEMBER_DOWN,
    AwaitedEntrypoint "awaited-entrypoint" MEMBER_DOWN,
    ReadOnlyVolume "read-only-volume" CONFIG_PERMISSION,
    RestartPolicy "restart-policy" MEMBER_DOWN,
}

impl Reason {
    pub(super) fn code(self) -> Code {
        self.row().1
    }

    pub(super) fn template(self, words: &Words) -> &'static str {
        template(self.row().0, words)
    }

    /// Returns the other diagnoses that etcd's errors suggest under this reason. Their steps would
    /// not help.
    pub(super) fn mistaken_for(self) -> &'static [Code] {
        match self {
            Self::ReadOnlySandbox | Self::ReadOnlyMount | Self::ReadOnlyVolume => {
                &[Code::DISK_IO_ERROR]
            }
            Self::HiddenPath => &[Code::DISK_IO_ERROR, Code::CONFIG_INVALID],
            Self::NotMounted => &[Code::CONFIG_PERMISSION, Code::CONFIG_INVALID],
            Self::StartedEmpty | Self::WalLeftBehind => {
                &[Code::MEMBER_MISMATCH, Code::RECOVERY_REPLACE]
            }
            Self::NoNetwork => &[Code::CONFIG_PORT_IN_USE, Code::NET_PARTITION],
            Self::ProgramDenied => &[Code::CONFIG_INVALID],
            Self::Setup => &[Code::CONFIG_PERMISSION],
            Self::OutOfMemory | Self::AddressSpace => &[Code::CONFIG_THREAD_LIMIT],
            Self::Paused => &[Code::NET_PARTITION, Code::FD_EXHAUSTED],
            _ => &[],
        }
    }

    /// Whether it says at most how etcd failed, and not why.
    pub(super) fn leaves_cause_open(self) -> bool {
        self.is_circumstance()
            || matches!(self, Self::StartLimit | Self::NoRestart | Self::RestartPolicy)
            || matches!(self, Self::ProgramCrash | Self::ImageCrash)
    }

    /// Whether it only matters for the next start, and does not show that etcd should be running.
    pub(super) fn is_circumstance(self) -> bool {
        matches!(self, Self::Disabled | Self::NotReloaded | Self::Restarting | Self::Tied)
    }
}
