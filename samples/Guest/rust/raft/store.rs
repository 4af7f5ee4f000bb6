//! A map of texts on the consensus. The members are fixed, and numbered from 0. All state is in memory, so a member that has stopped must never
//! come back. Packets must fit a topic, so a follower asks for a snapshot part by part.
use crate::consensus::members::{Config, Flow};
use crate::consensus::message::{Entry, Kind, Kind::*, Message, Snapshot};
use crate::consensus::{Options, Raft, Role};
use std::{collections::BTreeMap, rc::Rc};

/// Bytes of a command, and of the entries or the part of a snapshot in a packet.
pub const BATCH_BYTES: usize = 8 << 10;
/// Entries that wait for a majority. Beyond it, proposals are refused.
const UNCOMMITTED_MAX: u64 = 1024;
/// Bytes of keys and values. Beyond it, puts are refused.
const STATE_BYTES_MAX: usize = 8 << 20;
const KINDS: [Kind; 9] = [App, AppResp, Vote, VoteResp, PreVote, PreVoteResp, Snap, Heartbeat, HeartbeatResp];

pub struct Store {
    pub raft: Raft,
    pub state: BTreeMap<String, String>,
    /// Packets to send, with their receivers.
    pub outbox: Vec<(usize, Vec<u8>)>,
    /// The index, term and reply of each applied entry.
    pub applied: Vec<(u64, u64, String)>,
    arriving: (u64, Vec<u8>),
    compact_after: u64,
    state_bytes: usize,
}

impl Store {
    pub fn new(id: usize, members: usize, compact_after: u64, seed: u64) -> Store {
        let options = Options {
            election_ticks: 20, heartbeat_ticks: 3, message_bytes_max: BATCH_BYTES / 2, applying_bytes_max: usize::MAX, inflight_max: 16,
            pre_vote: true, check_quorum: true, ..Options::default()
        };
        let start = Snapshot { config: Config { voters: (1..=members as u64).collect(), ..Config::default() }, ..Snapshot::default() };
        let raft = Raft::new(id as u64 + 1, options, start, seed);
        Store { raft, state: BTreeMap::new(), outbox: vec![], applied: vec![], arriving: (0, vec![]), compact_after, state_bytes: 0 }
    }

    /// Returns the index of the command. It has taken effect if that index is applied with the current term. Reads are commands too.
    pub fn propose(&mut self, command: &[u8]) -> Option<u64> {
        let raft = &mut self.raft;
        let has_room = raft.role == Role::Leader && raft.log.last() - raft.log.commit < UNCOMMITTED_MAX;
        (has_room && raft.propose(command.to_vec(), None).is_ok()).then(|| raft.log.last())
    }

    /// Returns none for bytes that are not a packet of a member.
    pub fn receive(&mut self, packet: &[u8]) -> Option<()> {
        let mut m = decode(packet).filter(|m| self.raft.config.votes(m.from))?;
        let is_current = m.term == self.raft.term;
        match m.kind {
            Snap if !is_current => {}
            Snap => match m.entries.pop() { Some(part) => self.take_part(m, part), None => self.send_part(m.from, m.commit) },
            _ => {
                // The transfer may have lost a packet. A part at the end is empty, and makes the follower say where it is.
                if m.kind == HeartbeatResp { self.send_part(m.from, self.raft.snapshot.data.len() as u64); }
                self.raft.receive(m).ok()?
            }
        }
        Some(())
    }

    /// Fills `outbox` and `applied`.
    pub fn work(&mut self) {
        while let Some(ready) = self.raft.ready() {
            if let Some(snapshot) = ready.snapshot {
                self.state.clear();
                for (key, value) in String::from_utf8_lossy(&snapshot.data).split('\n').filter_map(|line| line.split_once(' ')) {
                    self.state.insert(key.into(), value.into());
                }
                (self.state_bytes, self.raft.snapshot) = (snapshot.data.len(), snapshot);
            }
            for entry in ready.committed {
                let reply = self.apply(&String::from_utf8_lossy(&entry.data));
                self.applied.push((entry.index, entry.term, reply));
            }
            for m in ready.messages.into_iter().chain(ready.after_append).chain(ready.after_apply) {
                if m.to == self.raft.id { drop(self.raft.step(m)) } else if m.kind == Snap { self.send_part(m.to, 0) } else { self.send(m) }
            }
        }
        let Raft { log, snapshot, .. } = &mut self.raft;
        if log.applied - snapshot.index >= self.compact_after {
            // The entries since the previous snapshot stay, for followers that are only a little behind.
            log.compact(snapshot.index);
            (snapshot.index, snapshot.term) = (log.applied, log.term(log.applied).expect("an entry"));
            snapshot.data = Rc::new(self.state.iter().flat_map(|(key, value)| format!("{} {}\n", key, value).into_bytes()).collect());
        }
    }

    /// `commit` is the offset. The part is an entry whose term is the size of the whole.
    fn send_part(&mut self, to: u64, offset: u64) {
        if self.raft.peers[&to].flow != Flow::Snapshot { return; }
        let Snapshot { index, term, data, .. } = &self.raft.snapshot;
        let part = Entry { term: data.len() as u64, data: data.iter().skip(offset as usize).take(BATCH_BYTES).copied().collect(), ..Entry::default() };
        self.send(Message { term: self.raft.term, index: *index, log_term: *term, commit: offset, entries: vec![part], ..Snap.to(to) });
    }

    fn take_part(&mut self, m: Message, part: Entry) {
        if self.arriving.0 != m.index { self.arriving = (m.index, vec![]); }
        // A repeated part gets no answer, or each heartbeat would add another stream of packets.
        if m.commit == self.arriving.1.len() as u64 { self.arriving.1.extend(part.data) } else if !part.data.is_empty() { return }
        let commit = self.arriving.1.len() as u64;
        if commit < part.term && m.index > self.raft.log.commit { return self.send(Message { term: m.term, commit, ..Snap.to(m.from) }); }
        let (config, data) = (self.raft.config.clone(), Rc::new(std::mem::take(&mut self.arriving).1));
        let _ = self.raft.step(Message { snapshot: Some(Snapshot { index: m.index, term: m.log_term, config, data }), ..m });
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

    fn send(&mut self, m: Message) {
        let head = [m.kind as u64, self.raft.id, m.term, m.index, m.log_term, m.commit, m.refusal.map_or(0, |hint| hint + 1)];
        let mut bytes = head.map(u64::to_le_bytes).concat();
        for Entry { term, data, .. } in &m.entries { bytes.extend([&term.to_le_bytes(), &(data.len() as u64).to_le_bytes(), &data[..]].concat()); }
        self.outbox.push((m.to as usize - 1, bytes));
    }
}

fn decode(mut bytes: &[u8]) -> Option<Message> {
    fn take<'a>(bytes: &mut &'a [u8], count: usize) -> Option<&'a [u8]> {
        let taken = bytes.get(..count)?;
        *bytes = &bytes[count..];
        Some(taken)
    }
    fn word(bytes: &mut &[u8]) -> Option<u64> { Some(u64::from_le_bytes(take(bytes, 8)?.try_into().ok()?)) }
    let b = &mut bytes;
    let mut m = word(b).and_then(|code| KINDS.into_iter().find(|kind| *kind as u64 == code))?.to(0);
    (m.from, m.term, m.index, m.log_term, m.commit, m.refusal) = (word(b)?, word(b)?, word(b)?, word(b)?, word(b)?, word(b)?.checked_sub(1));
    while !b.is_empty() {
        let (term, length, index) = (word(b)?, word(b)?, m.index + 1 + m.entries.len() as u64);
        m.entries.push(Entry { term, index, data: take(b, length as usize)?.to_vec(), ..Entry::default() });
    }
    Some(m)
}
