using Microsoft.Extensions.Logging;

namespace Wetware.Host.Consensus;

/// <summary>The log messages of the consensus. Event ids are unique across all parts of a node.</summary>
internal static partial class Log
{
    [LoggerMessage(2120, LogLevel.Warning, "corrected a flipped bit in {Count} entries of the log by their checksums. Check the disk")]
    public static partial void BitsCorrected(ILogger logger, int count);

    [LoggerMessage(247, LogLevel.Error, "{Refusal}")]
    public static partial void MemoryShort(ILogger logger, string refusal);

    [LoggerMessage(
        248,
        LogLevel.Warning,
        "this node votes despite --votes=false (option Votes), which applies only when a node joins; "
            + "'ww member replace' and 'ww group move' move its votes to others"
    )]
    public static partial void StillVotes(ILogger logger);

    [LoggerMessage(10, LogLevel.Information, "group {Group}: leader {Leader} in term {Term}")]
    public static partial void LeaderChanged(ILogger logger, ulong group, string leader, ulong term);

    [LoggerMessage(11, LogLevel.Information, "group {Group}: installed a snapshot at {Index} of {Bytes} bytes")]
    public static partial void SnapshotInstalled(ILogger logger, ulong group, ulong index, long bytes);

    [LoggerMessage(13, LogLevel.Warning, "a snapshot could not be stored: {Reason}")]
    public static partial void SnapshotFailed(ILogger logger, string reason);

    [LoggerMessage(
        14,
        LogLevel.Warning,
        "the snapshot for member {Member} was not sent: {Reason} ({Failures} failures since the last such line); next try in {Seconds} s"
    )]
    public static partial void SnapshotNotSent(ILogger logger, string member, string reason, int failures, double seconds);

    [LoggerMessage(15, LogLevel.Debug, "sending a snapshot of {Bytes} bytes at {Index} to member {Member}")]
    public static partial void SnapshotSending(ILogger logger, long bytes, ulong index, string member);

    [LoggerMessage(16, LogLevel.Information, "sent a snapshot of {Bytes} bytes at {Index} to member {Member}, which lacked {SentBytes}")]
    public static partial void SnapshotSent(ILogger logger, long bytes, ulong index, string member, long sentBytes);

    [LoggerMessage(70, LogLevel.Warning, "unneeded parts of the log could not be removed: {Reason}")]
    public static partial void NotReclaimed(ILogger logger, string reason);

    [LoggerMessage(71, LogLevel.Information, "reading the log: {Done} of {Total} MiB")]
    public static partial void ReadingLog(ILogger logger, long done, long total);

    [LoggerMessage(72, LogLevel.Information, "reading the stored state: {Done} of {Total} MiB")]
    public static partial void ReadingState(ILogger logger, long done, long total);

    [LoggerMessage(73, LogLevel.Information, "group {Group}: ready: leader {Leader}, applied {Applied}")]
    public static partial void Ready(ILogger logger, ulong group, string leader, ulong applied);

    [LoggerMessage(
        74,
        LogLevel.Error,
        "the disk is full: this node refuses commands and transfers its leadership until there is room again; 'ww status' says how much it needs"
    )]
    public static partial void NoSpace(ILogger logger);

    [LoggerMessage(
        3140,
        LogLevel.Error,
        "the disk is too small: a new node needs {Needed} MiB of free space before its data, and it has {Free} MiB; it will soon refuse writes"
    )]
    public static partial void VolumeTooSmall(ILogger logger, long needed, long free);

    [LoggerMessage(75, LogLevel.Information, "the disk has room again: this node accepts commands")]
    public static partial void SpaceAgain(ILogger logger);

    [LoggerMessage(
        78,
        LogLevel.Error,
        "the disk does not finish a write: until it does, this node stores no commands and does not lead; see the system's log for errors "
            + "of the disk"
    )]
    public static partial void DiskStalled(ILogger logger);

    [LoggerMessage(227, LogLevel.Error, "group {Group}: this leader refuses commands, because no majority can store them: {Reason}")]
    public static partial void QuorumHindered(ILogger logger, ulong group, string reason);

    [LoggerMessage(228, LogLevel.Information, "group {Group}: a majority can store commands again: this leader accepts them")]
    public static partial void QuorumStoresAgain(ILogger logger, ulong group);

    [LoggerMessage(79, LogLevel.Information, "the disk has finished the late write: this node stores commands again")]
    public static partial void DiskAnswers(ILogger logger);

    [LoggerMessage(
        6644,
        LogLevel.Error,
        "the Raft loop is blocked, most likely because the disk does not finish a write: this node stores no commands and does not lead; "
            + "see the system's log for errors of the disk, and check whether the host is overloaded"
    )]
    public static partial void LoopBlocked(ILogger logger);

    [LoggerMessage(6645, LogLevel.Information, "the Raft loop is no longer blocked")]
    public static partial void LoopContinues(ILogger logger);

    [LoggerMessage(8650, LogLevel.Error, "the Raft loop is blocked, although the disk answers: check whether the host is overloaded")]
    public static partial void LoopBusy(ILogger logger);

    [LoggerMessage(
        77,
        LogLevel.Warning,
        "the system's clock jumped {Jump} {Direction}, or the machine slept; leases and delays are not affected"
    )]
    public static partial void ClockJumped(ILogger logger, TimeSpan jump, string direction);

    [LoggerMessage(
        85,
        LogLevel.Warning,
        "the clock of this machine is {Difference} {Direction} the time of the cluster; check it, because the cluster takes its time from "
            + "the machines when all nodes restart"
    )]
    public static partial void ClockDiffers(ILogger logger, TimeSpan difference, string direction);

    [LoggerMessage(27, LogLevel.Information, "{Address} names no peer; to accept only the node that answered, append /p2p/{Peer}")]
    public static partial void Unpinned(ILogger logger, string address, string peer);

    [LoggerMessage(40, LogLevel.Information, "not a member of the cluster yet: {Reason}")]
    public static partial void JoinFailed(ILogger logger, string reason);

    [LoggerMessage(49, LogLevel.Information, "no node to join has answered yet: {Reason}; trying for another {Seconds} s")]
    public static partial void JoinUnanswered(ILogger logger, string reason, int seconds);

    [LoggerMessage(
        225,
        LogLevel.Warning,
        "no other member can connect to this node at {Addresses} ({Reason}); it works only over connections that it opens. Restart it with "
            + "another '--advertise' (option Advertise)"
    )]
    public static partial void Unreached(ILogger logger, string addresses, string reason);

    [LoggerMessage(226, LogLevel.Information, "other members can connect to this node again")]
    public static partial void ReachedAgain(ILogger logger);

    [LoggerMessage(200, LogLevel.Information, "group {Group}: member {Members} becomes a voter")]
    public static partial void MembersGrow(ILogger logger, ulong group, string members);

    [LoggerMessage(201, LogLevel.Warning, "group {Group}: member {Member} has been silent for too long; member {Learner} replaces it")]
    public static partial void VoterReplaced(ILogger logger, ulong group, string member, string learner);

    [LoggerMessage(
        202,
        LogLevel.Warning,
        "group {Group}: member {Member} is the machine that was member {Former}, with another data folder, and replaces it"
    )]
    public static partial void MemberReturns(ILogger logger, ulong group, string member, string former);

    [LoggerMessage(
        203,
        LogLevel.Information,
        "group {Group}: learner {Member} has been silent for too long; it is admitted again when it returns"
    )]
    public static partial void LearnerForgotten(ILogger logger, ulong group, string member);

    [LoggerMessage(
        206,
        LogLevel.Error,
        "group {Group}: this node had acknowledged entries up to {Acknowledged}, but has only those up to {Last}: its data folder is "
            + "damaged or an older copy. Until its peers have sent them again, it does not vote or count"
    )]
    public static partial void FolderIsOld(ILogger logger, ulong group, ulong acknowledged, ulong last);

    [LoggerMessage(
        12301,
        LogLevel.Information,
        "the data folder is a copy, has moved to another disk, or has a stale stamp: the node votes only once a leader or all voters have answered"
    )]
    public static partial void FolderIsCopy(ILogger logger);

    [LoggerMessage(
        12302,
        LogLevel.Warning,
        "the stamp of the log could not be renewed, so a start would take the data folder for a copy, and wait for a leader or all voters: {Reason}"
    )]
    public static partial void StampNotSaved(ILogger logger, string reason);

    [LoggerMessage(
        207,
        LogLevel.Error,
        "group {Group}: member {Member} had acknowledged entries up to {Acknowledged}, but no longer has them: its data "
            + "folder is damaged or an older copy. It counts again when it has them"
    )]
    public static partial void MemberIsOld(ILogger logger, ulong group, string member, ulong acknowledged);

    [LoggerMessage(
        212,
        LogLevel.Error,
        "member {Member} runs twice, because a process uses a copy of its data folder; the one that started later was told to stop"
    )]
    public static partial void MemberRunsTwice(ILogger logger, string member);

    [LoggerMessage(
        213,
        LogLevel.Warning,
        "the data folder is an older copy, from when this node was the only voter; it does not lead, and waits until the leader of the "
            + "cluster has brought it up to date"
    )]
    public static partial void FolderIsFromAlone(ILogger logger);

    [LoggerMessage(
        215,
        LogLevel.Information,
        "the data folder says that this node is the only voter, but it was not in use until now and may be an older copy: for {Seconds} s, "
            + "the node listens for a leader before it leads"
    )]
    public static partial void ListensForLeader(ILogger logger, double seconds);

    // The name of this method is the released name of the event.
    [LoggerMessage(204, LogLevel.Warning, "not a member of the cluster: {Reason}")]
    public static partial void NotAdmitted(ILogger logger, string reason);

    [LoggerMessage(1691, LogLevel.Information, "group {Group}: member {Member} stops, and hands its vote to member {Spare}")]
    public static partial void VoteHandedOver(ILogger logger, ulong group, string member, string spare);

    [LoggerMessage(1692, LogLevel.Information, "group {Group}: a voter leaves and there is no spare, so member {Member} becomes a learner")]
    public static partial void VotersShrink(ILogger logger, ulong group, string member);

    [LoggerMessage(1693, LogLevel.Information, "group {Group}: member {Member} has left the cluster")]
    public static partial void MemberLeft(ILogger logger, ulong group, string member);

    [LoggerMessage(205, LogLevel.Warning, "{Advice}")]
    public static partial void Leaderless(ILogger logger, string advice);

    [LoggerMessage(240, LogLevel.Critical, "group {Group}: {Advice}")]
    public static partial void Diverged(ILogger logger, ulong group, string advice);

    [LoggerMessage(241, LogLevel.Information, "group {Group}: the leader has all committed entries of this node, which serves again")]
    public static partial void AgreesAgain(ILogger logger, ulong group);

    [LoggerMessage(
        2150,
        LogLevel.Warning,
        "group {Group}: the thread pool of this process has run no work for {Seconds:0.0} s, so another voter takes over the leadership; "
            + "look for code that blocks its threads"
    )]
    public static partial void Starved(ILogger logger, ulong group, double seconds);

    [LoggerMessage(245, LogLevel.Information, "group {Group}: {Comes} votes instead of {Leaves}, because its zone has fewer voters")]
    public static partial void VoteMoves(ILogger logger, ulong group, string comes, string leaves);

    [LoggerMessage(1950, LogLevel.Warning, "group {Group}: {Comes} votes instead of {Leaves}, whose disk is full")]
    public static partial void VoteLeavesDisk(ILogger logger, ulong group, string comes, string leaves);
}
