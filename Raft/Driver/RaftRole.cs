namespace Wetware.Raft.Driver;

/// <summary>What a member does in its group.</summary>
public enum RaftRole
{
    /// <summary>It catches up, and does not vote yet.</summary>
    Learner,

    /// <summary>It votes, and counts towards the majority.</summary>
    Voter,

    /// <summary>It is the voter that orders the commands.</summary>
    Leader,
}
