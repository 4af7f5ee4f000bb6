//! What the core asks of its application: store, apply, and send.
use super::*;

/// The sender ids of the messages by which the local storage reports that entries are stored or applied.
pub const APPEND_THREAD: u64 = u64::MAX;
pub const APPLY_THREAD: u64 = u64::MAX - 1;

#[derive(Default)]
pub struct Ready {
    /// The leader and the role, if they have changed.
    pub soft: Option<(u64, Role)>,
    /// The term, the vote and the commit index, if they have changed.
    pub hard: Option<(u64, u64, u64)>,
    pub must_sync: bool,
    pub entries: Vec<Entry>,
    pub snapshot: Option<Snapshot>,
    pub committed: Vec<Entry>,
    pub messages: Vec<Message>,
    /// Messages to deliver once the entries and the state above are stored. Some are addressed to this member itself.
    pub after_append: Vec<Message>,
    pub after_apply: Option<Message>,
}

#[derive(Default)]
pub(super) struct Outbox { ready: Ready, soft: (u64, Role), pub hard: (u64, u64, u64), applying_bytes: usize, is_apply_paused: bool }

impl Ready {
    pub fn needs_append(&self) -> bool { self.hard.is_some() || self.snapshot.is_some() || self.entries.len() + self.after_append.len() > 0 }
}

impl Raft {
    /// Returns the work that has accumulated since the last call; `None` if there is none.
    pub fn ready(&mut self) -> Option<Ready> {
        let (log, out) = (&mut self.log, &mut self.outbox);
        let (mut ready, soft, hard) = (std::mem::take(&mut out.ready), (self.leader, self.role), (self.term, self.vote, log.commit));
        ready.entries = log.slice(log.storing, log.last(), usize::MAX);
        ready.must_sync = !ready.entries.is_empty() || (hard.0, hard.1) != (out.hard.0, out.hard.1);
        (ready.soft, ready.hard) = ((soft != out.soft).then_some(soft), (hard != out.hard).then_some(hard));
        (out.soft, out.hard, log.storing) = (soft, hard, log.last());
        if let Some((snapshot, is_storing)) = &mut log.received {
            ready.snapshot = (!std::mem::replace(is_storing, true)).then(|| snapshot.clone());
        } else if !out.is_apply_paused {
            let last = if self.options.is_async { log.commit.min(log.stable) } else { log.commit };
            ready.committed = log.slice(log.applying, last, self.options.applying_bytes_max - out.applying_bytes);
            if let Some(entry) = ready.committed.last() {
                log.applying = entry.index;
                out.applying_bytes += ready.committed.iter().map(Entry::bytes).sum::<usize>();
                out.is_apply_paused = out.applying_bytes >= self.options.applying_bytes_max || entry.index < last;
                ready.after_apply = Some(Message { from: APPLY_THREAD, entries: ready.committed.clone(), ..StorageApplyResp.to(self.id) });
            }
        }
        let (index, log_term) = if log.stable < log.last() { (log.last(), log.last_term()) } else { (0, 0) };
        if ready.needs_append() && (index > 0 || ready.snapshot.is_some()) {
            let (from, snapshot) = (APPEND_THREAD, ready.snapshot.clone());
            ready.after_append.push(Message { from, term: self.term, index, log_term, snapshot, ..StorageAppendResp.to(self.id) });
        }
        (ready.needs_append() || ready.soft.is_some() || ready.committed.len() + ready.messages.len() > 0).then_some(ready)
    }

    pub(super) fn send(&mut self, mut m: Message) {
        if m.from == 0 { m.from = self.id; }
        if m.term == 0 && m.kind != Prop { m.term = self.term; }
        let ready = &mut self.outbox.ready;
        if matches!(m.kind, AppResp | VoteResp | PreVoteResp) { ready.after_append.push(m) } else { ready.messages.push(m) }
    }

    pub(super) fn on_storage(&mut self, m: &Message) {
        let (log, out) = (&mut self.log, &mut self.outbox);
        if m.index > log.stable && log.term(m.index) == Some(m.log_term) { (log.stable, log.storing) = (m.index, log.storing.max(m.index)); }
        let restored = m.snapshot.as_ref().map(|snapshot| snapshot.index);
        if log.received.as_ref().map(|received| received.0.index) == restored { log.received = None; }
        if let Some(index) = restored.or(m.entries.last().map(|entry| entry.index)) {
            (log.applied, log.applying) = (log.applied.max(index), log.applying.max(index));
            out.applying_bytes = out.applying_bytes.saturating_sub(m.entries.iter().map(Entry::bytes).sum());
            out.is_apply_paused = out.applying_bytes >= self.options.applying_bytes_max;
            if self.role == Role::Leader && self.config.auto_leave && log.applied >= self.changing {
                // Leave the joint configuration. During a leadership transfer, the proposal is dropped, and retried after the next entry.
                let _ = self.propose(vec![], Some(Change { is_automatic: true, ..Change::default() }));
            }
        }
    }
}
