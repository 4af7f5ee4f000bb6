using Wetware.Core;
using Wetware.Membership.Routing;
using Wire = Wetware.Protocol.Wire;

namespace Wetware.Host.Services.View;

/// <summary>Encodes records of the routing table.</summary>
internal static class RecordWriter
{
    public static void Write(Wire.Record.Builder wire, in PeerRecord record, bool textPeerIds)
    {
        var profile = record.Profile;
        Span<byte> text = stackalloc byte[PeerId.TextMax];
        wire.SetPeer(textPeerIds && profile.Peer.TryFormat(text, out var length, default, null) ? text[..length] : profile.Peer.Bytes);
        wire.Server = record.Server.Value;
        wire.Seq = record.Seq;
        wire.Ttl = record.TtlMs;
        if (profile.Version.Length > 0)
        {
            wire.SetVersion(profile.Version);
        }

        if (profile.Host is { } host)
        {
            wire.SetHost(host.Bytes);
        }

        if (profile.Meta.Length > 0)
        {
            var meta = wire.InitMeta(profile.Meta.Length);
            for (var i = 0; i < profile.Meta.Length; i++)
            {
                meta.SetText(i, profile.Meta[i].Bytes);
            }
        }

        if (profile.Addresses.Length > 0)
        {
            var addresses = wire.InitAddrs(profile.Addresses.Length);
            for (var i = 0; i < profile.Addresses.Length; i++)
            {
                addresses.SetData(i, profile.Addresses[i].Bytes);
            }
        }
    }

    public static void Write(Wire.Change.Builder wire, in AnswerChange change, bool textPeerIds)
    {
        var record = change.Kind switch
        {
            AnswerChangeKind.Joined => wire.InitJoined(),
            AnswerChangeKind.Updated => wire.InitUpdated(),
            _ => wire.InitLeft(),
        };
        Write(record, change.Record, textPeerIds);
    }
}
