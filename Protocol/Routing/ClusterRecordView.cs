using Wetware.Core;
using Wetware.Protocol.Wire;

namespace Wetware.Protocol.Routing;

/// <summary>A <see cref="ClusterRecord"/> that is read in place, without an allocation. Valid during the call that receives it.</summary>
public readonly ref struct ClusterRecordView
{
    private readonly Record.Reader _wire;

    internal ClusterRecordView(Record.Reader wire) => _wire = wire;

    /// <summary>The peer.</summary>
    public PeerId Peer => PeerId.TryFromBytes(_wire.Peer.Utf8, out var peer) ? peer : PeerId.None;

    /// <summary>Identifies this run of the peer's process. It changes when the peer restarts.</summary>
    public ServerId Server => new(_wire.Server);

    /// <summary>The number of its latest heartbeat.</summary>
    public ulong Seq => _wire.Seq;

    /// <summary>The time after the latest heartbeat at which the record expires.</summary>
    public TimeSpan Ttl => TimeSpan.FromMilliseconds(_wire.Ttl);

    /// <summary>The host name in UTF-8; empty if the peer does not tell it.</summary>
    public ReadOnlySpan<byte> Host => _wire.Host.Utf8;

    /// <summary>The version of its software in UTF-8; empty if it does not say.</summary>
    public ReadOnlySpan<byte> Version => _wire.Version.Utf8;

    /// <summary>The number of its labels.</summary>
    public int MetaCount => _wire.Meta.Count;

    /// <summary>The number of its addresses.</summary>
    public int AddressCount => _wire.Addrs.Count;

    /// <summary>A label in UTF-8: "key=value". The labels are in byte order.</summary>
    public ReadOnlySpan<byte> GetMeta(int index) => _wire.Meta[index].Utf8;

    /// <summary>An address as a binary multiaddr.</summary>
    public ReadOnlySpan<byte> GetAddress(int index) => _wire.Addrs[index].Span;

    /// <summary>A copy that can be kept.</summary>
    public ClusterRecord ToRecord() => RecordCodec.Read(_wire);
}
