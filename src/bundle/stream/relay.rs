//! Passes full buffers from a producer thread to a consumer thread, and empty buffers back.
//!
//! An idle thread sleeps until a batch of work is ready. Otherwise two threads of similar speed
//! would sleep after every buffer, and a CPU that slept has cold caches: in measurements, both
//! threads took 25% longer.

use std::{
    collections::VecDeque,
    sync::{Arc, Condvar, Mutex},
};

/// The buffers that neither thread currently owns.
#[derive(Debug)]
struct Queues<F, E> {
    full: VecDeque<F>,
    empty: Vec<E>,
    /// The number of buffers not yet allocated. One is allocated each time the consumer has to
    /// wait, because touching new memory costs more than filling it.
    unallocated: usize,
    /// Whether the producer or the consumer was dropped.
    is_closed: bool,
}

#[derive(Debug)]
struct Relay<F, E> {
    queues: Mutex<Queues<F, E>>,
    /// Wakes the other thread. Both never sleep at once, because one of them has at least half of
    /// the buffers.
    wakeup: Condvar,
    /// The number of ready buffers at which a sleeping thread is woken.
    half: usize,
}

impl<F, E> Relay<F, E> {
    fn end(&self) {
        if let Ok(mut between) = self.queues.lock() {
            between.is_closed = true;
        }
        self.wakeup.notify_one();
    }
}

/// The end that fills buffers.
#[derive(Debug)]
pub(in crate::bundle) struct Producer<F, E>(Arc<Relay<F, E>>);

/// The end that empties buffers.
#[derive(Debug)]
pub(in crate::bundle) struct Consumer<F, E>(Arc<Relay<F, E>>);

/// Creates both ends of a relay with up to `capacity` buffers, which must be an even number.
pub(in crate::bundle) fn relay<F, E: Default>(capacity: usize) -> (Producer<F, E>, Consumer<F, E>) {
    let empty = std::iter::repeat_with(E::default).take(capacity / 2).collect();
    let between = Mutex::new(Queues {
        full: VecDeque::with_capacity(capacity),
        empty,
        unallocated: capacity / 2,
        is_closed: false,
    });
    let relay = Arc::new(Relay { queues: between, wakeup: Condvar::new(), half: capacity / 2 });
    (Producer(Arc::clone(&relay)), Consumer(relay))
}

impl<F, E> Producer<F, E> {
    /// Waits for an empty buffer. Returns `None` once the consumer is dropped.
    pub(in crate::bundle) fn take_empty(&self) -> Option<E> {
        let Relay { queues: between, wakeup: is_time, half } = &*self.0;
        let mut between = between.lock().ok()?;
        if between.empty.is_empty() {
            between = is_time
                .wait_while(between, |between| !between.is_closed && between.empty.len() < *half)
                .ok()?;
        }
        if between.is_closed { None } else { between.empty.pop() }
    }

    /// Sends a full buffer to the consumer.
    pub(in crate::bundle) fn send(&self, full: F) {
        let Relay { queues: between, wakeup: is_time, half } = &*self.0;
        let Ok(mut between) = between.lock() else { return };
        between.full.push_back(full);
        if between.full.len() == *half {
            is_time.notify_one();
        }
    }
}

impl<F, E: Default> Consumer<F, E> {
    /// Waits for the next full buffer, in order. Returns `None` once the producer is dropped and
    /// none is left.
    pub(in crate::bundle) fn receive(&self) -> Option<F> {
        let Relay { queues: between, wakeup: is_time, half } = &*self.0;
        let mut between = between.lock().ok()?;
        if between.full.is_empty() {
            if between.unallocated > 0 {
                between.unallocated -= 1;
                between.empty.push(E::default());
                is_time.notify_one();
            }
            between = is_time
                .wait_while(between, |between| !between.is_closed && between.full.len() < *half)
                .ok()?;
        }
        between.full.pop_front()
    }

    /// Returns an emptied buffer to the producer.
    pub(in crate::bundle) fn recycle(&self, empty: E) {
        let Relay { queues: between, wakeup: is_time, half } = &*self.0;
        let Ok(mut between) = between.lock() else { return };
        between.empty.push(empty);
        if between.empty.len() == *half {
            is_time.notify_one();
        }
    }
}

impl<F, E> Drop for Producer<F, E> {
    fn drop(&mut self) {
        self.0.end();
    }
}

impl<F, E> Drop for Consumer<F, E> {
    fn drop(&mut self) {
        self.0.end();
    }
}

#[cfg(test)]
mod tests {
    use std::thread;

    use super::*;

    #[test]
    fn all_buffers_arrive_in_order() {
        for things in [2, 8] {
            for count in [0, 1, things, 5000] {
                let (filler, emptier) = relay::<usize, ()>(things);
                let producer = thread::spawn(move || {
                    (0..count)
                        .all(|number| filler.take_empty().map(|()| filler.send(number)).is_some())
                });
                let seen: Vec<usize> =
                    std::iter::from_fn(|| emptier.receive().inspect(|_| emptier.recycle(())))
                        .collect();
                assert!(producer.join().unwrap());
                assert_eq!(seen, (0..count).collect::<Vec<_>>());
            }
        }
    }

    #[test]
    fn dropping_the_consumer_unblocks_the_producer() {
        let (filler, emptier) = relay::<usize, ()>(2);
        let producer = thread::spawn(move || {
            while filler.take_empty().is_some() {
                filler.send(1);
            }
        });
        assert_eq!(emptier.receive(), Some(1));
        drop(emptier);
        producer.join().unwrap();
    }
}
