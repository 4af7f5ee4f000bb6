using System.Diagnostics.CodeAnalysis;
using Wetware.Capnp;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Membership.Gossip.Broadcast;
using Wetware.Membership.Gossip.Pex;
using Wetware.Membership.Gossip.Wire;

namespace Wetware.Membership.Gossip;

/// <summary>
/// Verifies frames (gossip packets) and drops those that are not authentic. Each pair of peers encrypts ("seals") its frames. Each record
/// in a frame is a member's description of itself, signed by that member. Each rejected item is counted once, and lowers its sender's
/// reputation score if the sender is authenticated. Frames from a peer with a very low score are ignored, except for their probes, because
/// the peer is alive.
/// </summary>
internal sealed class FrameGate : IDisposable
{
    private readonly GossipNode _node;
    private readonly HeartbeatCodec _heartbeats;
    private readonly MessageCodec _topics;
    private readonly FrameSeal _seal;
    private readonly IAdmission _admission;
    private readonly FrameCodec _frames = new();
    private readonly SealedParts _parts = new();
    private byte[] _plain = new byte[2048];
    private TokenBucket _strangers;
    private TokenBucket _corrections;

    internal FrameGate(GossipNode node, HeartbeatCodec heartbeats, MessageCodec topics, FrameSeal seal, IAdmission admission, ulong now)
    {
        _node = node;
        _heartbeats = heartbeats;
        _topics = topics;
        _seal = seal;
        _admission = admission;
        _strangers = new TokenBucket(Limits.StrangersPerSecondMax, Limits.StrangersPerSecondMax, TimeSpan.FromMilliseconds((long)now));
        _corrections = new TokenBucket(Limits.CorrectionsPerSecondMax, 1, TimeSpan.FromMilliseconds((long)now));
    }

    private GossipCounters Counters => _node.Counters;

    /// <summary>Decrypts, decodes and verifies a frame. Returns false and counts the frame if it is rejected. The next call reuses it.</summary>
    internal bool TryOpen(ReadOnlyMemory<byte> bytes, ulong now, [NotNullWhen(true)] out Frame? frame)
    {
        frame = null;
        if (bytes.Length > Limits.FrameBytesMax || !SealHeader.TryRead(bytes.Span, out var header))
        {
            Counters.Malformed++;
            return false;
        }

        var isOpen = header.Kind == SealHeader.Open;
        var association = isOpen ? null : Unseal(header, bytes.Span, now);
        if (!isOpen && association is null)
        {
            return false;
        }

        _parts.Clear();
        try
        {
            var packed = isOpen ? bytes[header.Length..] : _plain.AsMemory(0, bytes.Length - header.Length - FrameSeal.TagBytes);
            var opened = _frames.Open(packed, header.From);
            var isWhole = TryRead(opened);
            var isLetIn = isOpen ? isWhole && IsIntroduction(opened, now) : IsAuthentic(opened, association!, header, isWhole, now);
            frame = isLetIn ? Heard(opened) : null;
        }
        catch (DecodeException)
        {
            // The sender is faulty or hostile. Its identity is not proved, and the frame has no usable content.
            Counters.Malformed++;
        }
        finally
        {
            _frames.Close();
        }

        return frame is not null;
    }

    /// <inheritdoc/>
    public void Dispose() => _frames.Dispose();

    private bool TryRead(Frame frame)
    {
        try
        {
            _frames.Read(frame, _parts);
            return true;
        }
        catch (DecodeException)
        {
            Counters.Malformed++;
            return false;
        }
    }

    /// <summary>
    /// Decrypts a frame and returns the secret that it was encrypted with. If no secret fits, counts the frame as rejected and returns
    /// null.
    /// </summary>
    private SecurityAssociation? Unseal(in SealHeader header, ReadOnlySpan<byte> bytes, ulong now)
    {
        var association = header.Kind == SealHeader.Introducing ? _seal.FindIntroduced(header) : _seal.Find(header, Known(header.From));
        if (association is null && header.Kind == SealHeader.Introducing)
        {
            if (!_strangers.TryTake(1, TimeSpan.FromMilliseconds((long)now)))
            {
                Counters.Strangers++;
                return null;
            }

            association = _seal.Meet(header);
        }

        if (association is null)
        {
            _ = Known(header.From) is null ? Counters.Strangers++ : Counters.Forged++;
            return null;
        }

        var length = bytes.Length - header.Length - FrameSeal.TagBytes;
        if (_plain.Length < length)
        {
            _plain = new byte[Math.Min(Limits.FrameBytesMax, length * 2)];
        }

        if (association.TryOpen(header, header.From > _node.Own.Tail, bytes, _plain.AsSpan(0, length)))
        {
            return association;
        }

        Counters.Forged++;
        return null;
    }

    /// <summary>
    /// Whether a decrypted frame comes from the member that it names, is not a replay, is well formed, and is within the sender's rate
    /// limit.
    /// </summary>
    private bool IsAuthentic(Frame frame, SecurityAssociation association, in SealHeader header, bool isWhole, ulong now)
    {
        var sender = isWhole ? Introduced(frame.From, now) : null;
        if ((sender is null && !_node.TryRecognise(frame.From, out sender)) || IsKeptOut(sender!.Record.Peer))
        {
            Counters.Strangers += isWhole ? 1 : 0;
            return false;
        }

        if (header.Kind == SealHeader.Introducing)
        {
            if (!header.Session.SequenceEqual(sender.Session.Span))
            {
                // The frame's session key differs from the one in the sender's record: the frame is forged, or the record is out of date.
                Counters.Forged += isWhole ? 1 : 0;
                return false;
            }

            _seal.Keep(header, association);
        }

        if (!association.TryTake(header.Number))
        {
            Counters.Replayed += isWhole ? 1 : 0;
            return false;
        }

        if (!isWhole)
        {
            _node.PeerScores.Blame(frame.From, Offence.Malformed);
            return false;
        }

        if (!_node.PeerScores.TryFrame(frame.From))
        {
            Counters.Excess++;
            return false;
        }

        return true;
    }

    /// <summary>
    /// Whether an unsealed frame is a valid introduction. Only the signed records in it can be trusted. It may introduce its sender and
    /// request a page of the member list, which is sent to the address in the sender's own record.
    /// </summary>
    private bool IsIntroduction(Frame frame, ulong now)
    {
        if (
            frame.Words.Count + frame.Have.Count + frame.Want.Count + frame.Sync.Count + frame.Samples.Count > 0
            || frame.Ping != 0
            || frame.PageNext != 0
        )
        {
            Counters.Forged++;
            return false;
        }

        _parts.Messages.Clear();
        var counted = Counters.Strangers + Counters.Forged;
        if (Introduced(frame.From, now) is not null || _node.TryRecognise(frame.From, out _))
        {
            return true;
        }

        // Count the dropped frame as from an unknown sender, unless the check above has already counted it.
        Counters.Strangers += Counters.Strangers + Counters.Forged == counted ? 1 : 0;
        return false;
    }

    /// <summary>The sender's own record, if the frame contains a valid one that is new to this node; otherwise null.</summary>
    private SignedRecord? Introduced(ulong from, ulong now)
    {
        foreach (var envelope in _parts.Records)
        {
            if (!_heartbeats.TryPeek(envelope.Span, out var peer, out var server, out var seq) || peer.Tail != from)
            {
                continue;
            }

            if (!_node.IsNews(peer, seq, server))
            {
                CorrectIfReplaced(envelope.Span, Known(from)!, server, now);
                continue;
            }

            if (!_strangers.TryTake(1, TimeSpan.FromMilliseconds((long)now)))
            {
                Counters.Strangers++;
                return null;
            }

            if (!_heartbeats.TryOpen(envelope.Span, Known(from)?.Record.Profile, out var record))
            {
                Counters.Forged++;
                continue;
            }

            if (record.IsAdmitted)
            {
                return record;
            }

            Counters.Strangers++;
        }

        return null;
    }

    /// <summary>
    /// Notifies a process whose record was replaced by that of another process with the same key. Frames for that peer are encrypted for
    /// the newer process, so the older one must be told in an unencrypted frame.
    /// </summary>
    private void CorrectIfReplaced(ReadOnlySpan<byte> envelope, SignedRecord known, ServerId server, ulong now)
    {
        if (
            server != known.Record.Server
            && _corrections.TryTake(1, TimeSpan.FromMilliseconds((long)now))
            && _heartbeats.TryOpen(envelope, null, out var replaced)
            && replaced is { IsAdmitted: true, IsLeave: false }
            && replaced.Record.Peer == known.Record.Peer
        )
        {
            _node.Correct(replaced, known);
        }
    }

    /// <summary>
    /// Returns the part of an accepted frame to process: only its probe and ack if the sender's score is very low, and otherwise all of it.
    /// </summary>
    private Frame Heard(Frame frame)
    {
        if (_node.PeerScores.IsIgnored(frame.From))
        {
            Counters.Ignored++;
            var probes = (frame.Ping, frame.Ack);
            frame.Reset(frame.From);
            (frame.Ping, frame.Ack) = probes;
            return frame;
        }

        OpenRecords(frame);
        OpenMessages(frame);
        OpenSamples(frame);
        return frame;
    }

    /// <summary>Verifies the signed records of a frame, and adds those that are accepted to <c>Frame.Records</c>.</summary>
    private void OpenRecords(Frame frame)
    {
        foreach (var envelope in _parts.Records)
        {
            if (OpenRecord(frame.From, envelope.Span) is { } record)
            {
                frame.Records.Add(record);
            }
        }
    }

    private SignedRecord? OpenRecord(ulong from, ReadOnlySpan<byte> envelope)
    {
        if (!_heartbeats.TryPeek(envelope, out var peer, out var server, out var seq))
        {
            Counters.Malformed++;
            _node.PeerScores.Blame(from, Offence.Malformed);
            return null;
        }

        var known = Known(peer.Tail);
        if (known is not null && known.Record.Peer != peer)
        {
            // Two peer ids have the same last 64 bits, which frames use as a peer's name. The peer that was known first keeps the name.
            Counters.Forged++;
            return null;
        }

        if (known is not null && !_node.IsNews(peer, seq, server))
        {
            return known;
        }

        if (!_heartbeats.TryOpen(envelope, known?.Record.Profile, out var record))
        {
            Counters.Forged++;
            _node.PeerScores.Blame(from, Offence.BadSignature);
        }
        else if (!record.IsAdmitted)
        {
            // The sender's score does not fall: it may not know yet that the record's peer was revoked.
            Counters.Strangers++;
            return null;
        }

        return record;
    }

    /// <summary>Verifies the pub/sub messages that this node has not seen, and adds them to the frame.</summary>
    private void OpenMessages(Frame frame)
    {
        foreach (var envelope in _parts.Messages)
        {
            if (!_topics.TryPeek(envelope.Span, out var id))
            {
                Counters.Malformed++;
                _node.PeerScores.Blame(frame.From, Offence.Malformed);
            }
            else if (_node.IsSeen(in id))
            {
                // A duplicate. The broadcast tree needs only its id, so the signature is not checked.
                frame.Messages.Add(new TopicMessage(id, "", default, default));
            }
            else if (_topics.TryOpen(envelope.Span, out var message, out var publisher))
            {
                if (IsKeptOut(publisher))
                {
                    Counters.Strangers++;
                    continue;
                }

                frame.Messages.Add(message);
            }
            else
            {
                Counters.Forged++;
                _node.PeerScores.Blame(frame.From, Offence.BadSignature);
            }
        }
    }

    /// <summary>
    /// Verifies the records in a peer exchange (samples), except those of current members, which are known already. Removes each sample
    /// whose record is rejected.
    /// </summary>
    private void OpenSamples(Frame frame)
    {
        for (var i = frame.Samples.Count - 1; i >= 0; i--)
        {
            if (_parts.Samples[i].Length == 0 || _node.TryGet(frame.Samples[i].Digest.Tail, out _))
            {
                continue;
            }

            var record = OpenRecord(frame.From, _parts.Samples[i].Span);
            if (record?.Tail == frame.Samples[i].Digest.Tail)
            {
                frame.Samples[i] = new Sample(Digest.Of(record), frame.Samples[i].Hop, record);
            }
            else
            {
                frame.Samples.RemoveAt(i);
            }
        }
    }

    private bool IsKeptOut(in PeerId peer) => _admission.Refuse(peer, default, asNode: true) is not null;

    private SignedRecord? Known(ulong tail) => _node.TryRecognise(tail, out var record) ? record : null;
}
