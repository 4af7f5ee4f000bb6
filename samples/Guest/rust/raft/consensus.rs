//! Raft (Ongaro's dissertation, chapters 3 and 5) over a map of texts. It has no I/O: ticks and messages go in, messages and replies come out.
//! The members are fixed. All state is in memory, so a member that has stopped must never come back.
use std::collections::BTreeMap;

const ELECTION_TICKS: u64 = 20;
const HEARTBEAT_TICKS: u64 = 3;
/// Bytes of a command, and of the entries or the part of a snapshot in a message, which must fit a topic.
pub const BATCH_BYTES: usize = 8 << 10;
/// Entries that wait for a majority. Beyond it, proposals are refused.
const UNCOMMITTED_MAX: u64 = 1024;
/// Bytes of keys and values. Beyond it, puts are refused.
const STATE_BYTES_MAX: usize = 8 << 20;

#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Role { Follower, Candidate, Leader }

#[derive(Clone, Copy, PartialEq)]
enum Kind { Vote, Voted, Append, Appended, Refused, Snapshot, Received }

#[derive(Clone)]
pub struct Message {
    kind: Kind,
    from: usize,
    term: u64,
    /// The last entry of a candidate or snapshot, the entry before appended ones, or how far a follower has come.
    index: u64,
    index_term: u64,
    /// The commit index of an append, or the offset in a snapshot.
    mark: u64,
    /// Entries with their terms, or a part of a snapshot with the size of the whole.
    items: Vec<(u64, Vec<u8>)>,
}

impl Message {
    pub fn encode(&self) -> Vec<u8> {
        let mut bytes = [self.kind as u64, self.from as u64, self.term, self.index, self.index_term, self.mark].map(u64::to_le_bytes).concat();
        for (number, data) in &self.items { bytes.extend([&number.to_le_bytes(), &(data.len() as u64).to_le_bytes(), &data[..]].concat()); }
        bytes
    }

    pub fn decode(mut bytes: &[u8]) -> Option<Message> {
        fn take<'a>(bytes: &mut &'a [u8], count: usize) -> Option<&'a [u8]> {
            let taken = bytes.get(..count)?;
            *bytes = &bytes[count..];
            Some(taken)
        }
        fn word(bytes: &mut &[u8]) -> Option<u64> { Some(u64::from_le_bytes(take(bytes, 8)?.try_into().ok()?)) }
        use Kind::*;
        let b = &mut bytes;
        let kind = *[Vote, Voted, Append, Appended, Refused, Snapshot, Received].get(word(b)? as usize)?;
        let mut m = Message { kind, from: word(b)? as usize, term: word(b)?, index: word(b)?, index_term: word(b)?, mark: word(b)?, items: vec![] };
        while !b.is_empty() {
            let (number, length) = (word(b)?, word(b)?);
            m.items.push((number, take(b, length as usize)?.to_vec()));
        }
        Some(m)
    }
}

#[derive(Clone, Default)]
struct Progress { next: u64, matched: u64, offset: usize, has_voted: bool, is_waiting: bool }

pub struct Raft {
    pub role: Role,
    pub term: u64,
    pub commit: u64,
    pub state: BTreeMap<String, String>,
    /// Messages to send, with their receivers.
    pub outbox: Vec<(usize, Message)>,
    /// The index, term and reply of each applied entry.
    pub applied: Vec<(u64, u64, String)>,
    id: usize,
    vote: Option<usize>,
    /// Invariant: the first entry has index `base` and is the last one in `snapshot`; base <= commit <= last().
    log: Vec<(u64, Vec<u8>)>,
    base: u64,
    snapshot: Vec<u8>,
    arriving: (u64, Vec<u8>),
    compact_after: u64,
    state_bytes: usize,
    peers: Vec<Progress>,
    ticks_left: u64,
    random: u64,
}

impl Raft {
    pub fn new(id: usize, members: usize, compact_after: u64, seed: u64) -> Raft {
        let mut raft = Raft {
            role: Role::Follower, term: 0, commit: 0, state: BTreeMap::new(), outbox: vec![], applied: vec![], id, vote: None, log: vec![(0, vec![])],
            base: 0, snapshot: vec![], arriving: (0, vec![]), compact_after, state_bytes: 0, peers: vec![Progress::default(); members],
            ticks_left: 0, random: seed,
        };
        raft.reset_timer();
        raft
    }

    pub fn tick(&mut self) {
        self.ticks_left -= 1;
        if self.ticks_left > 0 { return; }
        if self.role != Role::Leader { return self.become_candidate(); }
        self.ticks_left = HEARTBEAT_TICKS;
        self.others().for_each(|peer| self.replicate(peer));
    }

    /// Returns the index of the command. It has taken effect if that index is applied with the current term. Reads are commands too.
    pub fn propose(&mut self, command: &[u8]) -> Option<u64> {
        (self.role == Role::Leader && self.last() - self.commit < UNCOMMITTED_MAX).then(|| self.append(command))
    }

    pub fn step(&mut self, m: Message) {
        if m.from >= self.peers.len() { return; }
        if m.term > self.term {
            if self.role == Role::Leader { self.reset_timer(); }
            (self.term, self.vote, self.role) = (m.term, None, Role::Follower);
        }
        match (m.kind, self.role) {
            // Only the term counts: it deposes the sender.
            (Kind::Append | Kind::Snapshot, _) if m.term < self.term => self.answer(m.from, Kind::Refused, self.commit, 0),
            _ if m.term < self.term => {}
            (Kind::Vote, _) => self.on_vote(m),
            (Kind::Voted, Role::Candidate) => self.count_vote(m.from),
            (Kind::Append | Kind::Snapshot, _) => {
                self.role = Role::Follower;
                self.reset_timer();
                if m.index < self.commit { return self.answer(m.from, Kind::Appended, self.commit, 0); }
                if m.kind == Kind::Append { self.on_append(m) } else { self.on_snapshot(m) }
            }
            (Kind::Appended | Kind::Refused | Kind::Received, Role::Leader) => self.on_progress(m),
            _ => {}
        }
    }

    fn become_candidate(&mut self) {
        (self.term, self.vote, self.role) = (self.term + 1, Some(self.id), Role::Candidate);
        self.peers = vec![Progress { next: self.last() + 1, ..Progress::default() }; self.peers.len()];
        self.reset_timer();
        self.others().for_each(|peer| self.answer(peer, Kind::Vote, self.last(), 0));
        self.count_vote(self.id);
    }

    fn on_vote(&mut self, m: Message) {
        if self.vote.unwrap_or(m.from) == m.from && (Some(m.index_term), m.index) >= (self.term_at(self.last()), self.last()) {
            self.vote = Some(m.from);
            self.reset_timer();
            self.answer(m.from, Kind::Voted, 0, 0);
        }
    }

    fn count_vote(&mut self, voter: usize) {
        self.peers[voter].has_voted = true;
        if 2 * self.peers.iter().filter(|peer| peer.has_voted).count() > self.peers.len() {
            (self.role, self.ticks_left) = (Role::Leader, HEARTBEAT_TICKS);
            self.append(b"");
        }
    }

    fn append(&mut self, command: &[u8]) -> u64 {
        self.log.push((self.term, command.to_vec()));
        self.peers[self.id].matched = self.last();
        self.others().for_each(|peer| if !self.peers[peer].is_waiting { self.replicate(peer) });
        self.commit_majority();
        self.last()
    }

    fn replicate(&mut self, peer: usize) {
        self.peers[peer].is_waiting = true;
        let Progress { next, offset, .. } = self.peers[peer];
        if next <= self.base {
            let part = self.snapshot.iter().skip(offset).take(BATCH_BYTES).copied().collect();
            return self.send(peer, Kind::Snapshot, self.base, offset as u64, vec![(self.snapshot.len() as u64, part)]);
        }
        let (mut entries, mut bytes) = (vec![], 0);
        for entry in &self.log[(next - self.base) as usize..] {
            bytes += entry.1.len() + 16;
            if bytes > BATCH_BYTES && !entries.is_empty() { break; }
            entries.push(entry.clone());
        }
        self.send(peer, Kind::Append, next - 1, self.commit, entries);
    }

    fn on_append(&mut self, m: Message) {
        if self.term_at(m.index) != Some(m.index_term) { return self.answer(m.from, Kind::Refused, self.commit, 0); }
        let end = m.index + m.items.len() as u64;
        for (index, entry) in (m.index + 1..).zip(m.items) {
            if self.term_at(index) != Some(entry.0) {
                assert!(index > self.commit);
                self.log.truncate((index - self.base) as usize);
                self.log.push(entry);
            }
        }
        self.commit_to(m.mark.min(end));
        self.answer(m.from, Kind::Appended, end, 0);
    }

    fn on_snapshot(&mut self, mut m: Message) {
        if self.term_at(m.index) != Some(m.index_term) {
            let (size, part) = m.items.pop().unwrap_or_default();
            if self.arriving.0 != m.index { self.arriving = (m.index, vec![]); }
            if m.mark == self.arriving.1.len() as u64 { self.arriving.1.extend(part); }
            if size > self.arriving.1.len() as u64 { return self.answer(m.from, Kind::Received, m.index, self.arriving.1.len() as u64); }
            (self.base, self.snapshot) = std::mem::take(&mut self.arriving);
            (self.commit, self.log, self.state_bytes) = (m.index, vec![(m.index_term, vec![])], self.snapshot.len());
            let text = String::from_utf8_lossy(&self.snapshot);
            self.state = text.split('\n').filter_map(|line| line.split_once(' ')).map(|(key, value)| (key.into(), value.into())).collect();
        }
        self.answer(m.from, Kind::Appended, m.index, 0);
    }

    fn on_progress(&mut self, m: Message) {
        let last = self.last();
        let peer = &mut self.peers[m.from];
        let before = (peer.next, peer.offset);
        match m.kind {
            Kind::Received => peer.offset = m.mark as usize,
            // A refusal names the follower's commit index, up to which it agrees with every leader.
            _ => {
                peer.matched = peer.matched.max(m.index.min(last));
                peer.next = peer.matched + 1;
            }
        }
        peer.is_waiting = peer.next <= last;
        // An answer without news starts nothing, or each heartbeat would add another stream of messages.
        if peer.is_waiting && before != (peer.next, peer.offset) { self.replicate(m.from); }
        self.commit_majority();
    }

    fn commit_majority(&mut self) {
        let mut matched: Vec<u64> = self.peers.iter().map(|peer| peer.matched).collect();
        matched.sort_unstable();
        let index = matched[(matched.len() - 1) / 2];
        if self.term_at(index) == Some(self.term) { self.commit_to(index); }
    }

    fn commit_to(&mut self, index: u64) {
        while self.commit < index {
            self.commit += 1;
            let (term, command) = self.log[(self.commit - self.base) as usize].clone();
            let reply = self.apply(&String::from_utf8_lossy(&command));
            self.applied.push((self.commit, term, reply));
        }
        if self.commit - self.base >= self.compact_after {
            self.log.drain(..(self.commit - self.base) as usize);
            self.base = self.commit;
            self.snapshot = self.state.iter().flat_map(|(key, value)| format!("{} {}\n", key, value).into_bytes()).collect();
        }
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

    fn answer(&mut self, to: usize, kind: Kind, index: u64, mark: u64) { self.send(to, kind, index, mark, vec![]) }

    fn send(&mut self, to: usize, kind: Kind, index: u64, mark: u64, items: Vec<(u64, Vec<u8>)>) {
        self.outbox.push((to, Message { kind, from: self.id, term: self.term, index, index_term: self.term_at(index).unwrap_or(0), mark, items }));
    }

    fn reset_timer(&mut self) {
        self.random = self.random.wrapping_mul(6364136223846793005).wrapping_add(2 * self.id as u64 + 1);
        self.ticks_left = ELECTION_TICKS + (self.random >> 33) % ELECTION_TICKS;
    }

    fn others(&self) -> impl Iterator<Item = usize> { (0..self.id).chain(self.id + 1..self.peers.len()) }

    fn last(&self) -> u64 { self.base + self.log.len() as u64 - 1 }

    fn term_at(&self, index: u64) -> Option<u64> { self.log.get(index.checked_sub(self.base)? as usize).map(|entry| entry.0) }
}
