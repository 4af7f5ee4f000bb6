using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Text;
using Wetware.Capnp;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Membership.Boot.Generated;

namespace Wetware.Membership.Boot;

/// <summary>
/// Converts boot packets, with which nodes discover each other, to signed ("sealed") datagrams and back, in exactly the format of the Go
/// implementation of Wetware.
/// </summary>
internal sealed class BootCodec : IDisposable
{
    /// <summary>
    /// The signature domain of boot packets: a text that is signed with them, so that their signatures are valid for nothing else.
    /// </summary>
    public const string Domain = "casm-boot-record";

    private static readonly ReaderLimits s_limits = new()
    {
        TraversalWordsMax = Limits.BootDatagramBytesMax,
        NestingMax = 4,
        SegmentsMax = 1,
    };

    private readonly MessageBuilder _builder = new();
    private readonly MessageReader _reader = new(s_limits);

    private static ReadOnlySpan<byte> PayloadType => [0x1f, 0x00];

    /// <summary>Encodes and signs a packet.</summary>
    /// <exception cref="MembershipException">The packet does not fit in a datagram.</exception>
    public byte[] Seal(PeerKey key, BootPacket packet)
    {
        Invariant.Check(packet.Peer == key.Peer);
        var sealedBytes = Envelope.Seal(key, Domain, PayloadType, Encode(packet));
        if (!key.Certificate.IsEmpty)
        {
            sealedBytes = Envelope.Attach(sealedBytes, key.Certificate.Span);
        }

        return sealedBytes.Length <= Limits.BootDatagramBytesMax
            ? sealedBytes
            : throw new MembershipException($"a boot packet of {sealedBytes.Length} bytes does not fit in {Limits.BootDatagramBytesMax}");
    }

    /// <summary>
    /// Whether a datagram has the form of a boot packet. This does not check the signature. It distinguishes boot packets from frames of
    /// the gossip protocol.
    /// </summary>
    public static bool IsLikely(ReadOnlySpan<byte> datagram) =>
        datagram.Length <= Limits.BootDatagramBytesMax
        && Envelope.TrySplit(Envelope.Detach(datagram, out _), out _, out var type, out _, out _)
        && type.SequenceEqual(PayloadType);

    /// <summary>
    /// Verifies and decodes a datagram. Returns false and the reason unless it is a boot packet, signed by the peer that it names.
    /// </summary>
    public bool TryOpen(ReadOnlySpan<byte> datagram, [NotNullWhen(true)] out BootPacket? packet, out BootFault fault)
    {
        packet = null;
        fault = BootFault.Oversized;
        if (datagram.Length > Limits.BootDatagramBytesMax)
        {
            return false;
        }

        var signed = Envelope.Detach(datagram, out var certificate);
        if (!Envelope.TryOpen(signed, Domain, PayloadType, out var envelope, out var envelopeFault))
        {
            fault = envelopeFault == EnvelopeFault.BadSignature ? BootFault.Forged : BootFault.Malformed;
            return false;
        }

        if (!TryDecode(envelope.Payload, out var decoded))
        {
            fault = BootFault.Malformed;
            return false;
        }

        if (decoded.Peer != envelope.Signer.Peer)
        {
            fault = BootFault.Forged;
            return false;
        }

        (packet, fault) = (certificate.IsEmpty ? decoded : decoded with { Certificate = certificate.ToArray() }, BootFault.None);
        return true;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _builder.Dispose();
        _reader.Dispose();
    }

    /// <summary>Encodes a packet as a Cap'n Proto message in the packed encoding, without a signature.</summary>
    internal byte[] Encode(BootPacket packet)
    {
        _builder.Reset();
        var wire = _builder.InitRoot<Packet.Builder>();
        wire.SetNamespace(Encoding.UTF8.GetBytes(packet.Namespace));
        switch (packet.Kind)
        {
            case BootPacketKind.Request:
                wire.InitRequest().SetFrom(packet.Peer.Bytes);
                break;
            case BootPacketKind.Survey:
                var survey = wire.InitSurvey();
                survey.SetFrom(packet.Peer.Bytes);
                survey.Distance = packet.Distance;
                break;
            default:
                Respond(wire.InitResponse(), packet);
                break;
        }

        var output = new ArrayBufferWriter<byte>(256);
        _builder.WritePackedTo(output);
        return output.WrittenSpan.ToArray();
    }

    internal bool TryDecode(ReadOnlyMemory<byte> payload, [NotNullWhen(true)] out BootPacket? packet)
    {
        packet = null;
        try
        {
            _reader.OpenPacked(payload);
            var wire = _reader.GetRoot<Packet.Reader>();
            var ns = wire.Namespace.Utf8;
            var from = wire.Which switch
            {
                Packet.Which.Request => wire.Request.From,
                Packet.Which.Survey => wire.Survey.From,
                Packet.Which.Response => wire.Response.Peer,
                _ => default,
            };
            if (
                !PeerId.TryFromBytes(from.Utf8, out var peer)
                || ns.Length > Limits.NamespaceBytesMax
                || !System.Text.Unicode.Utf8.IsValid(ns)
                || !TryAddresses(wire, out var addresses)
            )
            {
                return false;
            }

            var distance = wire.Which == Packet.Which.Survey ? wire.Survey.Distance : (byte)0;
            packet = new BootPacket((BootPacketKind)wire.Which, Encoding.UTF8.GetString(ns), peer, distance, addresses);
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

    private static void Respond(Packet.Response.Builder response, BootPacket packet)
    {
        response.SetPeer(packet.Peer.Bytes);
        var addrs = response.InitAddrs(packet.Addresses.Count);
        for (var i = 0; i < packet.Addresses.Count; i++)
        {
            addrs.SetData(i, packet.Addresses[i].Span);
        }
    }

    private static bool TryAddresses(Packet.Reader wire, out ReadOnlyMemory<byte>[] addresses)
    {
        addresses = [];
        if (wire.Which != Packet.Which.Response)
        {
            return true;
        }

        var addrs = wire.Response.Addrs;
        if (addrs.Count > Limits.AddressesMax)
        {
            return false;
        }

        addresses = new ReadOnlyMemory<byte>[addrs.Count];
        for (var i = 0; i < addresses.Length; i++)
        {
            addresses[i] = addrs[i].ToArray();
        }

        return true;
    }
}
