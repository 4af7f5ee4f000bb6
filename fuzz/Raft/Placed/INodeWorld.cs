using Wetware.Core;
using Wetware.Protocol;
using Wetware.Testing.Simulations;

namespace Wetware.Fuzz.Raft.Placed;

/// <summary>The time and the network of a <see cref="PlacedNode"/>.</summary>
internal interface INodeWorld
{
    Agenda Agenda { get; }

    /// <summary>The mean time of a message or a sync, in microseconds.</summary>
    long Slowness { get; }

    /// <summary>The cluster level, which sets the format of the logs.</summary>
    int Level => ClusterLevel.Max;

    void Transmit(NodeId from, NodeId to, Action<PlacedNode> arrive);

    /// <summary>Called with each replica after each turn.</summary>
    void Judge(GroupStatus status);
}
