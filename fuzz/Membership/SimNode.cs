using Wetware.Membership.Gossip;

namespace Wetware.Fuzz.Membership;

/// <summary>A node of the simulation, and its state there.</summary>
internal sealed class SimNode(int number, GossipNode node, ulong tail)
{
    internal int Number { get; } = number;

    /// <summary>Its instance of the gossip protocol. Released when the node ends.</summary>
    internal GossipNode Node { get; private set; } = node;

    internal ulong Tail { get; } = tail;

    internal bool IsRunning { get; set; } = true;

    /// <summary>The number of tick intervals (<c>TickMs</c>) since its last tick.</summary>
    internal int Intervals { get; set; }

    /// <summary>The simulated time, in milliseconds, until which its process is paused.</summary>
    internal ulong BlockedUntil { get; set; }

    /// <summary>Its side of a partition. Nodes on different sides cannot reach each other.</summary>
    internal int Side { get; set; }

    internal long BytesOut { get; set; }

    internal long FramesOut { get; set; }

    /// <summary>Frames that arrived during a pause, as the sockets would buffer them.</summary>
    internal Queue<Frame> Backlog { get; } = new();

    /// <summary>Releases the resources of a node that stopped permanently.</summary>
    internal void Retire()
    {
        Node = null!;
        Backlog.Clear();
    }

    internal bool IsUp(ulong now) => IsRunning && now >= BlockedUntil;
}
