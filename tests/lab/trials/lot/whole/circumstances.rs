//! The second half of the draw on real hosts: setups, pasts, bystanders and ways of collecting.
//! The shares are those of fifty trials.

use super::{
    deck::{Deck, shuffled},
    faults::is_curable,
};
use crate::{
    base::dice::Dice,
    trials::{
        collector::Way,
        kind::{Kind, Need, allows_auth, are_compatible},
        platform::Platform,
        scenarios::drawn::{
            bystander::Bystander,
            case::{Case, History},
            past::Past,
        },
        truth::Demand,
    },
};

/// Each feature with its share, and its opposite or its absence with the rest.
const FEATURES: [[(Option<Need>, usize); 2]; 5] = [
    [(Some(Need::Tls), 30), (Some(Need::NoTls), 20)],
    [(Some(Need::Auth), 8), (Some(Need::NoAuth), 42)],
    [(Some(Need::Names), 14), (Some(Need::Addresses), 36)],
    [(Some(Need::DataDisks), 12), (None, 38)],
    [(Some(Need::Load), 16), (None, 34)],
];

/// One further case has `--kubectl` from the first half of the draw.
const WAYS: [(Way, usize); 4] =
    [(Way::Program, 27), (Way::Script, 10), (Way::Ssh, 10), (Way::Kubectl, 2)];
const AS_ROOT: [(bool, usize); 2] = [(true, 40), (false, 10)];

const CURED: usize = 15;
const EACH_MAINTENANCE: usize = 5;
const EACH_BYSTANDER: usize = 5;

/// Draws all but the clusters and the faults of the cases.
pub(super) fn add(cases: &mut [Case], known: &[Kind], dice: &mut Dice) {
    for shares in FEATURES {
        add_feature(cases, Deck::new(shares, dice));
    }
    add_pasts(cases, known, dice);
    let bystanders = Bystander::ALL.repeat(EACH_BYSTANDER);
    for (case, bystander) in in_any_order(cases, dice).zip(bystanders) {
        case.bystander = Some(bystander);
    }
    let (mut ways, mut users) = (Deck::new(WAYS, dice), Deck::new(AS_ROOT, dice));
    for case in cases {
        if case.way == Way::Program {
            case.way = ways.draw(|way| can_collect(way, case)).expect("the program always fits");
        }
        case.is_root = users.draw(|_| true).expect("there are users");
        case.asked = vec![dice.index(case.members)];
        case.targets = shuffled((0..case.members).collect(), dice);
        case.demand = if case.faults.is_empty() { Demand::Always } else { Demand::Mostly };
        case.seed = dice.roll();
    }
}

fn in_any_order<'a>(cases: &'a mut [Case], dice: &mut Dice) -> std::vec::IntoIter<&'a mut Case> {
    shuffled(cases.iter_mut().collect(), dice).into_iter()
}

fn add_feature(cases: &mut [Case], mut deck: Deck<Option<Need>>) {
    for case in cases {
        let fits =
            |need: Option<Need>| are_compatible(&[&case.setup[..], need.as_slice()].concat());
        let need = deck.draw(fits).expect("a feature or its opposite fits");
        case.setup.extend(need);
    }
}

fn add_pasts(cases: &mut [Case], known: &[Kind], dice: &mut Dice) {
    for past in Past::ALL.repeat(EACH_MAINTENANCE) {
        let mut free = in_any_order(cases, dice).filter(|case| case.past.is_none());
        if let Some(case) = free.find(|case| can_lead_to(past, case)) {
            case.past = Some(History::Maintenance(past));
        }
    }
    // `undo` need not take back what `prepare` has set up, and the next fault would meet that.
    let curable = known.iter().filter(|kind| is_curable(kind) && !kind.defines("prepare"));
    let mut kinds = Deck::new(curable.map(|kind| (kind, 1)), dice);
    for case in in_any_order(cases, dice).filter(|case| case.past.is_none()).take(CURED) {
        let kind = kinds.draw(|kind| can_precede(kind, case));
        case.past = kind.map(|kind| History::Cured(Box::new(kind.clone())));
    }
}

fn can_lead_to(past: Past, case: &Case) -> bool {
    past.fits(case.platform, case.members, case.version)
        && (allows_auth(past.first_version(case.version)) || !case.has(Need::Auth))
}

/// A past with the main code of a present fault could be named in its place, and pass for right.
fn can_precede(kind: &Kind, case: &Case) -> bool {
    kind.fits(case.platform, case.members, case.version)
        && kind.needs.iter().all(|need| case.has(*need))
        && case.faults.iter().all(|fault| !fault.codes.contains(&kind.codes[0]))
}

fn can_collect(way: Way, case: &Case) -> bool {
    let spares_quorum =
        |kind: &Kind| case.members > 1 && kind.has_one_victim() && !kind.is_cluster_wide;
    let has_api_server = case.is_over || case.faults.iter().all(spares_quorum);
    match way {
        Way::Program | Way::Script => true,
        Way::Ssh => case.members > 1,
        Way::Kubectl => case.platform == Platform::Kubeadm && has_api_server,
    }
}
