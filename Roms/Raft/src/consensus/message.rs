//! What members send to each other, and to their own storage.
use super::members::{Change, Config};

#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub enum Kind {
    #[default]
    Prop, App, AppResp, Vote, VoteResp, PreVote, PreVoteResp, Snap, Heartbeat, HeartbeatResp, TransferLeader, TimeoutNow,
    StorageAppend, StorageAppendResp, StorageApply, StorageApplyResp,
}

#[derive(Clone, Default)]
pub struct Entry { pub term: u64, pub index: u64, pub data: Vec<u8>, pub change: Option<Change>, pub is_refused_change: bool }

#[derive(Clone, Default)]
pub struct Snapshot { pub term: u64, pub index: u64, pub config: Config, pub data: std::rc::Rc<Vec<u8>> }

#[derive(Clone, Default)]
pub struct Message {
    pub kind: Kind,
    pub from: u64,
    pub to: u64,
    /// Zero for a proposal, which is valid in every term.
    pub term: u64,
    /// The last entry of a candidate, the entry before appended ones, or how far a follower has come.
    pub index: u64,
    pub log_term: u64,
    pub commit: u64,
    /// A refusal, with the last index at which the logs may agree.
    pub refusal: Option<u64>,
    /// The leader has asked for this election.
    pub is_transfer: bool,
    pub entries: Vec<Entry>,
    pub snapshot: Option<Snapshot>,
}

impl Kind {
    pub fn to(self, to: u64) -> Message { Message { kind: self, to, ..Message::default() } }
}

impl Entry {
    /// Its size if it were encoded in protobuf. The test scenarios of etcd/raft give their size limits in that measure.
    pub fn bytes(&self) -> usize {
        let number = |value: u64| 1 + (70 - (value | 1).leading_zeros() as usize) / 7;
        let data = self.change.as_ref().map_or(self.data.len(), |change| match change.steps.len() {
            _ if change.is_version1 => 4,
            0 if change.is_automatic => 0,
            steps => 2 + 6 * steps,
        });
        2 * (self.change.is_some() || self.is_refused_change) as usize + number(self.term) + number(self.index) + if data > 0 { number(data as u64) + data } else { 0 }
    }
}
