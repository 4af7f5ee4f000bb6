using Wetware.Core;

namespace Wetware.Raft;

/// <summary>
/// A message between members, or from a member to its own storage. <see cref="Type"/> determines which fields are used. The
/// <see cref="Entries"/> of a message in a <see cref="Ready"/> belong to that Ready, and are valid until it is filled again. A message
/// passed to Step is read only during the call, except that its payload bytes and snapshot are kept by reference. The host is the code that
/// drives the consensus core.
/// </summary>
public struct Message
{
    /// <summary>The kind of message.</summary>
    public MessageType Type { get; set; }

    /// <summary>Whether this answer is a rejection.</summary>
    public bool Reject { get; set; }

    /// <summary>
    /// A host-defined code for a storage fault; zero if there is none. In an answer to a heartbeat, it describes the follower's storage. In
    /// a heartbeat, it describes the storage of the leader, or of the majority that the leader needs. The core neither sets nor reads it.
    /// </summary>
    public byte Trouble { get; set; }

    /// <summary>
    /// Host-defined flags that the hosts of a leader and a follower exchange in heartbeats and their answers. The core neither sets nor
    /// reads them.
    /// </summary>
    public byte Hints { get; set; }

    /// <summary>The recipient.</summary>
    public NodeId To { get; set; }

    /// <summary>The sender, or the member that a local message is about.</summary>
    public NodeId From { get; set; }

    /// <summary>
    /// The sender's term. A pre-vote request and its grant carry the term of the planned election instead. It is zero in proposals, in read
    /// index requests, and in local messages other than MsgStorageAppendResp.
    /// </summary>
    public Term Term { get; set; }

    /// <summary>The term of the entry at <see cref="Index"/>, or at <see cref="RejectHint"/> in a rejection.</summary>
    public Term LogTerm { get; set; }

    /// <summary>
    /// The entry before the first one of a MsgApp, the candidate's last entry, or the acknowledged index. In a heartbeat, the host can name
    /// an entry that the leader has applied, which the follower compares with its log.
    /// </summary>
    public LogIndex Index { get; set; }

    /// <summary>
    /// The leader's commit index. In a refused vote from a node that is no longer a voter, it is that node's commit index.
    /// </summary>
    public LogIndex Commit { get; set; }

    /// <summary>
    /// In a rejection: the highest index at which the logs may still agree. In a MsgApp: the last index that the follower once acknowledged
    /// and may have lost since, or zero.
    /// </summary>
    public LogIndex RejectHint { get; set; }

    /// <summary>
    /// A number whose meaning depends on the type: the round number of a heartbeat, which confirms reads (zero: none), the number that the
    /// caller chose to identify a read index request, or one of the constants below.
    /// </summary>
    public ulong Context { get; set; }

    /// <summary>
    /// In a heartbeat, or in an answer to a heartbeat or a vote request: a clock reading that the sender's host adds, in units that the
    /// host chooses. The core neither sets nor reads it.
    /// </summary>
    public ulong Time { get; set; }

    /// <summary>The entries of a batch, ascending and without gaps.</summary>
    public ReadOnlyMemory<Entry> Entries { get; set; }

    /// <summary>The snapshot of a MsgSnap, or of an answer from the storage.</summary>
    public Snapshot? Snapshot { get; set; }

    /// <summary>
    /// In a MsgApp: the last index that the follower once acknowledged and may have lost since; zero if the leader suspects no loss. It is
    /// stored in <see cref="RejectHint"/>.
    /// </summary>
    internal LogIndex AcknowledgedUpTo
    {
        readonly get => RejectHint;
        set => RejectHint = value;
    }

    /// <summary>
    /// In a forwarded MsgReadIndex: the term in which the follower asked; zero if the request must not count as that follower's
    /// confirmation of the leader. It is stored in <see cref="Index"/>, because a forwarded message has no <see cref="Term"/>.
    /// </summary>
    internal Term AskedIn
    {
        readonly get => new(Index.Value);
        set => Index = new(value.Value);
    }

    /// <summary>
    /// In a heartbeat and its answer: the sequence number of the leader's round of heartbeats, which confirms reads; zero for none. It is
    /// stored in <see cref="Context"/>, where a heartbeat also has the bit <see cref="Quiesce"/>.
    /// </summary>
    internal ulong Round
    {
        readonly get => Type == MessageType.MsgHeartbeat ? Context & ~Quiesce : Context;
        set => Context = (Context & Quiesce) | value;
    }

    /// <summary>In a heartbeat: whether the leader puts the idle group to sleep. It is a bit of <see cref="Context"/>.</summary>
    internal bool AsksToSleep
    {
        readonly get => (Context & Quiesce) != 0;
        set => Context = value ? Context | Quiesce : Context & ~Quiesce;
    }

    /// <summary>In a MsgReadIndex and its answer: the number that the caller gave the read. It is stored in <see cref="Context"/>.</summary>
    internal ulong ReadId
    {
        readonly get => Context;
        set => Context = value;
    }

    /// <summary>
    /// In a forwarded MsgProp: what lets the receiver recognize a repetition. It is stored in <see cref="Context"/> and
    /// <see cref="RejectHint"/>. A run of zero means no stamp.
    /// </summary>
    internal (uint Run, uint Sequence, Term Term) Stamp
    {
        readonly get => ((uint)(Context >> 32), (uint)Context, new(RejectHint.Value));
        set => (Context, RejectHint) = (((ulong)value.Run << 32) | value.Sequence, new(value.Term.Value));
    }

    /// <summary>
    /// A committed entry that a member has had on its disk. In a report, that is the sender. In a request for a vote, a granted vote, or an
    /// answer to a roll call without a leader, it is the recipient. It is stored in <see cref="RejectHint"/> and <see cref="Commit"/>.
    /// </summary>
    internal (Term Term, LogIndex Index) Mark
    {
        readonly get => (new(RejectHint.Value), Commit);
        set => (RejectHint, Commit) = (new(value.Term.Value), value.Index);
    }

    /// <summary>Whether the message is from <see cref="Report"/>.</summary>
    internal readonly bool IsReport => this is { Type: MessageType.MsgPreVoteResp, Context: RollCall, Reject: true, Commit.Value: > 0 };

    /// <summary>
    /// Tells another voter how far this one has got. It has the form of the answer "there is a leader" to a roll call, which is all that a
    /// member without marks reads in it.
    /// </summary>
    internal static Message Report(NodeId from, NodeId to, Term term, (Term Term, LogIndex Index) mark) =>
        new()
        {
            Type = MessageType.MsgPreVoteResp,
            Context = RollCall,
            Reject = true,
            From = from,
            To = to,
            Term = term,
            Mark = mark,
        };

    /// <summary><see cref="Context"/> of a MsgAppResp that rejects an append because acknowledged entries were lost.</summary>
    internal const ulong LostEntries = 1;

    /// <summary>
    /// <see cref="Context"/> of a MsgAppResp from a restarted follower that does not know yet where its log agrees with the leader's.
    /// </summary>
    internal const ulong Unsure = 2;

    /// <summary>
    /// A bit in the <see cref="Context"/> of a MsgHeartbeat with which a leader puts an idle group to sleep. The other bits contain the
    /// number of the leader's last heartbeat round.
    /// </summary>
    internal const ulong Quiesce = 1UL << 63;

    /// <summary>
    /// <see cref="Context"/> of a MsgPreVote that asks for no vote: a restarted member only asks where the recipient's log ends. The answer
    /// has the same context. The answer is a rejection if there is a leader.
    /// </summary>
    internal const ulong RollCall = 2;

    /// <summary><see cref="Context"/> of a MsgApp without entries that needs no answer if the follower agrees.</summary>
    internal const ulong NoAnswer = 4;

    /// <summary>
    /// <see cref="Context"/> of a MsgVote in a campaign that the leader requested, to transfer its leadership. Members answer it even if
    /// they still hear from the leader.
    /// </summary>
    internal const ulong CampaignTransfer = 1;

    /// <summary>
    /// <see cref="Context"/> of a granted pre-vote from a restarted member whose disk may be an older copy, without its votes in later
    /// terms. The candidate then jumps ahead by a random number of terms, to avoid a term that already had a leader.
    /// </summary>
    internal const ulong SkipTerms = 8;
}
