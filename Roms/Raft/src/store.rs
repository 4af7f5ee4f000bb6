//! A map of strings, replicated by Raft, without I/O. A packet must fit a pub/sub message, so snapshots are sent in parts.
use crate::consensus::members::{Change, Config, Flow};
use crate::consensus::message::{Kind::*, Message, Snapshot};
use crate::consensus::{Options, Raft, Role};
use crate::{codec, wal};
use std::{collections::BTreeMap, rc::Rc};

/// The most bytes of a command, and of the entries or the part of a snapshot in one packet.
pub const BATCH_BYTES: usize = 8 << 10;
/// The most entries that can wait for a majority. Further proposals are refused.
const UNCOMMITTED_MAX: u64 = 1024;
/// The most bytes of all keys and values. A put that would exceed this is refused.
const STATE_BYTES_MAX: usize = 8 << 20;
/// The most committed entries that a learner may be behind when it is promoted to a voter.
const LAG_MAX: u64 = 64;

pub struct Store {
    pub raft: Raft,
    pub state: BTreeMap<String, String>,
    /// Packets to send, with their receivers.
    pub outbox: Vec<(u64, Vec<u8>)>,
    /// The index, term and reply of each applied entry.
    pub applied: Vec<(u64, u64, String)>,
    /// The index of a snapshot, and its parts so far.
    arriving: (u64, Vec<u8>),
    compact_after: u64,
    state_bytes: usize,
    needs_checkpoint: bool,
}

impl Store {
    /// A member of no group. Its id must be new, because a member that has lost its log could vote twice.
    pub fn new(id: u64, compact_after: u64, seed: u64) -> Store {
        Store::resume(wal::Saved { id, snapshot: Snapshot::default(), hard: (0, 0, 0), entries: vec![] }, compact_after, seed)
    }

    pub fn resume(saved: wal::Saved, compact_after: u64, seed: u64) -> Store {
        let options = Options {
            election_ticks: 20, heartbeat_ticks: 3, message_bytes_max: BATCH_BYTES / 4, applying_bytes_max: usize::MAX, inflight_max: 16,
            pre_vote: true, check_quorum: true, step_down_on_removal: true, ..Options::default()
        };
        let mut raft = Raft::new(saved.id, options, saved.snapshot, seed);
        raft.resume(saved.hard, saved.entries);
        let mut store = Store {
            raft, state: BTreeMap::new(), outbox: vec![], applied: vec![], arriving: (0, vec![]), compact_after, state_bytes: 0, needs_checkpoint: true,
        };
        store.load_snapshot();
        store
    }

    /// Founds a new group with this member as its only voter. Does nothing if the member has already seen a term.
    pub fn found(&mut self) {
        if self.raft.term > 0 { return; }
        let id = self.raft.id;
        let snapshot = Snapshot { term: 1, index: 1, config: Config { voters: vec![id], ..Config::default() }, ..Snapshot::default() };
        *self = Store::resume(wal::Saved { id, snapshot, hard: (1, 0, 1), entries: vec![] }, self.compact_after, id);
        self.raft.campaign(false);
    }

    /// Makes this member the only voter of a new group. It applies its whole log, because the old group may have committed any of it.
    /// The id must be new: the old members then send to nobody, and their higher terms cannot reach the new group.
    pub fn recover(&mut self, id: u64) {
        let log = &self.raft.log;
        for entry in log.slice(log.applied, log.last(), usize::MAX) { self.apply(&String::from_utf8_lossy(&entry.data)); }
        let (term, index) = (self.raft.term + 1, self.raft.log.last() + 1);
        self.take_snapshot(index, term);
        let snapshot = Snapshot { config: Config { voters: vec![id], ..Config::default() }, ..self.raft.snapshot.clone() };
        *self = Store::resume(wal::Saved { id, snapshot, hard: (term, 0, index), entries: vec![] }, self.compact_after, id);
    }

    /// Takes the next step to make member `id` a voter, or to remove it. Returns true if this member leads and no step remains.
    pub fn change(&mut self, id: u64, is_wanted: bool) -> bool {
        let raft = &mut self.raft;
        let is_changing = raft.log.slice(raft.log.applied, raft.log.last(), usize::MAX).iter().any(|entry| entry.change.is_some());
        if raft.role != Role::Leader || is_changing { return false; }
        let step = match (raft.peers.get(&id), is_wanted) {
            (None, false) => return true,
            (None, true) => 'l',
            (Some(_), true) if raft.config.votes(id) => return true,
            (Some(learner), true) if learner.flow == Flow::Replicate && learner.matched + LAG_MAX >= raft.log.commit => 'v',
            (Some(_), true) => return false,
            (Some(_), false) if id != raft.id => 'r',
            (Some(_), false) => {
                // Transfer leadership first. If a leader removed itself and ended, the others might keep waiting for its vote.
                let others = raft.config.voters.iter().filter(|other| **other != id);
                if let Some(&from) = others.max_by_key(|other| (raft.peers[other].is_active, raft.peers[other].matched)) {
                    let _ = raft.step(Message { from, ..TransferLeader.to(id) });
                }
                return false;
            }
        };
        let _ = raft.propose(vec![], Some(Change { steps: vec![(step, id)], ..Change::default() }));
        false
    }

    /// Returns the index of the command. It has taken effect if that index is applied with the current term. Reads are commands too.
    pub fn propose(&mut self, command: &[u8]) -> Option<u64> {
        let raft = &mut self.raft;
        let has_room = raft.role == Role::Leader && raft.log.last() - raft.log.commit < UNCOMMITTED_MAX;
        (has_room && raft.propose(command.to_vec(), None).is_ok()).then(|| raft.log.last())
    }

    /// Ignores what is not a packet for this member, such as one for its predecessor on the node.
    pub fn receive(&mut self, packet: &[u8]) {
        let mut m = match codec::decode(packet) { Some(m) if m.to == self.raft.id => m, _ => return };
        match m.kind {
            Snap if m.term != self.raft.term => {}
            Snap => match m.snapshot.take() { Some(part) => self.take_part(m, part), None => self.send_part(m.from, m.commit) },
            _ => {
                // A snapshot transfer may have lost a packet. Send an empty last part, which makes the follower report its offset.
                if m.kind == HeartbeatResp { self.send_part(m.from, self.raft.snapshot.data.len() as u64); }
                let _ = self.raft.receive(m);
            }
        }
    }

    /// Fills `outbox` and `applied`. Invariant: the caller sends nothing from either before the returned write is synced.
    #[must_use]
    pub fn work(&mut self) -> Option<wal::Write> {
        let (stored, mut must_sync) = (self.raft.log.storing, false);
        while let Some(ready) = self.raft.ready() {
            must_sync |= ready.must_sync;
            if let Some(snapshot) = ready.snapshot {
                self.raft.snapshot = snapshot;
                self.load_snapshot();
            }
            for entry in ready.committed {
                let reply = self.apply(&String::from_utf8_lossy(&entry.data));
                self.applied.push((entry.index, entry.term, reply));
                if let Some(change) = &entry.change { self.raft.apply_change(change).expect("a valid change"); }
                // Also take a snapshot after each change of members: a new member accepts only a snapshot that lists it.
                if entry.change.is_some() || entry.index - self.raft.snapshot.index >= self.compact_after { self.take_snapshot(entry.index, entry.term); }
            }
            for m in ready.messages.into_iter().chain(ready.after_append).chain(ready.after_apply) {
                if m.to == self.raft.id { drop(self.raft.step(m)) } else if m.kind == Snap { self.send_part(m.to, 0) } else { self.send(m) }
            }
        }
        if std::mem::take(&mut self.needs_checkpoint) { Some(wal::checkpoint(&self.raft)) } else { must_sync.then(|| wal::append(&self.raft, stored)) }
    }

    fn take_snapshot(&mut self, index: u64, term: u64) {
        // The entries since the previous snapshot stay in memory, for followers that are only a little behind.
        self.raft.log.compact(self.raft.snapshot.index.min(self.raft.log.applied));
        let data = Rc::new(self.state.iter().flat_map(|(key, value)| format!("{} {}\n", key, value).into_bytes()).collect());
        self.raft.snapshot = Snapshot { term, index, config: self.raft.config.clone(), data };
        self.needs_checkpoint = true;
    }

    fn load_snapshot(&mut self) {
        let text = String::from_utf8_lossy(&self.raft.snapshot.data);
        self.state = text.split('\n').filter_map(|line| line.split_once(' ')).map(|(key, value)| (key.into(), value.into())).collect();
        self.state_bytes = text.len();
        self.needs_checkpoint = true;
    }

    /// Sends one part of the snapshot. The message's `commit` holds the offset of the part, and its `index` the total size.
    fn send_part(&mut self, to: u64, offset: u64) {
        if self.raft.peers.get(&to).map(|peer| peer.flow) != Some(Flow::Snapshot) { return; }
        let whole = &self.raft.snapshot;
        let part = Snapshot { data: Rc::new(whole.data.iter().skip(offset as usize).take(BATCH_BYTES).copied().collect()), ..whole.clone() };
        self.send(Message { term: self.raft.term, index: whole.data.len() as u64, commit: offset, snapshot: Some(part), ..Snap.to(to) });
    }

    fn take_part(&mut self, m: Message, part: Snapshot) {
        if self.arriving.0 != part.index { self.arriving = (part.index, vec![]); }
        // A repeated part gets no answer, or each heartbeat would add another stream of packets.
        if m.commit == self.arriving.1.len() as u64 { self.arriving.1.extend(part.data.iter()) } else if !part.data.is_empty() { return }
        let commit = self.arriving.1.len() as u64;
        if commit < m.index && part.index > self.raft.log.commit { return self.send(Message { term: m.term, commit, ..Snap.to(m.from) }); }
        let data = Rc::new(std::mem::take(&mut self.arriving).1);
        let _ = self.raft.step(Message { snapshot: Some(Snapshot { data, ..part }), ..m });
    }

    fn apply(&mut self, command: &str) -> String {
        match command.splitn(3, ' ').collect::<Vec<_>>()[..] {
            ["get", key] => format!("ok {}", self.state.get(key).map_or("", String::as_str)),
            ["put", key, value] if !command.contains('\n') => {
                let bytes = self.state.get(key).map_or(self.state_bytes + key.len() + 2, |old| self.state_bytes - old.len()) + value.len();
                if bytes > STATE_BYTES_MAX { return "the store is full".into(); }
                self.state_bytes = bytes;
                self.state.insert(key.into(), value.into());
                "ok ".into()
            }
            _ => "a command is one line: get KEY, put KEY VALUE, or status".into(),
        }
    }

    fn send(&mut self, m: Message) { self.outbox.push((m.to, codec::encode(&Message { from: self.raft.id, ..m }))) }
}
