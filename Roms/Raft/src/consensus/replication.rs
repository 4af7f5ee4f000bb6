//! How entries and snapshots get from the leader to its followers.
use super::*;

impl Raft {
    pub(super) fn on_proposal(&mut self, mut m: Message) -> Outcome {
        if !self.peers.contains_key(&self.id) || self.successor != 0 { return DROPPED; }
        for (index, entry) in (self.log.last() + 1..).zip(&mut m.entries) {
            if let Some(change) = &entry.change {
                let fits = self.changing <= self.log.applied && change.steps.is_empty() != self.config.outgoing.is_empty();
                if fits || self.options.trusts_changes { self.changing = index } else { (entry.change, entry.is_refused_change) = (None, true) }
            }
        }
        Ok(self.append(m.entries))
    }

    pub(super) fn append(&mut self, entries: Vec<Entry>) {
        for entry in entries { self.log.put(Entry { term: self.term, index: self.log.last() + 1, ..entry }); }
        // The leader counts its own copy towards the majority only once that copy is stored durably.
        self.send(Message { index: self.log.last(), ..AppResp.to(self.id) });
        self.broadcast();
    }

    pub(super) fn send_heartbeats(&mut self) {
        self.heartbeat_elapsed = 0;
        for id in self.others() {
            let commit = self.peers[&id].matched.min(self.log.commit);
            self.peer(id).sent_commit = commit;
            self.send(Message { commit, ..Heartbeat.to(id) });
        }
    }

    fn broadcast(&mut self) { self.others().into_iter().for_each(|id| drop(self.replicate(id, true))) }

    /// Returns whether it has sent a message.
    pub(super) fn replicate(&mut self, id: u64, even_if_empty: bool) -> bool {
        let (peer, log) = (self.peers.get_mut(&id).expect("a member"), &self.log);
        let index = peer.next - 1;
        let m = match log.term(index) {
            _ if peer.is_paused() => return false,
            None if !peer.is_active => return false,
            None => {
                let snapshot = log.received.as_ref().map_or(&self.snapshot, |received| &received.0).clone();
                peer.restart(Flow::Snapshot, snapshot.index);
                Message { snapshot: Some(snapshot), ..Snap.to(id) }
            }
            Some(log_term) => {
                let last = if peer.inflight.len() < self.options.inflight_max { log.last() } else { index };
                let entries = log.slice(index, last, self.options.message_bytes_max);
                if entries.is_empty() && !even_if_empty { return false; }
                if peer.flow == Flow::Replicate {
                    peer.next += entries.len() as u64;
                    peer.inflight.extend(entries.last().map(|entry| entry.index));
                }
                peer.is_waiting = if peer.flow == Flow::Probe { !entries.is_empty() } else { peer.inflight.len() >= self.options.inflight_max };
                peer.sent_commit = log.commit;
                Message { index, log_term, commit: log.commit, entries, ..App.to(id) }
            }
        };
        self.send(m);
        true
    }

    pub(super) fn commit_majority(&mut self) -> bool {
        let index = self.config.agreed(&|id| self.peers[&id].matched);
        (index > self.log.commit && self.log.term(index) == Some(self.term)).then(|| self.log.commit_to(index)).is_some()
    }

    pub(super) fn on_follower(&mut self, m: Message) {
        let peer = match self.peers.get_mut(&m.from) { Some(peer) => peer, None => return };
        let is_behind = peer.matched < self.log.last();
        peer.is_active |= matches!(m.kind, AppResp | HeartbeatResp);
        match (m.kind, m.refusal) {
            (AppResp, None) => self.on_appended(m.from, m.index),
            (AppResp, Some(hint)) => {
                if peer.retreat(m.index, if m.log_term > 0 { self.log.agreeable(hint, m.log_term) } else { hint }) { self.replicate(m.from, true); }
            }
            (HeartbeatResp, _) => {
                peer.is_waiting = false;
                if is_behind || peer.flow == Flow::Probe { self.replicate(m.from, true); }
            }
            (TransferLeader, _) if !self.config.votes(m.from) || self.successor == m.from => {}
            (TransferLeader, _) if m.from == self.id => self.successor = 0,
            (TransferLeader, _) => {
                (self.successor, self.election_elapsed) = (m.from, 0);
                if is_behind { self.replicate(m.from, true); } else { self.send(TimeoutNow.to(m.from)); }
            }
            _ => {}
        }
    }

    fn on_appended(&mut self, id: u64, index: u64) {
        let (base, commit) = (self.log.base.0, self.log.commit);
        let peer = self.peer(id);
        if index <= peer.matched && (index, Flow::Probe) != (peer.matched, peer.flow) { return; }
        (peer.matched, peer.next, peer.is_waiting) = (index, peer.next.max(index + 1), false);
        peer.inflight.retain(|last| *last > index);
        if peer.flow == Flow::Probe || (peer.flow == Flow::Snapshot && index >= base) { peer.restart(Flow::Replicate, index); }
        let lacks_commit = peer.sent_commit < commit.min(peer.next - 1);
        if self.commit_majority() { self.broadcast(); } else if lacks_commit && id != self.id { self.replicate(id, true); }
        while id != self.id && self.replicate(id, false) {}
        if id == self.successor && index == self.log.last() { self.send(TimeoutNow.to(id)); }
    }

    pub(super) fn on_leader(&mut self, m: Message) {
        if self.role != Role::Follower { self.become_follower(m.term, m.from); }
        (self.leader, self.election_elapsed) = (m.from, 0);
        if m.kind == Heartbeat {
            self.log.commit_to(m.commit);
            return self.send(HeartbeatResp.to(m.from));
        }
        if let Some(snapshot) = m.snapshot { self.restore(snapshot); }
        let answer = AppResp.to(m.from);
        if m.kind == Snap || m.index < self.log.commit { return self.send(Message { index: self.log.commit, ..answer }); }
        if self.log.term(m.index) != Some(m.log_term) {
            let hint = self.log.agreeable(m.index.min(self.log.last()), m.log_term);
            return self.send(Message { index: m.index, log_term: self.log.term(hint).unwrap_or(0), refusal: Some(hint), ..answer });
        }
        let index = m.index + m.entries.len() as u64;
        for entry in m.entries {
            if self.log.term(entry.index) != Some(entry.term) { self.log.put(entry); }
        }
        self.log.commit_to(m.commit.min(index));
        self.send(Message { index, ..answer });
    }

    fn restore(&mut self, snapshot: Snapshot) {
        if snapshot.index <= self.log.commit || !snapshot.config.all().contains(&self.id) { return; }
        if self.log.term(snapshot.index) == Some(snapshot.term) { return self.log.commit_to(snapshot.index); }
        self.log.restore(&snapshot);
        self.peers.clear();
        self.configure(snapshot.config.clone());
        self.log.received = Some((snapshot, false));
    }
}
