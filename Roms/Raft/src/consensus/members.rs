//! Configurations with joint consensus (dissertation, section 4.3), and what a leader knows about each member.

/// A change of members. A step is `v` (voter), `l` (learner) or `r` (remove). With no steps and no `joint`, it ends joint consensus.
#[derive(Clone, Default)]
pub struct Change {
    pub steps: Vec<(char, u64)>,
    /// If set, the change enters a joint configuration. True means that the leader then leaves that configuration automatically.
    pub joint: Option<bool>,
    pub is_version1: bool,
    pub is_automatic: bool,
}

/// Invariant: each list is sorted, and no learner votes.
#[derive(Clone, Default)]
pub struct Config { pub voters: Vec<u64>, pub outgoing: Vec<u64>, pub learners: Vec<u64>, pub next_learners: Vec<u64>, pub auto_leave: bool }

fn set(list: &mut Vec<u64>, id: u64, is_in: bool) {
    list.retain(|other| *other != id);
    if is_in { list.insert(list.partition_point(|other| *other < id), id); }
}

impl Config {
    pub fn votes(&self, id: u64) -> bool { self.voters.contains(&id) || self.outgoing.contains(&id) }

    pub fn all(&self) -> Vec<u64> {
        let mut all = self.voters.clone();
        self.outgoing.iter().chain(&self.learners).for_each(|id| set(&mut all, *id, true));
        all
    }

    /// The highest value that a majority of the voters, and a majority of the outgoing voters, have reached.
    pub fn agreed(&self, value: &dyn Fn(u64) -> u64) -> u64 {
        let of = |half: &[u64]| {
            let is_reached = |bar: &u64| 2 * half.iter().filter(|id| value(**id) >= *bar).count() > half.len();
            half.iter().map(|id| value(*id)).filter(is_reached).max().unwrap_or(u64::MAX)
        };
        of(&self.voters).min(of(&self.outgoing))
    }

    /// Whether an election is won or lost; `None` while it is undecided.
    pub fn outcome(&self, vote: &dyn Fn(u64) -> Option<bool>) -> Option<bool> {
        Some(self.agreed(&|id| vote(id).map_or(1, |yes| 2 * yes as u64))).filter(|level| *level != 1).map(|level| level > 1)
    }

    /// The configuration after a change, and the removed members, whose replication progress the leader must forget.
    pub fn after(&self, change: &Change) -> Result<(Config, Vec<u64>), &'static str> {
        let (mut next, mut removed) = (self.clone(), vec![]);
        match (change.joint, self.outgoing.is_empty()) {
            (None, true) if change.steps.is_empty() => return Err("can't leave a non-joint config"),
            (None, false) if change.steps.is_empty() => {
                self.next_learners.iter().for_each(|id| set(&mut next.learners, *id, true));
                return Ok((Config { voters: next.voters, learners: next.learners, ..Config::default() }, removed));
            }
            (None, false) => return Err("can't apply simple config change in joint config"),
            (Some(_), false) => return Err("config is already joint"),
            (Some(_), true) if self.voters.is_empty() => return Err("can't make a zero-voter config joint"),
            (Some(auto_leave), true) => (next.outgoing, next.auto_leave) = (self.voters.clone(), auto_leave),
            (None, true) => {}
        }
        for &(step, id) in change.steps.iter().filter(|(step, id)| "vlr".contains(*step) && *id != 0) {
            let is_outgoing = next.outgoing.contains(&id);
            set(&mut next.voters, id, step == 'v');
            set(&mut next.learners, id, step == 'l' && !is_outgoing);
            set(&mut next.next_learners, id, step == 'l' && is_outgoing);
            if step == 'r' && !is_outgoing { removed.push(id); }
        }
        if next.voters.is_empty() { return Err("removed all voters"); }
        let changed = self.voters.iter().chain(&next.voters).filter(|id| self.votes(**id) != next.votes(**id)).count();
        if change.joint.is_none() && changed > 1 { return Err("more than one voter changed without entering joint config"); }
        Ok((next, removed))
    }
}

#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub enum Flow { #[default] Probe, Replicate, Snapshot }

/// Invariant: matched < next.
#[derive(Clone, Default)]
pub struct Progress {
    pub flow: Flow,
    pub matched: u64,
    pub next: u64,
    pub sent_commit: u64,
    pub snapshot: u64,
    pub is_waiting: bool,
    pub is_active: bool,
    pub vote: Option<bool>,
    /// The last index of each append message that the follower has not acknowledged yet.
    pub inflight: Vec<u64>,
}

impl Progress {
    pub fn is_paused(&self) -> bool { self.is_waiting || self.flow == Flow::Snapshot }

    pub fn become_probe(&mut self) { self.restart(Flow::Probe, self.matched.max(self.snapshot)) }

    pub fn restart(&mut self, flow: Flow, after: u64) {
        (self.flow, self.next, self.is_waiting, self.snapshot) = (flow, after + 1, false, 0);
        self.inflight.clear();
        match flow {
            Flow::Probe => self.sent_commit = self.sent_commit.min(after),
            Flow::Snapshot => (self.snapshot, self.sent_commit) = (after, after),
            Flow::Replicate => {}
        }
    }

    /// Lowers `next` after the follower has refused an append. Returns false if the refusal is stale.
    pub fn retreat(&mut self, refused: u64, hint: u64) -> bool {
        match self.flow {
            Flow::Replicate if refused <= self.matched => return false,
            Flow::Replicate => self.become_probe(),
            _ if refused != self.next - 1 => return false,
            _ => (self.next, self.is_waiting) = (refused.min(hint + 1).max(self.matched + 1), false),
        }
        self.sent_commit = self.sent_commit.min(self.next - 1);
        true
    }
}
