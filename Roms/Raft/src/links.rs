//! Sends packets and replies without waiting. Like a network, it drops what it cannot deliver.
use crate::address;
use crate::cluster::{self, Found, Lookup, Session};
use crate::ww::{Answer, Call, Cap, Result};
use std::collections::BTreeMap;

/// The most calls in progress to one member, or to all clients together. Further messages are dropped.
const CALLS_MAX: usize = 256;
const CLIENTS: u64 = 0;

enum Link {
    /// Holds the latest packet while the channel is looked up.
    Opening(Vec<u8>),
    Open(Cap),
}

pub struct Links {
    session: Session,
    uses_topics: bool,
    links: BTreeMap<u64, Link>,
    /// The receiver of each call under way, and its step if it is part of a lookup.
    calls: BTreeMap<u32, (u64, Option<Lookup>)>,
}

pub fn topic(id: u64) -> String { format!("raft/{:x}", id) }

impl Links {
    pub fn new(session: Session, uses_topics: bool) -> Links { Links { session, uses_topics, links: BTreeMap::new(), calls: BTreeMap::new() } }

    pub fn send(&mut self, to: u64, packet: Vec<u8>) -> Result<()> {
        let call = match self.links.get_mut(&to) {
            Some(Link::Open(topic)) if self.uses_topics => cluster::publish(topic, &packet),
            Some(Link::Open(channel)) => cluster::send(channel, |value| { value.init(0, 0, 3).set_data(2, &packet); }),
            Some(Link::Opening(latest)) => return Ok(*latest = packet),
            None => {
                self.links.insert(to, Link::Opening(packet));
                let call = if self.uses_topics { self.session.join(&topic(to)) } else { self.session.walk(&address::channel(&address::node_of(to), "request")) };
                return self.look_up(to, Found::Next(Lookup::Walk, call?));
            }
        };
        self.post(to, call)
    }

    pub fn reply(&mut self, client: &Cap, text: &str) -> Result<()> {
        self.post(CLIENTS, cluster::send(client, |value| { value.set_data(0, text.as_bytes()); }))
    }

    /// Handles the result of a call. After a failure, the next packet looks up the member's channel again.
    pub fn complete(&mut self, call: u32, answer: Result<Answer>) -> Result<()> {
        match (self.calls.remove(&call), answer) {
            (Some((to, Some(_))), Ok(answer)) if self.uses_topics => self.look_up(to, Found::Value(answer.results().cap(0))),
            (Some((to, Some(step))), Ok(answer)) => self.look_up(to, step.after(answer.results())),
            (Some((to, step)), Err(_)) if step.is_some() || matches!(self.links.get(&to), Some(Link::Open(_))) => self.look_up(to, Found::Value(None)),
            _ => Ok(()),
        }
    }

    fn look_up(&mut self, to: u64, found: Found) -> Result<()> {
        match found {
            Found::Next(step, call) => { self.calls.insert(call.post()?, (to, Some(step))); }
            Found::Value(None) => { self.links.remove(&to); }
            Found::Value(Some(link)) => if let Some(Link::Opening(packet)) = self.links.insert(to, Link::Open(link)) { self.send(to, packet)? },
        }
        Ok(())
    }

    fn post(&mut self, to: u64, call: Call) -> Result<()> {
        if self.calls.values().filter(|other| other.0 == to).count() < CALLS_MAX { self.calls.insert(call.post()?, (to, None)); }
        Ok(())
    }
}
