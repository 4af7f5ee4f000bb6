namespace Wetware.Raft;

/// <summary>
/// How a Raft group passes from one set of members to the next. In a joint configuration, decisions need a majority of both the old and the
/// new voters.
/// </summary>
public enum ConfChangeTransition : byte
{
    /// <summary>
    /// Directly if the <see cref="ConfChangeV2"/> lists at most one change. Otherwise through a joint configuration that the leader leaves
    /// automatically.
    /// </summary>
    Auto = 0,

    /// <summary>Through a joint configuration that the leader leaves automatically.</summary>
    JointImplicit = 1,

    /// <summary>Through a joint configuration that ends with an empty <see cref="ConfChangeV2"/>.</summary>
    JointExplicit = 2,
}
