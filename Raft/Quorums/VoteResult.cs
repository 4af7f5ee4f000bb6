namespace Wetware.Raft.Quorums;

/// <summary>The state of an election, from the answers so far.</summary>
internal enum VoteResult : byte
{
    /// <summary>The missing answers will decide.</summary>
    Pending = 1,

    /// <summary>A quorum is no longer possible.</summary>
    Lost = 2,

    /// <summary>A quorum has granted the vote.</summary>
    Won = 3,
}
