//! Passes full buffers from a producer thread to a consumer thread, and empty buffers back.
//!
//! An idle thread sleeps until a batch of work is ready. Otherwise two threads of similar speed would sleep after every buffer, and a CPU that slept has cold caches: in measurements, both threads took 25% longer.

use std::{
    collections::VecDeque,
    sync::{Arc, Condvar, Mutex},
};

/// The buffers that neither thread currently owns.
#[derive(Debug)]
struct Between<F, E> {
    full: VecDeque<F>,
    empty: Vec<E>,
    /// The number of buffers not yet allocated. One is allocated each time the consumer has to wait, because touching new memory costs more than filling it.
    unmade: usize,
    /// Whether the producer or the consumer was dropped.
    is_over: bool,
}

#[derive(Debug)]
struct Relay<F, E> {
    between: Mutex<Between<F, E>>,
    /// Wakes the other thread. Both never sleep at once, because one of them has at least half of the buffers.
    is_time: Condvar,
    /// The number of ready buffers at which a sleeping thread is woken.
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

/// The end that fills buffers.
#[derive(Debug)]
pub(in crate::bundle) struct Filler<F, E>(Arc<Relay<F, E>>);

/// The end that empties buffers.
#[derive(Debug)]
pub(in crate::bundle) struct Emptier<F, E>(Arc<Relay<F, E>>);

/// Creates both ends of a relay with up to `capacity` buffers, which must be an even number.
pub(in crate::bundle) fn relay<F, E: Default>(things: usize) -> (Filler<F, E>, Emptier<F, E>) {
    let empty = std::iter::repeat_with(E::default).take(things / 2).collect();
    let between = Mutex::new(Between { full: VecDeque::with_capacity(things), empty, unmade: things / 2, is_over: false });
    let relay = Arc::new(Relay { between, is_time: Condvar::new(), half: things / 2 });
    (Filler(Arc::clone(&relay)), Emptier(relay))
}

impl<F, E> Filler<F, E> {
    /// Waits for an empty buffer. Returns `None` once the consumer is dropped.
    pub(in crate::bundle) fn empty(&self) -> Option<E> {
        let Relay { between, is_time, half } = &*self.0;
        let mut between = between.lock().ok()?;
        if between.empty.is_empty() {
            between = is_time.wait_while(between, |between| !between.is_over && between.empty.len() < *half).ok()?;
        }
        if between.is_over { None } else { between.empty.pop() }
    }

    /// Sends a full buffer to the consumer.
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
    /// Waits for the next full buffer, in order. Returns `None` once the producer is dropped and none is left.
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

    /// Returns an emptied buffer to the producer.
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
