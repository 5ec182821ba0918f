//! The first half of the draw on real hosts: which faults are played on which clusters.

use super::deck::Deck;
use crate::{
    base::dice::Dice,
    trials::{
        collector::Way,
        kind::{Data, Kind, Victims, are_compatible, versions_on},
        platform::Platform::{self, Containers, Kubeadm, Systemd},
        scenarios::drawn::case::Case,
    },
};

/// A platform, and a number of members.
type Seat = (Platform, usize);

/// The clusters of a round. It gets further ones only if its new kinds do not fit into these.
const SEATS: [(Seat, usize); 8] = [
    ((Systemd, 1), 5),
    ((Systemd, 3), 24),
    ((Systemd, 5), 3),
    ((Kubeadm, 1), 8),
    ((Kubeadm, 3), 2),
    ((Containers, 1), 2),
    ((Containers, 3), 6),
    ((Containers, 5), 0),
];

/// The shares of the versions under systemd and in containers.
const VERSIONS: [(&str, usize); 7] = [
    ("3.3.25", 4),
    ("3.4.23", 8),
    ("3.5.1", 2),
    ("3.5.16", 4),
    ("3.5.30", 8),
    ("3.6.17", 8),
    ("3.7.5", 6),
];
const KUBEADM_VERSIONS: [(&str, usize); 2] = [("3.5.30", 6), ("3.6.17", 4)];

const SOUND: usize = 10;
const PLAYS_OF_A_NEW_KIND: usize = 2;
const PAIRS_ON_FIVE: usize = 2;
const PAIRS_ON_THREE: usize = 3;
const JUST_AFTER: usize = 5;

struct Dealer<'a> {
    known: &'a [Kind],
    kinds: Deck<&'a Kind>,
    seats: Deck<Seat>,
    versions: Deck<&'static str>,
    kubeadm_versions: Deck<&'static str>,
}

/// Whether a fault still shows beside another. Two victims among three members can end the quorum,
/// and without writes nothing is slow.
fn shows_in_a_pair(kind: &Kind, members: usize) -> bool {
    let needs_no_writes = kind.hurts_clients && !kind.slows && !kind.recurs;
    kind.combines
        && kind.has_one_victim()
        && !kind.is_cluster_wide
        && (members == 5 || needs_no_writes)
}

/// Whether two faults can share a site, and be told apart. The first can move the leader, so the
/// second must not depend on a role.
fn can_follow(first: &Kind, second: &Kind, (platform, members): Seat) -> bool {
    let both = [first, second];
    let fits_both = |version: &&str| both.iter().all(|it| it.fits(platform, members, version));
    both.iter().all(|kind| shows_in_a_pair(kind, members))
        && second.victims == Victims::One
        && first.codes[0] != second.codes[0]
        && !(first.slows && second.slows)
        && versions_on(platform, members).iter().any(fits_both)
        && are_compatible(&[&first.needs[..], &second.needs[..]].concat())
}

/// Whether the lab can end a fault, and leave the cluster with all its data.
pub(super) fn is_curable(kind: &Kind) -> bool {
    kind.data != Data::Lost && kind.defines("undo")
}

impl Dealer<'_> {
    fn seat(&mut self, fits: impl Fn(Seat) -> bool) -> Seat {
        let unplanned = || SEATS.into_iter().map(|(seat, _)| seat).find(|seat| fits(*seat));
        self.seats.draw(&fits).or_else(unplanned).expect("the known kinds are varied enough")
    }

    fn case(&mut self, (platform, members): Seat, faults: &[&Kind]) -> Case {
        let deck =
            if platform == Kubeadm { &mut self.kubeadm_versions } else { &mut self.versions };
        let version = deck.draw(|version| {
            versions_on(platform, members).contains(&version)
                && faults.iter().all(|kind| kind.fits(platform, members, version))
        });
        Case::plain(platform, members, version.expect("the kinds fit their site"), faults)
    }

    fn sound(&mut self, fits: impl Fn(Seat) -> bool) -> Case {
        let seat = self.seat(fits);
        self.case(seat, &[])
    }

    fn new_fault(&mut self, kind: &Kind) -> Case {
        let seat = self.seat(|(platform, members)| kind.fits_site(platform, members));
        Case { is_new: true, ..self.case(seat, &[kind]) }
    }

    fn known_fault(&mut self, is_wanted: fn(&Kind) -> bool) -> Case {
        let known = self.known;
        let fits = |kind: &Kind, seat: Seat| kind.fits_site(seat.0, seat.1) && is_wanted(kind);
        let seat = self.seat(|seat| known.iter().any(|kind| fits(kind, seat)));
        let kind = self.kinds.draw(|kind| fits(kind, seat)).expect("a kind fits the site");
        self.case(seat, &[kind])
    }

    /// The few clusters of three nodes of kubeadm are left to single faults.
    fn pair(&mut self, members: usize) -> Case {
        let known = self.known;
        let seat = self.seat(|seat| seat.0 != Kubeadm && seat.1 == members);
        let first = self.kinds.draw(|first| known.iter().any(|it| can_follow(first, it, seat)));
        let first = first.expect("two known kinds combine");
        let second = self.kinds.draw(|second| can_follow(first, second, seat));
        self.case(seat, &[first, second.expect("a kind can follow the first")])
    }
}

/// Returns the cases with their clusters and faults. Those with the least choice are seated first.
pub(super) fn deal(known: &[Kind], new: &[Kind], dice: &mut Dice) -> Vec<Case> {
    let mut dealer = Dealer {
        known,
        kinds: Deck::new(known.iter().map(|kind| (kind, 1)), dice),
        seats: Deck::new(SEATS, dice),
        versions: Deck::new(VERSIONS, dice),
        kubeadm_versions: Deck::new(KUBEADM_VERSIONS, dice),
    };
    // Most faults leave no API server, so only a sound node makes sure that `--kubectl` occurs.
    let mut cases = vec![Case { way: Way::Kubectl, ..dealer.sound(|seat| seat == (Kubeadm, 1)) }];
    cases.extend((0..PAIRS_ON_FIVE).map(|_| dealer.pair(5)));
    let mut new: Vec<&Kind> = new.iter().collect();
    new.sort_by_key(|kind| kind.site_count());
    for kind in new {
        cases.extend((0..PLAYS_OF_A_NEW_KIND).map(|_| dealer.new_fault(kind)));
    }
    cases.extend((0..PAIRS_ON_THREE).map(|_| dealer.pair(3)));
    cases.push(dealer.known_fault(|kind| kind.recurs));
    cases.extend((0..JUST_AFTER).map(|_| Case { is_over: true, ..dealer.known_fault(is_curable) }));
    cases.extend((1..SOUND).map(|_| dealer.sound(|_| true)));
    cases.extend((0..dealer.seats.left()).map(|_| dealer.known_fault(|_| true)));
    cases
}
