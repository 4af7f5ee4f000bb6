using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using Wetware.Capnp;
using Wetware.Core;
using Wetware.Core.Identity;

namespace Wetware.Membership.Gossip.Wire;

/// <summary>Converts a pub/sub message to its signed ("sealed") form and back. The signature covers the cluster's name.</summary>
internal sealed class MessageCodec(string ns) : IDisposable
{
    private static readonly ReaderLimits s_limits = new()
    {
        TraversalWordsMax = IdentityLimits.EnvelopeBytesMax,
        NestingMax = 4,
        SegmentsMax = 1,
    };

    private readonly string _domain = "ww-topic/" + ns;
    private readonly MessageBuilder _builder = new();
    private readonly ArrayBufferWriter<byte> _payload = new();
    private readonly MessageReader _reader = new(s_limits);

    private static ReadOnlySpan<byte> PayloadType => [0x1f, 0x03];

    /// <inheritdoc/>
    public void Dispose()
    {
        _builder.Dispose();
        _reader.Dispose();
    }

    internal TopicMessage Seal(PeerKey key, string topic, ulong number, ReadOnlySpan<byte> data)
    {
        Invariant.Check(number > 0 && data.Length <= Limits.MessageBytesMax);
        _builder.Reset();
        var wire = _builder.InitRoot<Generated.TopicMessage.Builder>();
        wire.SetTopic(topic);
        wire.Number = number;
        wire.SetData(data);
        _payload.ResetWrittenCount();
        _builder.WritePackedTo(_payload);
        var envelope = Envelope.Seal(key, _domain, PayloadType, _payload.WrittenSpan);
        return new TopicMessage(new MessageId(key.Peer.Tail, number), topic, data.ToArray(), envelope);
    }

    /// <summary>Reads the claimed id of a message without checking the signature. Returns false if the envelope is malformed.</summary>
    internal bool TryPeek(ReadOnlySpan<byte> envelope, out MessageId id)
    {
        id = default;
        if (!Envelope.TrySplit(envelope, out var key, out _, out var payload, out _) || !TryDecode(payload, out var wire))
        {
            return false;
        }

        id = new MessageId(Core.PeerId.FromPublicKey(key).Tail, wire.Number);
        return true;
    }

    /// <summary>Opens a sealed message. Returns false unless its publisher signed it for this cluster.</summary>
    internal bool TryOpen(ReadOnlySpan<byte> envelope, [NotNullWhen(true)] out TopicMessage? message, out Core.PeerId publisher)
    {
        (message, publisher) = (null, Core.PeerId.None);
        if (!Envelope.TryOpen(envelope, _domain, PayloadType, out var opened, out _) || !TryDecode(opened.Payload.Span, out var wire))
        {
            return false;
        }

        publisher = opened.Signer.Peer;
        message = new TopicMessage(
            new MessageId(publisher.Tail, wire.Number),
            wire.Topic.ToString(),
            wire.Data.ToArray(),
            envelope.ToArray()
        );
        return true;
    }

    /// <summary>Opens a payload, and checks all its fields. The reader is valid until the next call.</summary>
    private bool TryDecode(ReadOnlySpan<byte> payload, out Generated.TopicMessage.Reader wire)
    {
        _payload.ResetWrittenCount();
        _payload.Write(payload);
        try
        {
            _reader.OpenPacked(_payload.WrittenMemory);
            wire = _reader.GetRoot<Generated.TopicMessage.Reader>();
            return wire.Topic.Length <= Limits.TopicBytesMax && wire.Data.Length <= Limits.MessageBytesMax;
        }
        catch (DecodeException)
        {
            // The envelope does not contain a valid message.
            wire = default;
            return false;
        }
    }
}
