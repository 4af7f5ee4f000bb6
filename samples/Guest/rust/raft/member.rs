//! The inner program: one member. Arguments: the transport, the name of this run of the group, its own number, and the anchors of all members.
//!
//! A value in the channel `request` is a command as data, whose reply goes to the channel `response`, or this struct:
//!
//!     struct Request { command @0 :Data; replyTo @1 :Sender(Data); raft @2 :Data; }
#[path = "../cluster.rs"]
mod cluster;
mod consensus;
mod store;
#[path = "../ww.rs"]
mod ww;

use consensus::{Raft, Role};
use store::Store;
use std::time::{Duration, Instant, UNIX_EPOCH};
use std::{cell::RefCell, collections::BTreeMap, rc::Rc};
use ww::{Call, Cap, Error, Result, View};

const TICK: Duration = Duration::from_millis(50);
/// Entries between two snapshots.
const COMPACT_AFTER: u64 = 4096;
/// Calls under way to one member, or to all clients. Further messages are dropped, as a network may do.
const CALLS_MAX: usize = 256;
const CLIENTS: usize = usize::MAX;

struct Member {
    store: Store,
    uses_topics: bool,
    links: Vec<Cap>,
    response: Cap,
    /// The term and the client of each proposal, by index.
    proposals: BTreeMap<u64, (u64, Cap)>,
    /// The receiver of each call under way.
    calls: BTreeMap<u32, usize>,
}

impl Member {
    fn take(&mut self, received: View) -> Result<()> {
        let request = received.view(0);
        if self.store.receive(&request.data(2)).is_some() { return Ok(()); }
        let (command, client) = request.cap(1).map_or_else(|| (received.data(0), self.response.clone()), |client| (request.data(0), client));
        if command == b"status" {
            let Store { raft: Raft { role, term, log, .. }, state, .. } = &self.store;
            return self.reply(&client, &format!("ok {:?} term {} commit {} keys {}", role, term, log.commit, state.len()).to_lowercase());
        }
        if command.len() > store::BATCH_BYTES { return self.reply(&client, "a command has at most 8 KiB"); }
        match self.store.propose(&command) {
            Some(index) => Ok(drop(self.proposals.insert(index, (self.store.raft.term, client)))),
            None => self.reply(&client, "retry at the leader"),
        }
    }

    fn flush(&mut self) -> Result<()> {
        self.store.work();
        for (to, bytes) in std::mem::take(&mut self.store.outbox) {
            let link = &self.links[to];
            let call = match self.uses_topics {
                true => cluster::publish(link, &bytes),
                false => cluster::send(link, |value| drop(value.init(0, 0, 3).set_data(2, &bytes))),
            };
            self.post(to, call)?;
        }
        for (index, term, reply) in std::mem::take(&mut self.store.applied) {
            if let Some((proposed, client)) = self.proposals.remove(&index) {
                self.reply(&client, if proposed == term { &reply } else { "retry at the leader" })?;
            }
        }
        if self.store.raft.role != Role::Leader {
            for (_, client) in std::mem::take(&mut self.proposals).values() { self.reply(client, "unknown outcome: the leader has changed")?; }
        }
        Ok(())
    }

    fn reply(&mut self, client: &Cap, text: &str) -> Result<()> {
        self.post(CLIENTS, cluster::send(client, |value| drop(value.set_data(0, text.as_bytes()))))
    }

    fn post(&mut self, to: usize, call: Call) -> Result<()> {
        if self.calls.values().filter(|other| **other == to).count() < CALLS_MAX { self.calls.insert(call.post()?, to); }
        Ok(())
    }
}

fn run(uses_topics: bool, group: &str, id: usize, anchors: &[&str]) -> Result<()> {
    let session = cluster::Session::own()?;
    let channel = |of: usize, name| session.load(&format!("{}/{}", anchors[of], name))?.ok_or_else(|| Error(format!("no channel {}", name)));
    let link = |of| if uses_topics { session.topic(&format!("raft/{}/{}", group, of)) } else { channel(of, "request") };
    let (requests, response, links) = (channel(id, "request")?, channel(id, "response")?, (0..anchors.len()).map(link).collect::<Result<_>>()?);
    let store = Store::new(id, anchors.len(), COMPACT_AFTER, UNIX_EPOCH.elapsed().unwrap_or_default().as_nanos() as u64);
    let mut member = Member { store, uses_topics, links, response, proposals: BTreeMap::new(), calls: BTreeMap::new() };
    let heard = Rc::new(RefCell::new(vec![]));
    if uses_topics {
        let heard = heard.clone();
        cluster::subscribe(&member.links[id], move |bytes| heard.borrow_mut().push(bytes)).post()?;
    }
    let (mut receiving, mut ticked) = (cluster::receive(&requests).post()?, Instant::now());
    loop {
        match ww::turn_within(TICK.saturating_sub(ticked.elapsed()))? {
            Some((call, received)) if call == receiving => {
                receiving = cluster::receive(&requests).post()?;
                member.take(received?.results())?;
            }
            Some((call, _)) => drop(member.calls.remove(&call)),
            None => heard.take().into_iter().for_each(|bytes| drop(member.store.receive(&bytes))),
        }
        if ticked.elapsed() >= TICK {
            ticked = Instant::now();
            member.store.raft.tick();
        }
        member.flush()?;
    }
}

fn main() {
    cluster::main("member", |arguments| match arguments {
        [transport, group, id, anchors @ ..] => run(*transport == "topics", group, cluster::number(id)?, anchors),
        _ => Err(Error("raft.wasm starts this program".into())),
    })
}
