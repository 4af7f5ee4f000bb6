//! Runs one member of the group. The first argument is the transport. A member without a data folder gets its node's name as the second.
//!
//! A value in the channel `request` is a command as data, whose reply goes to the channel `response`, or this struct:
//!
//!     struct Request { command @0 :Data; replyTo @1 :Sender(Data); raft @2 :Data; }
mod address;
#[path = "../../../samples/Guest/rust/cluster.rs"]
mod cluster;
mod codec;
mod consensus;
mod disk;
mod links;
mod store;
mod wal;
#[path = "../../../samples/Guest/rust/ww.rs"]
mod ww;

use cluster::{Session, Stored};
use consensus::{Raft, Role};
use std::collections::{hash_map::RandomState, BTreeMap};
use std::hash::{BuildHasher, Hasher};
use std::time::{Duration, Instant};
use std::{cell::RefCell, rc::Rc};
use ww::{Cap, Error, Result, View};
use {disk::Disk, links::Links, store::Store};

const TICK: Duration = Duration::from_millis(50);
/// Entries between two snapshots.
const COMPACT_AFTER: u64 = 4096;
const CHANNEL_ITEMS: u32 = 1024;
const RETRY: &str = "retry at the leader";

struct Member {
    store: Store,
    disk: Option<Disk>,
    links: Links,
    response: Cap,
    /// The term and the client of each proposal, by index.
    proposals: BTreeMap<u64, (u64, Cap)>,
}

impl Member {
    fn take(&mut self, received: View) -> Result<()> {
        let request = received.view(0);
        let packet = request.data(2);
        if !packet.is_empty() { return Ok(self.store.receive(&packet)); }
        let (command, client) = request.cap(1).map_or_else(|| (received.data(0), self.response.clone()), |client| (request.data(0), client));
        let text = String::from_utf8_lossy(&command);
        let (verb, id) = text.split_once(' ').map_or((&*text, None), |(verb, rest)| (verb, rest.parse().ok().filter(|id| *id != 0)));
        let reply = match (verb, id) {
            ("status", _) => self.status(),
            ("member-found", Some(id)) if id == self.store.raft.id => {
                self.store.found();
                "ok ".into()
            }
            ("member-recover", Some(id)) if id == self.store.raft.id && self.store.raft.term > 0 && self.disk.is_some() => {
                self.store.recover(new_id(&address::node_of(id)));
                self.flush()?;
                // A member's pub/sub topic is named after its id, which has just changed. So the member must restart.
                return Err(Error("recovered as the only member; restarting".into()));
            }
            ("member-add" | "member-remove", Some(id)) => (if self.store.change(id, verb == "member-add") { "ok " } else { RETRY }).into(),
            _ if command.len() > store::BATCH_BYTES => "a command has at most 8 KiB".into(),
            _ => match self.store.propose(&command) {
                Some(index) => return Ok(drop(self.proposals.insert(index, (self.store.raft.term, client)))),
                None => RETRY.into(),
            },
        };
        self.flush()?;
        self.links.reply(&client, &reply)
    }

    fn status(&self) -> String {
        let Store { raft: Raft { id, role, term, log, config, snapshot, .. }, state, .. } = &self.store;
        let role = if config.votes(*id) { format!("{:?}", role).to_lowercase() } else if *term > 0 { "learner".into() } else { "empty".into() };
        let list = |ids: &[u64]| ids.iter().map(u64::to_string).collect::<Vec<_>>().join(",");
        format!(
            "ok {} term {} commit {} keys {} snapshot {} id {} voters {} learners {} last {} last-term {}",
            role, term, log.commit, state.len(), snapshot.index, id, list(&config.voters), list(&config.learners), log.last(), log.last_term()
        )
    }

    fn flush(&mut self) -> Result<()> {
        if let (Some(write), Some(disk)) = (self.store.work(), &mut self.disk) { disk.write(write).map_err(disk_failure)?; }
        for (to, packet) in std::mem::take(&mut self.store.outbox) { self.links.send(to, packet)?; }
        for (index, term, reply) in std::mem::take(&mut self.store.applied) {
            if let Some((proposed, client)) = self.proposals.remove(&index) { self.links.reply(&client, if proposed == term { &reply } else { RETRY })?; }
        }
        if self.store.raft.role != Role::Leader {
            for (_, client) in std::mem::take(&mut self.proposals).values() { self.links.reply(client, "unknown outcome: the leader has changed")?; }
        }
        Ok(())
    }
}

fn disk_failure(failure: std::io::Error) -> Error { Error(format!("{}: {}", disk::LOG, failure)) }

fn random() -> u64 { RandomState::new().build_hasher().finish() }

fn new_id(node: &str) -> u64 { random() << address::NODE_BITS | u64::from_str_radix(node, 16).expect("the name of a node") }

fn open_store(node: &str, has_disk: bool) -> Result<Store> {
    let stored = if has_disk { Disk::read().map_err(disk_failure)? } else { None };
    match stored.map(|bytes| wal::read(&bytes)) {
        None => Ok(Store::new(new_id(node), COMPACT_AFTER, random())),
        Some(Some(saved)) if address::node_of(saved.id) == node => Ok(Store::resume(saved, COMPACT_AFTER, random())),
        _ => Err(Error(format!("the log is damaged, or is of another node or version; run: ww run --grant all raft.wasm replace {0} {0}", node))),
    }
}

/// Creates a channel at a path, and closes that of the previous run, so that its users look up the new one.
fn open_channel(session: &Session, path: &str) -> Result<Cap> {
    let (old, new) = (session.load(path)?, session.channel(CHANNEL_ITEMS)?);
    session.store(path, Stored::Capability, &new)?;
    if let Some(old) = old { cluster::close(&old).post()?; }
    Ok(new)
}

fn run(uses_topics: bool, node: &str, disk: Option<Disk>) -> Result<()> {
    let (session, store) = (Session::own()?, open_store(node, disk.is_some())?);
    println!("version {}, term {}, snapshot {}, last entry {}", include_str!("../VERSION").trim(), store.raft.term, store.raft.snapshot.index, store.raft.log.last());
    let response = open_channel(&session, &address::channel(node, "response"))?;
    let requests = open_channel(&session, &address::channel(node, "request"))?;
    let heard = Rc::new(RefCell::new(vec![]));
    if uses_topics {
        let heard = heard.clone();
        cluster::subscribe(&session.topic(&links::topic(store.raft.id))?, move |bytes| heard.borrow_mut().push(bytes)).post()?;
    }
    let mut member = Member { store, disk, links: Links::new(session, uses_topics), response, proposals: BTreeMap::new() };
    let (mut receiving, mut ticked) = (cluster::receive(&requests).post()?, Instant::now());
    loop {
        member.flush()?;
        match ww::turn_within(TICK.saturating_sub(ticked.elapsed()))? {
            Some((call, received)) if call == receiving => {
                receiving = cluster::receive(&requests).post()?;
                member.take(received?.results())?;
            }
            Some((call, answer)) => member.links.complete(call, answer)?,
            None => heard.take().into_iter().for_each(|bytes| member.store.receive(&bytes)),
        }
        if ticked.elapsed() >= TICK {
            ticked = Instant::now();
            member.store.raft.tick();
        }
    }
}

fn main() {
    cluster::main("member", |arguments| match (arguments, std::env::var("WW_NODE")) {
        ([transport], Ok(node)) => run(*transport == "topics", &node, Some(Disk::default())),
        ([transport, node], _) => run(*transport == "topics", node, None),
        _ => Err(Error("raft.wasm starts this program".into())),
    })
}
