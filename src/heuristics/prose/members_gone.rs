//! Extracts from prose how many members there are and how many are down: "we stopped two of the
//! three nodes".

use std::collections::BTreeSet;

use crate::text::is_number;

/// Words for numbers; "all" stands for more than any cluster has.
const NUMBERS: [&[&str]; 8] = [
    &["none"],
    &["one", "1", "single", "second", "third", "other", "一"],
    &["two", "2", "both", "两", "二", "双"],
    &["three", "3", "三"],
    &["four", "4", "四"],
    &["five", "5", "五"],
    &["six", "6", "六"],
    &["seven", "7", "all", "every"],
];

const NODES: &[&str] = &[
    "node", "member", "server", "master", "machine", "host", "instance", "peer", "replica",
    "plane", "pod", "vm", "etcd",
];

/// Words that describe a member as down.
const LOST: &[&str] = &[
    "stop",
    "stopped",
    "stopping",
    "kill",
    "killed",
    "killing",
    "lost",
    "lose",
    "losing",
    "deleted",
    "deleting",
    "removed",
    "removing",
    "reset",
    "uninstalled",
    "wiped",
    "destroyed",
    "crashed",
    "evicted",
    "terminated",
    "died",
    "dead",
    "down",
    "gone",
    "offline",
    "unreachable",
    "isolated",
    "disconnected",
    "unplugged",
    "failed",
    "broke",
    "broken",
    "off",
];

/// Verbs that describe a member as down when followed by `down` or `off`.
const TURNED: &[&str] = &[
    "shut",
    "shutting",
    "turn",
    "turned",
    "turning",
    "power",
    "powered",
    "powering",
    "switch",
    "switched",
    "switching",
];

/// Negations in phrases such as "could not be reached". The next two lists hold the auxiliaries and
/// final words.
const NOT: &[&str] = &[
    "not", "cannot", "can't", "couldn't", "don't", "doesn't", "didn't", "aren't", "isn't",
    "weren't", "wasn't", "never", "no",
];
const AUXILIARIES: &[&str] = &[
    "are", "is", "were", "was", "be", "could", "can", "do", "does", "did", "have", "has", "been",
    "longer",
];
const REACHABLE: &[&str] = &[
    "reached",
    "reachable",
    "answer",
    "answers",
    "answering",
    "answered",
    "respond",
    "responding",
    "available",
    "running",
];

/// Words allowed between "stopped" and the count, including service names.
const STOPPED: &[&str] = &[
    "on",
    "at",
    "the",
    "any",
    "other",
    "all",
    "etcd",
    "k3s",
    "k3s-server",
    "rke2",
    "rke2-server",
    "kubelet",
];

const BETWEEN: &[&str] = &[
    "are", "were", "is", "was", "went", "has", "had", "have", "got", "get", "being", "been", "go",
    "goes", "of", "them",
];

/// Words that make the following statement hypothetical.
const HYPOTHETICAL: &[&str] = &[
    "if", "when", "whether", "until", "unless", "ensure", "may", "might", "can", "could", "would",
];

/// Words after which a number is a name, not a count: "node 2 is down" is about one node.
const NAMED: &[&str] = &["node", "master", "server", "member", "host", "etcd", "version"];

/// Returns the number of members and the number that are down, each 0 if not mentioned.
pub(crate) fn member_counts(words: &str) -> (u8, u8) {
    let tokens: Vec<&str> = tokens(words).collect();
    let text = Tokens(&tokens);
    let at = 0..tokens.len();
    if let Some(counts) = at.clone().find_map(|at| text.left(at).or_else(|| text.scaled(at))) {
        return counts;
    }
    let members = at.clone().filter_map(|at| text.members(at)).max().unwrap_or(0);
    let gone = at.clone().filter_map(|at| text.gone(at)).max().unwrap_or(0);
    let (members, gone) = (members.max(chinese_members(words)), gone.max(chinese_gone(words)));
    // With two members, stopping "the" node means that one is down.
    let gone = if members == 2 && gone == 0 {
        u8::from(at.clone().any(|at| text.stops_the_one(at)))
    } else {
        gone
    };
    let alive =
        at.filter_map(|at| text.alive(at)).min().filter(|alive| gone == 0 && *alive < members);
    (members, alive.map_or(gone, |alive| members - alive))
}

/// Whether the user stopped the members on purpose, so that their silence is not a network
/// partition.
pub(crate) fn are_stopped(words: &str) -> bool {
    const STOPPED: &[&str] =
        &["stop", "stopped", "stopping", "shut", "powered", "switched", "turned", "take", "took"];
    /// Maximum distance in words between the count and "stopped".
    const NEAR: usize = 6;
    let tokens: Vec<&str> = tokens(words).collect();
    let text = Tokens(&tokens);
    let is_near =
        |at: usize| (at.saturating_sub(1)..at + NEAR).any(|at| STOPPED.contains(&text.get(at)));
    tokens.iter().any(|token| STOPPED.contains(token))
        && (0..tokens.len()).any(|at| text.gone(at).is_some_and(|gone| gone > 0) && is_near(at))
}

/// Counts the hosts in `names` that are described as down: "once db-2 goes down". A host that "lost
/// its connection" is still running.
pub(crate) fn count_named_down(words: &str, names: &BTreeSet<String>) -> u8 {
    const AWAY: &[&str] = &[
        "down",
        "off",
        "offline",
        "dead",
        "died",
        "gone",
        "stopped",
        "crashed",
        "unreachable",
        "destroyed",
    ];
    const ENDED: &[&str] = &["stop", "stopped", "stopping", "kill", "killed"];
    let tokens: Vec<&str> = words
        .split(' ')
        .map(|word| word.trim_matches(['.', ',', ';', ':', '!', '?', '(', ')', '"', '`']))
        .collect();
    let text = Tokens(&tokens);
    let is_away = |at: usize| {
        let next = text.skip(at + 1, BETWEEN, 4);
        let is_turned = |at: usize| {
            TURNED.contains(&text.get(at)) && matches!(text.get(at + 1), "down" | "off")
        };
        let before = |back: usize| at.checked_sub(back);
        AWAY.contains(&text.get(next))
            || is_turned(next)
            || before(1).is_some_and(|at| ENDED.contains(&text.get(at)))
            || before(2).is_some_and(is_turned)
    };
    let is_supposed =
        |at: usize| (at.saturating_sub(6)..at).any(|at| HYPOTHETICAL.contains(&text.get(at)));
    let gone = (0..tokens.len())
        .filter(|at| names.contains(text.get(*at)) && is_away(*at) && !is_supposed(*at));
    u8::try_from(gone.map(|at| text.get(at)).collect::<BTreeSet<_>>().len()).unwrap_or(u8::MAX)
}

/// Whether `word` is a numbered name: "db-2", but not "three-node".
fn is_numbered(word: &str) -> bool {
    let name = word.trim_end_matches(|c: char| !c.is_alphanumeric()).rsplit_once('-');
    name.is_some_and(|(name, number)| {
        name.starts_with(|c: char| c.is_alphabetic()) && is_number(number)
    })
}

/// Splits text into words and clause-ending punctuation.
fn tokens(words: &str) -> impl Iterator<Item = &str> {
    let pieces = words.split(' ').flat_map(|word| {
        let is_name = is_numbered(word);
        word.split(move |c| c == '-' && !is_name).filter(|piece| !piece.is_empty())
    });
    pieces.flat_map(|piece| {
        let word = piece.trim_end_matches(['.', ',', ';', '!', '?', ':']);
        let sign = piece.get(word.len()..).filter(|sign| !sign.is_empty());
        [Some(word.trim_matches(['(', ')', '"', '\'', '`'])).filter(|word| !word.is_empty()), sign]
            .into_iter()
            .flatten()
    })
}

fn number(word: &str) -> Option<u8> {
    (0..).zip(NUMBERS).find(|(_, words)| words.contains(&word)).map(|(number, _)| number)
}

fn is_nodes(word: &str) -> bool {
    NODES.contains(&word) || word.strip_suffix('s').is_some_and(|one| NODES.contains(&one))
}

struct Tokens<'t>(&'t [&'t str]);

impl Tokens<'_> {
    fn get(&self, at: usize) -> &str {
        self.0.get(at).copied().unwrap_or_default()
    }

    fn skip(&self, at: usize, words: &[&str], most: usize) -> usize {
        at + (at..at + most).take_while(|at| words.contains(&self.get(*at))).count()
    }

    /// Returns the length in words of a phrase such as "shut down" at `at`, or 0 if there is none.
    fn lost(&self, at: usize) -> usize {
        let is_turned =
            TURNED.contains(&self.get(at)) && matches!(self.get(at + 1), "down" | "off");
        if is_turned { 2 } else { usize::from(LOST.contains(&self.get(at))) }
    }

    /// `could not be reached`
    fn is_missed(&self, at: usize) -> bool {
        const MAX_PHRASE_WORDS: usize = 5;
        let end = (at..at + MAX_PHRASE_WORDS)
            .find(|at| !NOT.contains(&self.get(*at)) && !AUXILIARIES.contains(&self.get(*at)));
        end.is_some_and(|end| {
            REACHABLE.contains(&self.get(end)) && (at..end).any(|at| NOT.contains(&self.get(at)))
        })
    }

    /// `one of three is left`
    fn left(&self, at: usize) -> Option<(u8, u8)> {
        let left = number(self.get(at))?;
        let of_index = self.skip(at + 1, &["out"], 1);
        let next = self.skip(of_index + 1, &["the", "our", "my"], 1);
        let all = number(self.get(next)).filter(|_| self.get(of_index) == "of")?;
        let mut state_index = next + 1;
        state_index += usize::from(is_nodes(self.get(state_index)));
        state_index = self.skip(state_index, &["is", "are", "was", "were"], 1);
        let is_left = ["left", "remain", "surviv", "alive", "still"]
            .iter()
            .any(|word| self.get(state_index).starts_with(word));
        is_left.then_some((all, all.saturating_sub(left)))
    }

    /// `2 of them running`, `etcd runs on one of them`
    fn alive(&self, at: usize) -> Option<u8> {
        const ALIVE: &[&str] = &["running", "runs", "up", "alive", "left"];
        let alive = number(self.get(at))
            .filter(|_| self.get(at + 1) == "of" && self.get(at + 2) == "them")?;
        let state_index = self.skip(at + 3, &["is", "are", "was", "were", "still"], 2);
        let is_on = at
            .checked_sub(2)
            .is_some_and(|verb| self.get(verb + 1) == "on" && ALIVE.contains(&self.get(verb)));
        let is_supposed = (at.saturating_sub(6)..at).any(|at| HYPOTHETICAL.contains(&self.get(at)));
        (!is_supposed && (is_on || ALIVE.contains(&self.get(state_index)))).then_some(alive)
    }

    /// `scaled from three to one`
    fn scaled(&self, at: usize) -> Option<(u8, u8)> {
        let is_it = self.get(at) == "from" && self.get(at + 2) == "to";
        let (from, to) = (number(self.get(at + 1))?, number(self.get(at + 3))?);
        is_it.then_some((from, from.saturating_sub(to)))
    }

    /// `a three-node cluster`, `3 etcd members`
    fn members(&self, at: usize) -> Option<u8> {
        let all = number(self.get(at))?;
        (at + 1..at + 4).any(|at| is_nodes(self.get(at))).then_some(all)
    }

    /// `i stopped etcd on the machine that …`
    fn stops_the_one(&self, at: usize) -> bool {
        const STOPS: &[&str] = &["stop", "stopped", "stopping", "kill", "killed", "killing"];
        let is_stopped =
            STOPS.contains(&self.get(at)) || TURNED.contains(&self.get(at)) && self.lost(at) == 2;
        let next = self.skip(at + self.lost(at), STOPPED, 5);
        let is_the =
            next.checked_sub(1).is_some_and(|before| matches!(self.get(before), "the" | "other"));
        is_stopped
            && is_the
            && NODES.contains(&self.get(next))
            && !(at.saturating_sub(6)..at).any(|at| HYPOTHETICAL.contains(&self.get(at)))
    }

    /// `two of the nodes are down`, `we stopped two of them`
    fn gone(&self, at: usize) -> Option<u8> {
        let is_supposed = (at.saturating_sub(6)..at).any(|at| HYPOTHETICAL.contains(&self.get(at)));
        if is_supposed {
            return None;
        }
        let lost = self.lost(at);
        if lost > 0 {
            let next = self.skip(at + lost, STOPPED, 5);
            let counted = number(self.get(next))?;
            let next_word = self.get(next + 1);
            let is_counted =
                matches!(next_word, "" | "of" | "out" | "other" | "more" | "one" | "at")
                    || is_nodes(next_word)
                    || !next_word.starts_with(|c: char| c.is_alphanumeric());
            return is_counted.then_some(counted);
        }
        let before = at.checked_sub(1).map_or("", |at| self.get(at));
        let counted = number(self.get(at)).filter(|_| !NAMED.contains(&before))?;
        // "one of my three nodes": the three are all of them.
        let before_of = (at.saturating_sub(3)..at)
            .find(|at| self.get(*at) == "of")
            .and_then(|of| of.checked_sub(1));
        if before_of.is_some_and(|at| number(self.get(at)).is_some() || self.get(at) == "out") {
            return None;
        }
        let mut next = self.skip(
            at + 1,
            &["out", "of", "the", "these", "those", "them", "my", "our", "its", "other", "more"],
            3,
        );
        next += usize::from(number(self.get(next)).is_some());
        let nodes = (next..next + 3).find(|at| is_nodes(self.get(*at)));
        let after_nodes = nodes.map_or(next, |at| at + 1);
        let is_lost = self.lost(self.skip(after_nodes, BETWEEN, 4)) > 0;
        (is_lost || after_nodes > at + 1 && self.is_missed(after_nodes)).then_some(counted)
    }
}

const GONE_IN_CHINESE: &[&str] = &[
    "宕",
    "关机",
    "关掉",
    "挂",
    "停",
    "掉线",
    "断电",
    "坏了",
    "删除",
    "删掉",
    "启动失败",
    "起不来",
    "启动不了",
    "失联",
    "不可达",
    "断网",
    "网络不通",
    "没有响应",
    "无响应",
];

/// Yields each number before `台` or `个`, with the text before and after it.
fn chinese_counts(words: &str) -> impl Iterator<Item = (&str, u8, &str)> {
    words.match_indices(['台', '个']).filter_map(|(at, sign)| {
        let (before, behind) = (words.get(..at)?.trim_end(), words.get(at + sign.len()..)?);
        let last = before.chars().next_back()?;
        let from = before.len() - last.len_utf8();
        Some((before.get(..from)?, number(before.get(from..)?)?, behind))
    })
}

fn chinese_members(words: &str) -> u8 {
    const NODES: &[&str] = &["节点", "机器", "成员", "服务器", "主机", "master", "node", "etcd"];
    let is_nodes = |behind: &str| {
        NODES.iter().any(|name| behind.chars().take(12).collect::<String>().contains(name))
    };
    chinese_counts(words)
        .filter(|(.., behind)| is_nodes(behind))
        .map(|(_, number, _)| number)
        .max()
        .unwrap_or(0)
}

fn chinese_gone(words: &str) -> u8 {
    const NODES: &[&str] =
        &["节点", "机器", "成员", "服务器", "主机", "etcd", "的", "服务", "都", "已经", "同时"];
    let is_gone = |(before, _, behind): &(&str, u8, &str)| {
        let before = before
            .trim_end()
            .trim_end_matches("其中")
            .trim_end_matches("任意")
            .trim_end_matches('了');
        let mut remainder = behind.trim_start();
        while let Some(rest) = NODES.iter().find_map(|word| remainder.strip_prefix(word)) {
            remainder = rest.trim_start();
        }
        GONE_IN_CHINESE.iter().any(|word| before.ends_with(word) || remainder.starts_with(word))
    };
    chinese_counts(words).filter(is_gone).map(|(_, number, _)| number).max().unwrap_or(0)
}

#[test]
fn members_are_counted_in_words() {
    for (words, expected) in [
        ("we have a three-node cluster. i stopped two of them.", (3, 2)),
        ("2 of 3 masters are down", (3, 2)),
        ("only one of three members is left", (3, 2)),
        ("we scaled from three to one", (3, 2)),
        ("both other servers were shut down", (2, 2)),
        ("two servers. i do `systemctl stop k3s` on one of them", (2, 1)),
        ("node 2 is down", (0, 0)),
        ("two machines are our cluster. i stopped etcd on the machine that led", (2, 1)),
        ("two machines. if i stop the machine that leads", (2, 0)),
        ("db-2 was switched off", (0, 0)),
        ("three nodes, etcd on each. we leave etcd running on one of them", (3, 2)),
        ("3 etcd nodes, 2 of them running", (3, 1)),
        ("if two of three nodes are down there is no quorum", (3, 0)),
        ("3台节点, 其中2台宕机", (3, 2)),
        ("关掉了两台", (0, 2)),
        ("三台 master 里关掉任意两台", (3, 2)),
        ("三个 etcd 节点的服务都启动失败", (3, 3)),
        (
            "a cluster of three nodes. while two of these three could not be reached, all else went down",
            (3, 2),
        ),
        ("two of our three members do not answer any more", (3, 2)),
        ("a three node cluster: we isolated two nodes with iptables", (3, 2)),
        ("three servers, and one server is no longer available", (3, 1)),
        ("three members are up and answer", (3, 0)),
        ("三台 etcd, 有两台失联", (3, 2)),
    ] {
        assert_eq!(member_counts(words), expected, "{words}");
    }
}

#[test]
fn stopped_members_are_distinguished_from_lost_ones() {
    for words in [
        "three nodes. two stopped: nothing answers any more",
        "i shut down two of the three nodes",
        "five nodes. i take one of them down",
    ] {
        assert!(are_stopped(words), "{words}");
    }
    for words in
        ["two of three nodes are unreachable", "if i stop two of three nodes", "node 2 is down"]
    {
        assert!(!are_stopped(words), "{words}");
    }
}

#[test]
fn hosts_that_are_away_are_counted_by_their_names() {
    let names = ["db-1", "db-2"].map(str::to_owned).into();
    for (words, gone) in [
        ("once db-2 goes down, kubectl hangs", 1),
        ("i shut down db-1, then db-2 was switched off", 2),
        ("if db-2 goes down there is no quorum", 0),
        ("db-2 lost its connection", 0),
        ("db-3 is down", 0),
    ] {
        assert_eq!(count_named_down(words, &names), gone, "{words}");
    }
}
