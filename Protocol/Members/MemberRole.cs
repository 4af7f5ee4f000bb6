namespace Wetware.Protocol.Members;

/// <summary>The role of a member in its group.</summary>
public enum MemberRole
{
    /// <summary>It votes and stores all data.</summary>
    Voter,

    /// <summary>It stores all data but does not vote. It can replace a voter.</summary>
    Learner,

    /// <summary>It votes but stores no data.</summary>
    Witness,
}
