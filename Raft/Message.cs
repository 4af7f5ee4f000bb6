using Wetware.Core;

namespace Wetware.Raft;

/// <summary>
/// A message between members, or from a member to its own storage. <see cref="Type"/> determines which fields are used. The <see
/// cref="Entries"/> of a message in a <see cref="Ready"/> belong to that Ready, and are valid until it is filled again. A message passed to
/// Step is read only during the call, except that its payload bytes and snapshot are kept by reference.
/// </summary>
public struct Message
{
    /// <summary>The kind of message.</summary>
    public MessageType Type { get; set; }

    /// <summary>Whether this answer is a rejection.</summary>
    public bool Reject { get; set; }

    /// <summary>
    /// Of an answer to a heartbeat: why the member's host cannot store entries, in its own numbers; zero if it can. Of a heartbeat: the
    /// same for the leader and its majority. The core neither sets nor reads it.
    /// </summary>
    public byte Trouble { get; set; }

    /// <summary>Of a follower's answer: what its host tells the leader's, in its own bits. The core neither sets nor reads it.</summary>
    public byte Hints { get; set; }

    /// <summary>The recipient.</summary>
    public NodeId To { get; set; }

    /// <summary>The sender, or the member that a local message is about.</summary>
    public NodeId From { get; set; }

    /// <summary>The sender's term; zero in local and in forwarded messages.</summary>
    public Term Term { get; set; }

    /// <summary>The term of the entry at <see cref="Index"/>, or at <see cref="RejectHint"/> in a rejection.</summary>
    public Term LogTerm { get; set; }

    /// <summary>
    /// The entry before the first one of a MsgApp, the candidate's last entry, or the acknowledged index. In a heartbeat, the host can name
    /// an entry that the leader has applied, which the follower compares with its log.
    /// </summary>
    public LogIndex Index { get; set; }

    /// <summary>The leader's commit index.</summary>
    public LogIndex Commit { get; set; }

    /// <summary>In a rejection: the highest index at which the logs may still agree.</summary>
    public LogIndex RejectHint { get; set; }

    /// <summary>
    /// A number whose meaning depends on the type: the read counter of heartbeats (zero: none), the requester's number of a read index, or
    /// one of the constants below.
    /// </summary>
    public ulong Context { get; set; }

    /// <summary>
    /// Of a heartbeat or a vote: what time it is for the sender's host, in its own units. The core neither sets nor reads it.
    /// </summary>
    public ulong Time { get; set; }

    /// <summary>The entries of a batch, ascending and without gaps.</summary>
    public ReadOnlyMemory<Entry> Entries { get; set; }

    /// <summary>The snapshot of a MsgSnap, or of an answer from the storage.</summary>
    public Snapshot? Snapshot { get; set; }

    /// <summary><see cref="Context"/> of a MsgAppResp that rejects an append because acknowledged entries were lost.</summary>
    public const ulong LostEntries = 1;

    /// <summary>
    /// <see cref="Context"/> of a MsgAppResp from a restarted follower that does not know yet where its log agrees with the leader's.
    /// </summary>
    public const ulong Unsure = 2;

    /// <summary>
    /// A bit in the <see cref="Context"/> of a MsgHeartbeat with which a leader puts an idle group to sleep. The other bits contain the
    /// last round that it has started.
    /// </summary>
    public const ulong Quiesce = 1UL << 63;

    /// <summary>
    /// <see cref="Context"/> of a MsgPreVote with which a restarted member only asks where the log of another one ends, and of the answer.
    /// The answer is a rejection if there is a leader.
    /// </summary>
    public const ulong RollCall = 2;

    /// <summary><see cref="Context"/> of a MsgApp without entries that needs no answer if the follower agrees.</summary>
    public const ulong NoAnswer = 4;

    /// <summary>
    /// <see cref="Context"/> of a MsgVote that the leader requested. Members answer it even if they still hear from the leader.
    /// </summary>
    public const ulong CampaignTransfer = 1;

    /// <summary><see cref="Context"/> of a granted pre-vote from a member that may have forgotten votes in later terms.</summary>
    public const ulong SkipTerms = 8;
}
