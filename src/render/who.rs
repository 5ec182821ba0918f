//! Who is who: the members with the value that decides, without columns that say nothing.

use unicode_width::UnicodeWidthStr;

use super::{
    names::named,
    units::{bucket, bytes},
    wrap,
};
use crate::{
    diagnosis::{Code, Diagnosis, Finding, MemberRow, Quantile, State},
    text::Untrusted,
    words::{TextWords, Values, fill},
};

/// Widest that a name is shown, in columns: a hostile bundle has one of a megabyte.
const WIDEST: usize = 80;

/// Columns of the first page: name, role, the compared value, version, address and id.
const FIRST: usize = 6;

/// The columns of the name, of how a member is, and of its id.
const NAME: usize = 0;
const STATE: usize = 1;
const ID: usize = 5;

/// Columns whose value can be the compared one, by its name: the table then has it there.
const COMPARED: [(&str, usize); 2] = [("db", 6), ("index", 8)];

/// Columns that are left out first where a row does not fit.
const LEAST: &[usize] = &[8, 7, 6, 3, 5];

/// The members' table. All words are escaped.
pub(super) struct Who {
    /// How many there are, and how many of them are healthy.
    pub(super) title: String,
    /// Names of the columns.
    pub(super) head: Vec<String>,
    /// A row for each member.
    pub(super) rows: Vec<Row>,
    /// Hosts that may be one of them, a sentence each.
    pub(super) notes: Vec<String>,
    columns: Vec<usize>,
}

/// A member.
pub(super) struct Row {
    /// Its cells; empty where nothing is known.
    pub(super) cells: Vec<String>,
    /// Whether it answered that it is not healthy, or did not answer.
    pub(super) is_ill: bool,
    /// Whether another cell has its name: it is called after its address or its id.
    is_named_twice: bool,
}

impl Who {
    /// The members of a diagnosis, with all columns or those of the first page.
    pub(super) fn of(diagnosis: &Diagnosis, words: &TextWords, is_whole: bool) -> Self {
        let is_known = |row: &&MemberRow| row.maybe.is_empty() || row.id.is_some() || !row.endpoints.is_empty();
        let (mut known, maybe): (Vec<&MemberRow>, Vec<&MemberRow>) = diagnosis.members.iter().partition(is_known);
        if !is_whole {
            leave_out_ids(diagnosis, &mut known);
        }
        let has_roles = known.iter().all(|row| !is_ill(row)) && known.iter().any(|row| row.role.is_some());
        let compared = diagnosis.verdict.compare.map_or("", |by| named(words.compared, by));
        let [member, version, client, id, db, term, index] = words.columns;
        // The address for peers is none for clients.
        let address = if known.iter().all(|row| !row.endpoints.is_empty()) { client } else { words.address };
        let head = [member, if has_roles { words.role } else { words.state }, compared, version, address, id, db, term, index];
        let rows = known.iter().map(|row| Row::of(diagnosis, words, row)).collect();
        let notes = maybe.iter().map(|row| fill(words.maybe, &Values::from([("key", name(&row.key))]))).collect();
        let mut who = Self {
            title: title(diagnosis, words),
            head: head.map(str::to_owned).to_vec(),
            rows,
            notes,
            columns: (0..head.len()).collect(),
        };
        let is_told = |at: usize| who.rows.iter().any(|row| row.cells.get(at).is_some_and(|cell| !cell.is_empty()));
        let is_twice = |at: usize| diagnosis.verdict.compare.is_some_and(|by| COMPARED.contains(&(by, at)));
        let is_left_out = |at: &usize| !is_told(*at) || is_twice(*at) || !is_whole && *at >= FIRST;
        let untold: Vec<usize> = (0..head.len()).filter(is_left_out).collect();
        untold.into_iter().for_each(|column| who.drop(column));
        if !is_whole && who.rows.iter().all(|row| row.is_named_twice) {
            who.drop(NAME);
        }
        // Names alone, or ids, tell nothing that a reader does not know.
        if !is_whole && who.columns.len() < 2 && diagnosis.cluster.as_ref().is_none_or(|row| row.healthy.is_none()) {
            who.rows.clear();
        }
        who
    }

    /// Where the column is that says how a member is.
    pub(super) fn state(&self) -> Option<usize> {
        self.columns.iter().position(|column| *column == STATE)
    }

    /// Without the columns for which there is no room.
    pub(super) fn within(mut self, room: usize) -> Self {
        let is_named = self.columns.contains(&NAME);
        for column in LEAST.iter().filter(|column| is_named || **column != ID) {
            if self.width() > room {
                self.drop(*column);
            }
        }
        self
    }

    fn width(&self) -> usize {
        let cells = |at: usize| self.rows.iter().filter_map(move |row| row.cells.get(at)).chain(self.head.get(at));
        (0..self.head.len()).map(|at| cells(at).map(|cell| cell.width() + 2).max().unwrap_or(0)).sum::<usize>().saturating_sub(2)
    }

    fn drop(&mut self, column: usize) {
        let Some(at) = self.columns.iter().position(|c| *c == column) else { return };
        self.columns.remove(at);
        self.head.remove(at);
        self.rows.iter_mut().filter(|row| at < row.cells.len()).for_each(|row| drop(row.cells.remove(at)));
    }
}

/// Takes out rows that say no more than an id, where there are enough others for all members: a log names ids that are none of them.
/// Whom a finding names stays.
fn leave_out_ids(diagnosis: &Diagnosis, rows: &mut Vec<&MemberRow>) {
    let says_more = |row: &MemberRow| {
        let is_somewhere = !row.endpoints.is_empty() || !row.addresses.is_empty();
        is_somewhere || row.health.is_some() || row.role.is_some() || row.version.is_some()
    };
    let told: Vec<&Untrusted> = rows.iter().filter(|row| says_more(row)).map(|row| &row.key).collect();
    let is_named = |row: &MemberRow| !told.contains(&&row.key) && diagnosis.findings.iter().any(|f| f.members.contains(&row.key));
    if diagnosis.cluster.as_ref().is_some_and(|cluster| told.len() as u64 >= cluster.voters) {
        rows.retain(|row| says_more(row) || is_named(row));
    }
}

impl Row {
    fn of(diagnosis: &Diagnosis, words: &TextWords, row: &MemberRow) -> Self {
        let cells = cells(diagnosis, words, row);
        let is_its = |cell: &String| {
            let behind = cell.strip_prefix(cells.first()?.as_str())?;
            Some(behind.is_empty() || behind.starts_with(':'))
        };
        let is_named_twice = cells.iter().skip(STATE + 1).any(|cell| is_its(cell) == Some(true));
        Self { cells, is_ill: is_ill(row), is_named_twice }
    }
}

fn name(name: &Untrusted) -> String {
    wrap::cut(&name.escaped().to_string(), WIDEST)
}

fn is_ill(row: &MemberRow) -> bool {
    row.state.is_some() || row.health.is_some_and(|health| health != "healthy")
}

/// Diagnoses whose members are not there.
const GONE: &[Code] = &[Code::MEMBER_DOWN, Code::QUORUM_LOST];

fn title(diagnosis: &Diagnosis, words: &TextWords) -> String {
    let Some((row, healthy)) = diagnosis.cluster.as_ref().and_then(|row| Some((row, row.healthy?))) else {
        return words.members.to_owned();
    };
    let is_named = |row: &&MemberRow| {
        let tells = |finding: &&Finding| finding.state == State::Active && GONE.contains(&finding.code);
        diagnosis.findings.iter().filter(tells).any(|finding| finding.members.contains(&row.key))
    };
    let is_voter = |row: &&MemberRow| row.role.is_none_or(|role| role != "learner");
    let ill = diagnosis.members.iter().filter(is_voter).filter(|row| is_ill(row) || is_named(row)).count() as u64;
    // Who was not asked is not ill.
    let unknown = row.voters.saturating_sub(healthy).saturating_sub(ill);
    let count = |n: u64| n.to_string();
    let values =
        [("voters", count(row.voters)), ("quorum", count(row.quorum)), ("healthy", count(healthy)), ("n", count(unknown))];
    let sentence = match (healthy < row.voters, unknown) {
        (false, _) => words.members_all,
        (true, 0) => words.members_short,
        (true, _) => words.members_unknown,
    };
    fill(sentence, &Values::from(values))
}

fn cells(diagnosis: &Diagnosis, words: &TextWords, row: &MemberRow) -> Vec<String> {
    let address = |url: &Untrusted| name(url).split("://").last().unwrap_or_default().to_owned();
    // The port for peers is none for clients.
    let of_host = |url: &Untrusted| address(url).rsplit_once(':').map_or_else(|| address(url), |(host, _)| host.to_owned());
    let address = row.endpoints.first().map(address).or_else(|| row.addresses.first().map(of_host));
    let cells = [
        Some(name(&row.key)),
        Some(state(words, row)),
        compared(diagnosis, words, row),
        row.version.as_ref().map(name),
        address,
        row.id.clone(),
        row.db_bytes.map(bytes),
        row.term.map(|term| term.to_string()),
        row.index.map(|index| index.to_string()),
    ];
    cells.map(Option::unwrap_or_default).to_vec()
}

/// A healthy member is told by its role.
fn state(words: &TextWords, row: &MemberRow) -> String {
    // That a member was a follower says nothing where it is ill.
    let role = row.role.filter(|role| !is_ill(row) || *role != "follower").map(|role| named(words.roles, role));
    let health = row.state.map(|state| named(words.conditions, state));
    let health = health.or_else(|| row.health.map(|health| named(words.healths, health)));
    match (health.filter(|_| is_ill(row)), role) {
        (Some(health), Some(role)) => {
            fill(words.health_and_role, &Values::from([("health", health.to_owned()), ("role", role.to_owned())]))
        }
        (ill, role) => ill.or(role).or(health).unwrap_or_default().to_owned(),
    }
}

/// The value by which the verdict tells the members apart.
fn compared(diagnosis: &Diagnosis, words: &TextWords, row: &MemberRow) -> Option<String> {
    match diagnosis.verdict.compare? {
        "db" => {
            let size = bytes(row.db_bytes?);
            let of_quota = |quota| fill(words.of_quota, &Values::from([("size", size.clone()), ("quota", bytes(quota))]));
            Some(row.db_quota_bytes.map_or_else(|| size.clone(), of_quota))
        }
        "index" => row.index.map(|index| index.to_string()),
        metric => tail(diagnosis, &row.key, metric).map(bucket),
    }
}

/// The 99th percentile of a member's histogram: between two samples, where there are enough operations for one.
pub(super) fn tail(diagnosis: &Diagnosis, member: &Untrusted, metric: &str) -> Option<Quantile> {
    let of = diagnosis.measurements.iter().filter(|m| m.name == metric && m.member.as_ref() == Some(member));
    of.filter(|m| m.p99.is_some()).min_by_key(|m| m.window != "between samples")?.p99
}
