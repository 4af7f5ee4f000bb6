namespace Wetware.Protocol.Members;

/// <summary>The kinds of changes of members that an operator can request. The numbers are those of the schema.</summary>
internal enum MemberOrderKind : ushort
{
    /// <summary>A node becomes a member.</summary>
    Add,

    /// <summary>Removes a member. It is not admitted again until it is added.</summary>
    Remove,

    /// <summary>Replaces a voter by a learner.</summary>
    Replace,

    /// <summary>A learner becomes a voter.</summary>
    Promote,

    /// <summary>A voter becomes the leader.</summary>
    Transfer,

    /// <summary>A member gives up its vote if it can, and gets no further one until an operator adds it again.</summary>
    Drain,
}
