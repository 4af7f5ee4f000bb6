using Wetware.Core;

namespace Wetware.Protocol.Members;

/// <summary>The status of a group's member, as the leader sees it. Without a leader, as the queried node sees it.</summary>
public sealed record MemberStatus
{
    /// <summary>Its Raft node id, derived from its peer id and its data folder.</summary>
    public required NodeId Node { get; init; }

    /// <summary>Its peer id; <see cref="PeerId.None"/> if it is unknown.</summary>
    public PeerId Peer { get; init; }

    /// <summary>Its role.</summary>
    public MemberRole Role { get; init; }

    /// <summary>Whether it is the leader.</summary>
    public bool IsLeader { get; init; }

    /// <summary>Whether it has been active recently.</summary>
    public bool IsLive { get; init; }

    /// <summary>The time since its last message.</summary>
    public TimeSpan Silent { get; init; }

    /// <summary>The highest log index that it is known to have stored; zero without a leader.</summary>
    public LogIndex Match { get; init; }

    /// <summary>The number of entries by which its log is behind the leader's.</summary>
    public ulong Behind { get; init; }

    /// <summary>
    /// The last index of the acknowledged entries that it has lost; zero if it has them all. Until it has them again, it does not vote or
    /// count towards a majority.
    /// </summary>
    public LogIndex RepairsUpTo { get; init; }

    /// <summary>
    /// Whether two processes ran as this member during the last minute, because one uses a copy of the other's data folder.
    /// </summary>
    public bool RunsTwice { get; init; }

    /// <summary>Whether an operator has drained it, so that it gets no new votes, replicas, programs or blobs.</summary>
    public bool IsDrained { get; init; }

    /// <summary>Its label <c>zone</c>; empty if it has none.</summary>
    public string Zone { get; init; } = "";
}
