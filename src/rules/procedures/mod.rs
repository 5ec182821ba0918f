//! Repair procedures: each is written once, in a file of this folder, with its variants by
//! platform. Pages refer to them by name.
//!
//! `CONTRIBUTING.md` describes the files.

mod plan;

use std::{collections::BTreeMap, fmt, sync::OnceLock};

use super::{
    fill::StepContext,
    page::{Planned, items, paragraph, planned, sections},
};
use crate::{
    diagnosis::Step,
    platform::{Platform, shell_quote},
    text::Untrusted,
    words::Words,
};

pub use plan::{Plan, PlannedStep};

/// The command that prints a page or a procedure, without the name.
pub const EXPLAIN: &str = "etcd-triage explain ";

/// A repair with its preconditions, its steps and its checks.
#[derive(Debug)]
pub struct Procedure {
    /// Its name on the command line.
    pub name: &'static str,
    /// The member that its steps are for.
    pub subject: Subject,
    /// Its file in each language, English first.
    files: [File; 2],
}

/// A file, parsed when it is first asked for.
#[derive(Debug)]
struct File {
    language: &'static str,
    text: &'static str,
    parsed: OnceLock<Document>,
}

impl File {
    const fn new(language: &'static str, text: &'static str) -> Self {
        Self { language, text, parsed: OnceLock::new() }
    }
}

/// The member that the steps of a procedure are for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Subject {
    /// One member that is stopped, while etcdctl asks the others.
    Faulty,
    /// The member whose data is kept.
    Survivor,
    /// All members.
    Cluster,
}

macro_rules! procedure {
    ($name:literal, $subject:ident) => {
        Procedure {
            name: $name,
            subject: Subject::$subject,
            files: [
                File::new("en", include_str!(concat!($name, ".md"))),
                File::new("zh", include_str!(concat!($name, ".zh.md"))),
            ],
        }
    };
}

/// All procedures.
pub static PROCEDURES: [Procedure; 6] = [
    procedure!("free-quota", Cluster),
    procedure!("recover-from-member", Survivor),
    procedure!("renew-certificates", Cluster),
    procedure!("replace-member", Faulty),
    procedure!("restore-backup", Cluster),
    procedure!("stop-and-start", Faulty),
];

/// The file of a procedure, parsed.
#[derive(Debug, Default)]
pub struct Document {
    /// The paragraph that says what the procedure does.
    pub summary: String,
    /// The sections by their headings: `Requires`, `Instead`, `Check first`, `At stake`,
    /// `Do`, `Do on k3s, rke2`, `Do elsewhere`, `Part NAME`.
    pub sections: BTreeMap<&'static str, Section>,
}

/// A list of steps.
pub struct Section {
    /// The guide that the steps follow.
    pub source: Option<&'static str>,
    body: &'static str,
    steps: OnceLock<Vec<Planned>>,
}

impl Section {
    /// The steps, in order. They are parsed on first use, because a report needs few sections.
    pub fn steps(&self) -> &[Planned] {
        self.steps
            .get_or_init(|| items(self.body).iter().map(|item| planned(item)).collect::<Vec<_>>())
    }
}

impl fmt::Debug for Section {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Section")
            .field("source", &self.source)
            .field("steps", &self.steps())
            .finish()
    }
}

impl Document {
    fn parse(text: &'static str) -> Self {
        let mut document = Self::default();
        for (heading, body) in sections(text) {
            if heading.is_empty() {
                document.summary =
                    paragraph(body.split_once('\n').map_or("", |(_title, summary)| summary));
            } else {
                let source = body.lines().find_map(|line| line.strip_prefix("Source: "));
                document.sections.insert(heading, Section { source, body, steps: OnceLock::new() });
            }
        }
        document
    }

    /// The heading and the steps of a platform's variant. A platform that manages etcd itself never
    /// gets the steps for doing it by hand.
    pub fn variant(&self, platform: &Platform) -> Option<(&'static str, &Section)> {
        let is_own = |heading: &str| {
            heading
                .strip_prefix("Do on ")
                .is_some_and(|ids| ids.split(", ").any(|id| id == platform.id))
        };
        let is_self_managed = !platform.commands("self-managed", false).is_empty();
        let own = self.sections.iter().find(|(heading, _)| is_own(heading));
        let elsewhere = || self.sections.get_key_value("Do elsewhere").filter(|_| !is_self_managed);
        own.or_else(elsewhere)
            .or_else(|| self.sections.get_key_value("Do"))
            .map(|(heading, section)| (*heading, section))
    }
}

impl Procedure {
    /// The procedure of this name.
    pub fn named(name: &str) -> Option<&'static Self> {
        PROCEDURES.iter().find(|procedure| procedure.name.eq_ignore_ascii_case(name))
    }

    /// The procedure that a command prints.
    pub fn referred_to_by(command: &str) -> Option<&'static Self> {
        Self::named(command.strip_prefix(EXPLAIN)?.split(' ').next()?)
    }

    /// The command that prints the procedure for a member.
    pub fn command_for(&self, member: &Untrusted) -> String {
        let option = shell_quote(member.raw()).map(|member| format!(" --member {member}"));
        format!("{EXPLAIN}{}{}", self.name, option.unwrap_or_default())
    }

    /// Its file in a language, or in English if there is no translation.
    pub fn document(&self, words: &Words) -> &Document {
        let [english, ..] = &self.files;
        let file = self.files.iter().find(|file| file.language == words.name).unwrap_or(english);
        file.parsed.get_or_init(|| Document::parse(file.text))
    }

    /// Whether it gives up writes that members may still have. Every step that leads to it is marked
    /// as dangerous.
    pub(super) fn gives_up_writes(&self) -> bool {
        self.name == "restore-backup"
    }

    /// Whether it takes the present data of a member out of use.
    pub(crate) fn gives_up_data(&self) -> bool {
        ["replace-member", "recover-from-member", "restore-backup"].contains(&self.name)
    }

    pub(super) fn is_for_faulty_member(&self) -> bool {
        self.subject == Subject::Faulty
    }

    /// The step to take instead, if the evidence contradicts a precondition.
    pub(super) fn instead(&self, context: &StepContext<'_>) -> Option<Step> {
        let alternatives = self.document(context.words).sections.get("Instead")?.steps();
        let first = alternatives.iter().find(|planned| context.applies(planned))?;
        Some({ *context }.next_step(&first.step))
    }
}

/// The steps of a part, which any procedure can use.
pub(super) fn part(name: &str, words: &Words) -> &'static [Planned] {
    let heading = format!("Part {name}");
    let section = PROCEDURES
        .iter()
        .find_map(|procedure| procedure.document(words).sections.get(heading.as_str()));
    section.map_or(&[], Section::steps)
}
