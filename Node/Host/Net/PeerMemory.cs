using Wetware.Core;
using Wetware.Rpc;

namespace Wetware.Host.Net;

/// <summary>The memory that peers can make this process hold, for all its nodes together.</summary>
internal static class PeerMemory
{
    /// <summary>The quota that all connections share.</summary>
    public static SharedMemoryQuota All { get; } = new(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / Limits.MemoryShare);

    /// <summary>The quota of a connection without a login.</summary>
    public static MemoryQuota NewStranger(PeerId peer, Func<bool> isMember) =>
        new(Limits.StrangerBytesMax, All) { IsPreferred = isMember, Owner = OwnerOf(peer) };

    /// <summary>The quota of a connection that this node opens to another one.</summary>
    public static MemoryQuota NewLink() => new(Limits.PeerBytesMax, All) { IsPreferred = static () => true };

    /// <summary>The quota of a connection to a known peer, or to one of its programs.</summary>
    public static MemoryQuota NewPeer(PeerId peer = default) => new(Limits.PeerBytesMax, All) { Owner = OwnerOf(peer) };

    private static PeerId? OwnerOf(PeerId peer) => peer.IsNone ? null : peer;
}
