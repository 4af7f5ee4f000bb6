using System.Buffers;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using Wetware.Capnp;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Core.Multiformats;
using Wetware.Membership.Gossip.Wire.Generated;
using Wetware.Membership.Routing;

namespace Wetware.Membership.Gossip.Wire;

/// <summary>
/// Converts a member's record to a heartbeat, which is its signed ("sealed") wire form, and back. The signature covers the cluster's name.
/// </summary>
/// <param name="ns">The cluster's name.</param>
/// <param name="admission">Decides which peers' records are accepted; null for all.</param>
internal sealed class HeartbeatCodec(string ns, IAdmission? admission = null) : IDisposable
{
    private static readonly ReaderLimits s_limits = new()
    {
        TraversalWordsMax = Limits.HeartbeatBytesMax,
        NestingMax = 4,
        SegmentsMax = 1,
    };

    private readonly string _domain = "ww-heartbeat/" + ns;
    private readonly MessageBuilder _builder = new();
    private readonly ArrayBufferWriter<byte> _peeked = new();
    private readonly MessageReader _reader = new(s_limits);

    private static ReadOnlySpan<byte> PayloadType => [0x1f, 0x02];

    /// <summary>Seals a record.</summary>
    internal SignedRecord Seal(PeerKey key, in PeerRecord record, bool leave, ReadOnlyMemory<byte> session = default, bool isTtlSet = false)
    {
        Invariant.Check(key.Peer == record.Peer);
        _builder.Reset();
        var heartbeat = _builder.InitRoot<Heartbeat.Builder>();
        heartbeat.Ttl = record.TtlMs;
        heartbeat.TtlIsSet = isTtlSet;
        heartbeat.Server = record.Server.Value;
        heartbeat.Seq = record.Seq;
        heartbeat.Leaving = leave;
        if (!session.IsEmpty)
        {
            heartbeat.SetSession(session.Span);
        }

        if (!key.Exchange.IsEmpty)
        {
            heartbeat.SetExchange(key.Exchange.Span);
        }

        if (!key.Certificate.IsEmpty)
        {
            heartbeat.SetCertificate(key.Certificate.Span);
        }

        WriteProfile(heartbeat, record.Profile);
        var payload = new ArrayBufferWriter<byte>(256);
        _builder.WritePackedTo(payload);
        var envelope = Envelope.Seal(key, _domain, PayloadType, payload.WrittenSpan);
        // Receivers reject a larger heartbeat in TryOpen, so this node must never produce one.
        Invariant.Check(envelope.Length <= Limits.HeartbeatBytesMax);
        return new SignedRecord(record, envelope, leave)
        {
            Signer = key.Public,
            Exchange = key.Exchange,
            Session = session,
            IsTtlSet = isTtlSet,
        };
    }

    /// <summary>
    /// Reads the claimed peer, run id and sequence number of a heartbeat without checking its signature. Returns false if it is malformed.
    /// </summary>
    internal bool TryPeek(ReadOnlySpan<byte> envelope, out PeerId peer, out ServerId server, out ulong seq)
    {
        (peer, server, seq) = (default, default, 0);
        if (envelope.Length > Limits.HeartbeatBytesMax || !Envelope.TrySplit(envelope, out var key, out _, out var payload, out _))
        {
            return false;
        }

        try
        {
            peer = PeerId.FromPublicKey(key);
            _peeked.ResetWrittenCount();
            _peeked.Write(payload);
            _reader.OpenPacked(_peeked.WrittenMemory);
            var heartbeat = _reader.GetRoot<Heartbeat.Reader>();
            (server, seq) = (new ServerId(heartbeat.Server), heartbeat.Seq);
            return true;
        }
        catch (DecodeException)
        {
            // A malformed heartbeat has no peer id or number to return.
            return false;
        }
        finally
        {
            _reader.Close();
        }
    }

    /// <summary>
    /// Opens a sealed heartbeat. Returns false if it is malformed, exceeds the limits, or was not signed by the peer that it names.
    /// </summary>
    /// <param name="envelope">The sealed bytes; copied.</param>
    /// <param name="known">
    /// The peer's profile from its previous record, or null. The same object is reused if the profile has not changed.
    /// </param>
    /// <param name="record">The record.</param>
    internal bool TryOpen(ReadOnlySpan<byte> envelope, Profile? known, [NotNullWhen(true)] out SignedRecord? record)
    {
        record = null;
        if (envelope.Length > Limits.HeartbeatBytesMax || !Envelope.TryOpen(envelope, _domain, PayloadType, out var opened, out _))
        {
            return false;
        }

        try
        {
            _reader.OpenPacked(opened.Payload);
            var heartbeat = _reader.GetRoot<Heartbeat.Reader>();
            if (ReadProfile(opened.Signer.Peer, heartbeat) is not { } profile)
            {
                return false;
            }

            var ttl = heartbeat.Ttl == 0 ? Limits.TtlMsDefault : Math.Min(heartbeat.Ttl, Limits.TtlMsMax);
            profile = known is not null && known.SaysTheSame(profile) && Equals(known.Lineage, profile.Lineage) ? known : profile;
            var said = new PeerRecord(profile, new ServerId(heartbeat.Server), heartbeat.Seq, ttl);
            record = new SignedRecord(said, envelope.ToArray(), heartbeat.Leaving)
            {
                Signer = opened.Signer,
                Exchange = heartbeat.Exchange.Length == SessionKey.PublicBytes ? heartbeat.Exchange.ToArray() : default,
                Session = heartbeat.Session.Length == FrameSeal.SessionBytes ? heartbeat.Session.ToArray() : default,
                // Releases up to 0.7.0 do not send the flag.
                IsTtlSet = heartbeat.TtlIsSet || ttl != Limits.TtlMsDefault,
                IsAdmitted = admission?.Refuse(opened.Signer.Peer, heartbeat.Certificate.Span, asNode: true) is null,
            };
            return true;
        }
        catch (DecodeException)
        {
            // The signature is valid, but the content is not.
            return false;
        }
        finally
        {
            _reader.Close();
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _builder.Dispose();
        _reader.Dispose();
    }

    private static void WriteProfile(Heartbeat.Builder heartbeat, Profile profile)
    {
        if (profile.Host is { } host)
        {
            heartbeat.SetHost(host.Bytes);
        }

        var labels = profile.Meta;
        var meta = labels.Length > 0 ? heartbeat.InitMeta(labels.Length) : default;
        for (var i = 0; i < labels.Length; i++)
        {
            meta.SetText(i, labels[i].Bytes);
        }

        var addresses = profile.Addresses;
        var addrs = addresses.Length > 0 ? heartbeat.InitAddrs(addresses.Length) : default;
        for (var i = 0; i < addresses.Length; i++)
        {
            addrs.SetData(i, addresses[i].Bytes);
        }

        if (profile.Lineage is { } lineage)
        {
            WriteLineage(heartbeat, lineage);
        }

        if (profile.Version.Length > 0)
        {
            heartbeat.SetVersion(profile.Version);
        }
    }

    private static Profile? ReadProfile(PeerId peer, Heartbeat.Reader heartbeat)
    {
        var labels = heartbeat.Meta;
        var addrs = heartbeat.Addrs;
        if (labels.Count > Limits.LabelsMax || addrs.Count > Limits.AddressesMax)
        {
            return null;
        }

        var meta = new ReadOnlyMemory<byte>[labels.Count];
        for (var i = 0; i < meta.Length; i++)
        {
            meta[i] = labels[i].Memory;
        }

        var addresses = new List<Multiaddr>(addrs.Count);
        for (var i = 0; i < addrs.Count; i++)
        {
            if (Multiaddr.TryFromBytes(addrs[i].Span, out var address))
            {
                addresses.Add(address);
            }
        }

        return Profile.TryCreate(peer, heartbeat.Host.Utf8, meta, addresses, out var profile, out _)
            ? profile.With(ReadLineage(heartbeat)).WithVersion(heartbeat.Version.Utf8)
            : null;
    }

    private static void WriteLineage(Heartbeat.Builder heartbeat, Lineage lineage)
    {
        var ids = heartbeat.InitLineage(Math.Max(1, lineage.Ids.Length));
        for (var i = 0; i < lineage.Ids.Length; i++)
        {
            ids[i] = lineage.Ids[i];
        }

        heartbeat.Written = lineage.IsWritten;
    }

    private static Lineage? ReadLineage(Heartbeat.Reader heartbeat)
    {
        var wire = heartbeat.Lineage;
        var ids = ImmutableArray.CreateBuilder<ulong>(Math.Min(wire.Count, Lineage.IdsMax));
        foreach (var id in wire)
        {
            if (id != 0 && ids.Count < Lineage.IdsMax)
            {
                ids.Add(id);
            }
        }

        return wire.Count == 0 ? null : new Lineage(ids.ToImmutable(), heartbeat.Written && ids.Count > 0);
    }
}
