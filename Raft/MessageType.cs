namespace Wetware.Raft;

/// <summary>
/// The kinds of <see cref="Message"/>. Names and numbers are those of etcd/raft 3.6, so that transcripts of both can be compared. "Local"
/// messages never cross the network.
/// </summary>
public enum MessageType : byte
{
    /// <summary>Local: campaign. Unused here, where <c>RawNode.Campaign</c> is a direct call.</summary>
    MsgHup = 0,

    /// <summary>Local: send heartbeats. Unused here, where a tick sends them directly.</summary>
    MsgBeat = 1,

    /// <summary>
    /// Proposes the entries of a batch. A follower forwards it to the leader if <c>RaftConfig.ForwardProposals</c> is set.
    /// </summary>
    MsgProp = 2,

    /// <summary>Leader to follower: entries that follow (LogTerm, Index), and the commit index.</summary>
    MsgApp = 3,

    /// <summary>Follower to leader: entries are stored up to Index, or the append was rejected with a hint.</summary>
    MsgAppResp = 4,

    /// <summary>Candidate to voter: asks for a vote.</summary>
    MsgVote = 5,

    /// <summary>Voter to candidate: grants or refuses the vote.</summary>
    MsgVoteResp = 6,

    /// <summary>Leader to follower: install this snapshot.</summary>
    MsgSnap = 7,

    /// <summary>Leader to follower: a heartbeat, with a round number that confirms reads.</summary>
    MsgHeartbeat = 8,

    /// <summary>Follower to leader: echoes the heartbeat's round number.</summary>
    MsgHeartbeatResp = 9,

    /// <summary>Local: a message to From was lost.</summary>
    MsgUnreachable = 10,

    /// <summary>Local: the result of sending a snapshot to From.</summary>
    MsgSnapStatus = 11,

    /// <summary>Local: the leader checks whether a quorum has been active. Unused here, where a tick runs the check directly.</summary>
    MsgCheckQuorum = 12,

    /// <summary>Asks the leader to transfer its leadership to the member in From.</summary>
    MsgTransferLeader = 13,

    /// <summary>Leader to follower: campaign at once.</summary>
    MsgTimeoutNow = 14,

    /// <summary>Asks for a read index; forwarded by followers to the leader.</summary>
    MsgReadIndex = 15,

    /// <summary>Leader to follower: the answer to a forwarded MsgReadIndex.</summary>
    MsgReadIndexResp = 16,

    /// <summary>Pre-candidate to voter: asks whether it would get the vote.</summary>
    MsgPreVote = 17,

    /// <summary>Voter to pre-candidate: says whether it would grant the vote.</summary>
    MsgPreVoteResp = 18,

    /// <summary>Local: persist entries. Unused here, where a <see cref="Ready"/> carries that work.</summary>
    MsgStorageAppend = 19,

    /// <summary>Local: the log is durable up to the entry (LogTerm, Index). Term is the node's term when it handed out the write.</summary>
    MsgStorageAppendResp = 20,

    /// <summary>Local: apply entries. Unused here, where a <see cref="Ready"/> carries that work.</summary>
    MsgStorageApply = 21,

    /// <summary>Local: the entries are applied.</summary>
    MsgStorageApplyResp = 22,

    /// <summary>Local: stop following the current leader.</summary>
    MsgForgetLeader = 23,
}
