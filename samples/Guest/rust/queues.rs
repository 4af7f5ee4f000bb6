//! Replicated queues and keys, for a program with `--grant queues`. Add it with `mod queues;`, beside `mod ww;`.
#![allow(dead_code)]

use crate::ww::{self, Answer, Cap, Error, Result};
use std::time::Duration;

const BOOT_CONTEXT: u64 = 0xef622b23fee0980e;
const PROGRAM_QUEUES: u64 = 0xc3f8e1265b7a09d4;

/// A leased message. The lease is renewed until it is acked or nacked, or the program ends.
pub struct Lease {
    number: u64,
    pub attempts: u32,
    pub payload: Vec<u8>,
}

pub struct Entry {
    pub revision: u64,
    pub value: Vec<u8>,
}

/// A part of a transaction.
#[derive(Clone, Copy)]
pub enum Operation<'a> {
    /// A queue that dedupes needs a key.
    Publish { queue: &'a str, key: Option<&'a str>, payload: &'a [u8], delay: Duration },
    Ack(&'a Lease),
    /// The message returns after a delay.
    Nack(&'a Lease, Duration),
    /// With a time to live of zero, the key stays.
    Put { key: &'a str, value: &'a [u8], time_to_live: Duration },
    Delete(&'a str),
    /// The key must have this revision; 0 if it must not exist.
    Expect(&'a str, u64),
}

pub struct Queues(Cap);

impl Queues {
    /// The queues of this program's session.
    pub fn own() -> Result<Queues> {
        ww::boot()?.call(BOOT_CONTEXT, 4, 0, 0).send()?.results().cap(0).map(Queues).ok_or_else(|| Error("the host has no queues".into()))
    }

    /// Creates a queue unless it exists. With `dedupe`, each message needs a key, and a key is accepted once.
    pub fn create(&self, queue: &str, dedupe: bool) -> Result<()> { self.ask(0, queue, dedupe as u32).map(drop) }

    /// The number of messages that are neither acked nor dead.
    pub fn count(&self, queue: &str) -> Result<u64> { Ok(self.ask(1, queue, 0)?.results().u64(0)) }

    pub fn publish(&self, queue: &str, key: Option<&str>, payload: &[u8]) -> Result<()> {
        self.commit(&[Operation::Publish { queue, key, payload, delay: Duration::ZERO }]).map(drop)
    }

    /// Waits so long for a message.
    pub fn lease(&self, queue: &str, wait: Duration) -> Result<Option<Lease>> {
        let answer = self.ask(2, queue, milliseconds(wait)?)?;
        let wire = answer.results();
        Ok(Some(Lease { number: wire.u64(0), attempts: wire.u32(2), payload: wire.data(0) }).filter(|lease| lease.number != 0))
    }

    /// False if the lease is lost.
    pub fn ack(&self, lease: Lease) -> Result<bool> { self.commit(&[Operation::Ack(&lease)]) }

    pub fn nack(&self, lease: Lease, delay: Duration) -> Result<bool> { self.commit(&[Operation::Nack(&lease, delay)]) }

    pub fn get(&self, key: &str) -> Result<Option<Entry>> {
        let answer = self.ask(4, key, 0)?;
        Ok(Some(Entry { revision: answer.results().u64(0), value: answer.results().data(0) }).filter(|entry| entry.revision != 0))
    }

    pub fn put(&self, key: &str, value: &[u8]) -> Result<()> { self.commit(&[Operation::Put { key, value, time_to_live: Duration::ZERO }]).map(drop) }

    pub fn delete(&self, key: &str) -> Result<()> { self.commit(&[Operation::Delete(key)]).map(drop) }

    /// A transaction. False, without any effect, if a lease is lost or an expectation fails. The leases that it names end in any case.
    pub fn commit(&self, operations: &[Operation]) -> Result<bool> {
        let mut call = self.0.call(PROGRAM_QUEUES, 3, 0, 1);
        call.params().set_list(0, 2, 3, operations, |wire, operation| {
            match *operation {
                Operation::Publish { queue, key, payload, delay } => {
                    if let Some(key) = key { wire.set_data(2, key.as_bytes()); }
                    wire.set_u32(1, milliseconds(delay)?).set_text(0, queue).set_data(1, payload)
                }
                Operation::Ack(lease) => wire.set_u16(0, 1).set_u64(1, lease.number),
                Operation::Nack(lease, delay) => wire.set_u16(0, 2).set_u64(1, lease.number).set_u32(1, milliseconds(delay)?),
                Operation::Put { key, value, time_to_live } => wire.set_u16(0, 3).set_u32(1, milliseconds(time_to_live)?).set_text(0, key).set_data(1, value),
                Operation::Delete(key) => wire.set_u16(0, 4).set_text(0, key),
                Operation::Expect(key, revision) => wire.set_u16(0, 5).set_u64(1, revision).set_text(0, key),
            };
            Ok(())
        })?;
        Ok(call.send()?.results().bool(0))
    }

    fn ask(&self, method: u16, name: &str, number: u32) -> Result<Answer> {
        let mut call = self.0.call(PROGRAM_QUEUES, method, 1, 1);
        call.params().set_text(0, name).set_u32(0, number);
        call.send()
    }
}

fn milliseconds(time: Duration) -> Result<u32> {
    let all = (time.as_nanos() + 999_999) / 1_000_000;
    if all <= u32::MAX as u128 { Ok(all as u32) } else { Err(Error("a time is at most 49 days".into())) }
}
