//! Hands things from a thread that fills them to one that empties them, and back.
//!
//! Who finds nothing to do sleeps until there is work for a while. Two threads that are about as fast as each other would else sleep at every turn, and
//! a processor that was asleep has lost what it held at hand: both took a quarter longer for the same work.

use std::{
    collections::VecDeque,
    sync::{Arc, Condvar, Mutex},
};

/// What is on neither side.
#[derive(Debug)]
struct Between<F, E> {
    full: VecDeque<F>,
    empty: Vec<E>,
    /// How many more there may be: one is made each time that a full one is waited for. Memory that is touched for the first time costs
    /// more than to fill it.
    unmade: usize,
    /// One side is gone.
    is_over: bool,
}

#[derive(Debug)]
struct Relay<F, E> {
    between: Mutex<Between<F, E>>,
    /// Something was done that the other side may sleep for. Both never sleep at once: one of them has half of all things.
    is_time: Condvar,
    /// How many there must be to wake who had none.
    half: usize,
}

impl<F, E> Relay<F, E> {
    fn end(&self) {
        if let Ok(mut between) = self.between.lock() {
            between.is_over = true;
        }
        self.is_time.notify_one();
    }
}

/// The side that fills.
#[derive(Debug)]
pub(in crate::bundle) struct Filler<F, E>(Arc<Relay<F, E>>);

/// The side that empties.
#[derive(Debug)]
pub(in crate::bundle) struct Emptier<F, E>(Arc<Relay<F, E>>);

/// Both sides of up to so many things, an even number, all of which are empty.
pub(in crate::bundle) fn relay<F, E: Default>(things: usize) -> (Filler<F, E>, Emptier<F, E>) {
    let empty = std::iter::repeat_with(E::default).take(things / 2).collect();
    let between = Mutex::new(Between { full: VecDeque::with_capacity(things), empty, unmade: things / 2, is_over: false });
    let relay = Arc::new(Relay { between, is_time: Condvar::new(), half: things / 2 });
    (Filler(Arc::clone(&relay)), Emptier(relay))
}

impl<F, E> Filler<F, E> {
    /// An empty one; none once nobody wants full ones.
    pub(in crate::bundle) fn empty(&self) -> Option<E> {
        let Relay { between, is_time, half } = &*self.0;
        let mut between = between.lock().ok()?;
        if between.empty.is_empty() {
            between = is_time.wait_while(between, |between| !between.is_over && between.empty.len() < *half).ok()?;
        }
        if between.is_over { None } else { between.empty.pop() }
    }

    /// Hands on a full one.
    pub(in crate::bundle) fn hand_on(&self, full: F) {
        let Relay { between, is_time, half } = &*self.0;
        let Ok(mut between) = between.lock() else { return };
        between.full.push_back(full);
        if between.full.len() == *half {
            is_time.notify_one();
        }
    }
}

impl<F, E: Default> Emptier<F, E> {
    /// The next full one, in the order in which they were filled; none once there will be no more.
    pub(in crate::bundle) fn full(&self) -> Option<F> {
        let Relay { between, is_time, half } = &*self.0;
        let mut between = between.lock().ok()?;
        if between.full.is_empty() {
            if between.unmade > 0 {
                between.unmade -= 1;
                between.empty.push(E::default());
                is_time.notify_one();
            }
            between = is_time.wait_while(between, |between| !between.is_over && between.full.len() < *half).ok()?;
        }
        between.full.pop_front()
    }

    /// Gives back what was emptied.
    pub(in crate::bundle) fn hand_back(&self, empty: E) {
        let Relay { between, is_time, half } = &*self.0;
        let Ok(mut between) = between.lock() else { return };
        between.empty.push(empty);
        if between.empty.len() == *half {
            is_time.notify_one();
        }
    }
}

impl<F, E> Drop for Filler<F, E> {
    fn drop(&mut self) {
        self.0.end();
    }
}

impl<F, E> Drop for Emptier<F, E> {
    fn drop(&mut self) {
        self.0.end();
    }
}

#[cfg(test)]
mod tests {
    use std::thread;

    use super::*;

    #[test]
    fn all_come_in_their_order_and_then_the_end() {
        for things in [2, 8] {
            for count in [0, 1, things, 5000] {
                let (filler, emptier) = relay::<usize, ()>(things);
                let filling =
                    thread::spawn(move || (0..count).all(|number| filler.empty().map(|()| filler.hand_on(number)).is_some()));
                let seen: Vec<usize> = std::iter::from_fn(|| emptier.full().inspect(|_| emptier.hand_back(()))).collect();
                assert!(filling.join().unwrap());
                assert_eq!(seen, (0..count).collect::<Vec<_>>());
            }
        }
    }

    #[test]
    fn nobody_waits_for_a_side_that_is_gone() {
        let (filler, emptier) = relay::<usize, ()>(2);
        let filling = thread::spawn(move || {
            while filler.empty().is_some() {
                filler.hand_on(1);
            }
        });
        assert_eq!(emptier.full(), Some(1));
        drop(emptier);
        filling.join().unwrap();
    }
}
