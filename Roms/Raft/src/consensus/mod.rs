//! Raft (Ongaro's dissertation) with the semantics of the node's own core, so that both pass the same scenario files. It has no I/O: ticks and
//! messages go in, and a `Ready` comes out. This file has the roles and the elections.
#![allow(dead_code)] // The member uses only a part of what the scenarios need.
pub mod log;
pub mod members;
pub mod message;
pub mod ready;
mod replication;

use members::{Change, Config, Flow, Progress};
use message::{Entry, Kind::*, Message, Snapshot};
use std::collections::BTreeMap;

pub type Outcome = Result<(), &'static str>;

const DROPPED: Outcome = Err("raft proposal dropped");

#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub enum Role { #[default] Follower, PreCandidate, Candidate, Leader }

#[derive(Clone, Default)]
pub struct Options {
    pub election_ticks: u64,
    pub heartbeat_ticks: u64,
    pub message_bytes_max: usize,
    pub applying_bytes_max: usize,
    pub inflight_max: usize,
    pub pre_vote: bool,
    pub check_quorum: bool,
    pub step_down_on_removal: bool,
    pub trusts_changes: bool,
    /// If set, an entry is applied only after it is stored durably.
    pub is_async: bool,
}

/// Ids start at 1, so that 0 means none.
#[derive(Default)]
pub struct Raft {
    pub id: u64,
    pub options: Options,
    pub role: Role,
    pub term: u64,
    pub leader: u64,
    pub log: log::Log,
    pub config: Config,
    pub peers: BTreeMap<u64, Progress>,
    /// The latest snapshot of the application, for followers that need entries which the log has dropped.
    pub snapshot: Snapshot,
    pub timeout: u64,
    vote: u64,
    successor: u64,
    /// No further change of the members is proposed until this index is applied.
    changing: u64,
    election_elapsed: u64,
    heartbeat_elapsed: u64,
    random: u64,
    outbox: ready::Outbox,
}

impl Raft {
    pub fn new(id: u64, options: Options, start: Snapshot, seed: u64) -> Raft {
        let mut raft = Raft { id, options, random: seed, snapshot: start.clone(), ..Raft::default() };
        raft.log.restore(&start);
        (raft.log.applying, raft.log.applied, raft.outbox.hard.2) = (start.index, start.index, start.index);
        raft.configure(start.config);
        raft.become_follower(0, 0);
        raft
    }

    /// The term, the vote and the commit index.
    pub fn hard_state(&self) -> (u64, u64, u64) { (self.term, self.vote, self.log.commit) }

    /// Continues after a restart with what was stored after the snapshot. A later entry replaces an earlier one.
    pub fn resume(&mut self, hard: (u64, u64, u64), entries: Vec<Entry>) {
        entries.into_iter().for_each(|entry| self.log.put(entry));
        (self.log.storing, self.log.stable) = (self.log.last(), self.log.last());
        self.log.commit_to(hard.2);
        self.become_follower(hard.0, 0);
        self.vote = hard.1;
        self.outbox.hard = self.hard_state();
    }

    pub fn tick(&mut self) {
        self.election_elapsed += 1;
        if self.role != Role::Leader {
            if self.can_lead() && self.election_elapsed >= self.timeout {
                self.election_elapsed = 0;
                self.campaign(false);
            }
            return;
        }
        self.heartbeat_elapsed += 1;
        if self.election_elapsed >= self.options.election_ticks {
            (self.election_elapsed, self.successor) = (0, 0);
            if self.options.check_quorum {
                if self.config.agreed(&|id| self.peers[&id].is_active as u64) == 0 { return self.become_follower(self.term, 0); }
                self.others().into_iter().for_each(|id| self.peer(id).is_active = false);
            }
        }
        if self.heartbeat_elapsed >= self.options.heartbeat_ticks { self.send_heartbeats(); }
    }

    pub fn campaign(&mut self, is_transfer: bool) {
        let is_changing = self.log.slice(self.log.applied, self.log.commit, usize::MAX).iter().any(|entry| entry.change.is_some());
        if self.role != Role::Leader && self.can_lead() && !is_changing {
            self.become_candidate(self.options.pre_vote && !is_transfer, is_transfer);
        }
    }

    pub fn propose(&mut self, data: Vec<u8>, change: Option<Change>) -> Outcome {
        self.step(Message { entries: vec![Entry { data, change, ..Entry::default() }], ..Prop.to(0) })
    }

    /// Handles a message from another member.
    pub fn receive(&mut self, m: Message) -> Outcome {
        let is_answer = matches!(m.kind, AppResp | VoteResp | PreVoteResp | HeartbeatResp);
        if is_answer && !self.peers.contains_key(&m.from) { return Err("raft: cannot step as peer not found"); }
        self.step(m)
    }

    pub fn step(&mut self, m: Message) -> Outcome {
        if !self.accept_term(&m) { return Ok(()); }
        match (m.kind, self.role) {
            (StorageAppendResp | StorageApplyResp, _) => self.on_storage(&m),
            (Vote | PreVote, _) => self.on_vote(m),
            (Prop, Role::Leader) => return self.on_proposal(m),
            (_, Role::Leader) => self.on_follower(m),
            (Prop | TransferLeader, Role::Follower) if self.leader != 0 => self.send(Message { to: self.leader, ..m }),
            (Prop, _) => return DROPPED,
            (App | Heartbeat | Snap, _) => self.on_leader(m),
            (VoteResp, Role::Candidate) | (PreVoteResp, Role::PreCandidate) => self.count_vote(m),
            (TimeoutNow, Role::Follower) => self.campaign(true),
            _ => {}
        }
        Ok(())
    }

    /// The application calls this for each change that it applies.
    pub fn apply_change(&mut self, change: &Change) -> Outcome {
        let (config, removed) = self.config.after(change)?;
        self.peers.retain(|id, _| !removed.contains(id));
        self.configure(config);
        if self.role != Role::Leader { return Ok(()); }
        if self.config.votes(self.id) {
            let has_news = self.commit_majority();
            self.others().into_iter().for_each(|id| drop(self.replicate(id, has_news)));
            if !self.config.votes(self.successor) { self.successor = 0; }
        } else if self.options.step_down_on_removal {
            self.become_follower(self.term, 0);
        }
        Ok(())
    }

    fn configure(&mut self, config: Config) {
        let new = Progress { next: self.log.last().max(1), is_active: true, ..Progress::default() };
        let old = std::mem::take(&mut self.peers);
        for id in config.all() { self.peers.insert(id, old.get(&id).unwrap_or(&new).clone()); }
        self.config = config;
    }

    /// Becomes a follower if the message has a higher term. Returns false for a message that is ignored or stale.
    fn accept_term(&mut self, m: &Message) -> bool {
        let has_lease = self.options.check_quorum && self.leader != 0 && self.election_elapsed < self.options.election_ticks;
        if m.term == 0 || m.term == self.term { return true; }
        if m.term > self.term {
            match m.kind {
                Vote | PreVote if has_lease && !m.is_transfer => return false,
                PreVote | PreVoteResp if m.refusal.is_none() => {}
                _ => self.become_follower(m.term, 0),
            }
            return true;
        }
        match m.kind {
            // The sender's term is stale. These replies only tell it the current term, which makes it step down.
            App | Heartbeat if self.options.check_quorum || self.options.pre_vote => self.send(AppResp.to(m.from)),
            PreVote => self.send(Message { refusal: Some(0), ..PreVoteResp.to(m.from) }),
            StorageAppendResp => self.on_storage(&Message { index: 0, ..m.clone() }),
            _ => {}
        }
        false
    }

    fn on_vote(&mut self, m: Message) {
        let answer = (if m.kind == Vote { VoteResp } else { PreVoteResp }).to(m.from);
        let is_free = self.vote == m.from || (self.vote, self.leader) == (0, 0) || m.term > self.term;
        if !is_free || (m.log_term, m.index) < (self.log.last_term(), self.log.last()) { return self.send(Message { refusal: Some(0), ..answer }); }
        self.send(Message { term: m.term, ..answer });
        if m.kind == Vote { (self.vote, self.election_elapsed) = (m.from, 0); }
    }

    fn count_vote(&mut self, m: Message) {
        if let Some(voter) = self.peers.get_mut(&m.from) { voter.vote.get_or_insert(m.refusal.is_none()); }
        match self.config.outcome(&|id| self.peers[&id].vote) {
            Some(true) if self.role == Role::PreCandidate => self.become_candidate(false, false),
            Some(true) => self.become_leader(),
            Some(false) => self.become_follower(self.term, 0),
            None => {}
        }
    }

    fn become_follower(&mut self, term: u64, leader: u64) {
        if term != self.term { (self.term, self.vote) = (term, 0); }
        (self.role, self.leader, self.successor, self.changing) = (Role::Follower, leader, 0, 0);
        (self.election_elapsed, self.heartbeat_elapsed) = (0, 0);
        self.random = self.random.wrapping_mul(6364136223846793005).wrapping_add(2 * self.id + 1);
        self.timeout = self.options.election_ticks + (self.random >> 33) % self.options.election_ticks;
        for (id, peer) in &mut self.peers {
            *peer = Progress { matched: if *id == self.id { self.log.last() } else { 0 }, next: self.log.last() + 1, ..Progress::default() };
        }
    }

    fn become_candidate(&mut self, is_trial: bool, is_transfer: bool) {
        let (term, index, log_term) = (self.term + 1, self.log.last(), self.log.last_term());
        let (ask, answer) = if is_trial { (PreVote, PreVoteResp) } else { (Vote, VoteResp) };
        if is_trial {
            (self.role, self.leader) = (Role::PreCandidate, 0);
            self.peers.values_mut().for_each(|peer| peer.vote = None);
        } else {
            self.become_follower(term, 0);
            (self.role, self.vote) = (Role::Candidate, self.id);
        }
        for id in self.config.all() {
            let m = if id == self.id { answer.to(id) } else { Message { index, log_term, is_transfer, ..ask.to(id) } };
            if self.config.votes(id) { self.send(Message { term, ..m }); }
        }
    }

    fn become_leader(&mut self) {
        self.become_follower(self.term, self.id);
        (self.role, self.changing) = (Role::Leader, self.log.last());
        if let Some(own) = self.peers.get_mut(&self.id) { (own.flow, own.is_active) = (Flow::Replicate, true); }
        self.append(vec![Entry::default()]);
    }

    fn can_lead(&self) -> bool { self.config.votes(self.id) && self.log.received.is_none() }

    fn others(&self) -> Vec<u64> { self.peers.keys().copied().filter(|id| *id != self.id).collect() }

    pub fn peer(&mut self, id: u64) -> &mut Progress { self.peers.get_mut(&id).expect("a member") }
}
