using System.Collections.Immutable;
using Wetware.Core;
using Wetware.Core.Multiformats;

namespace Wetware.Protocol.Members;

/// <summary>A change of a group's members that an operator requests. Repeating a completed order has no effect.</summary>
/// <param name="Group">The group.</param>
/// <param name="Kind">The kind of change.</param>
/// <param name="Node">The member.</param>
/// <param name="With">The learner that replaces the voter. If it is <see cref="NodeId.None"/>, the leader chooses one.</param>
internal sealed record MemberOrder(GroupId Group, MemberOrderKind Kind, NodeId Node, NodeId With = default)
{
    /// <summary>The peer id of a node to add.</summary>
    public PeerId Peer { get; init; }

    /// <summary>The addresses of a node to add.</summary>
    public ImmutableArray<Multiaddr> Addresses { get; init; } = [];

    /// <summary>Whether a member is removed although it may have the last copy of some data.</summary>
    public bool IsForced { get; init; }
}
