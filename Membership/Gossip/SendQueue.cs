using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Membership.Gossip.Pex;

namespace Wetware.Membership.Gossip;

/// <summary>
/// Collects outgoing data for each member into few frames (gossip packets). Urgent data is sent as soon as the node has handled the current
/// event, such as a received frame. The rest waits for the next tick, to share a frame.
/// </summary>
internal sealed class SendQueue(ulong self, GossipOptions options)
{
    /// <summary>The size that a record adds to a frame in bytes, besides its signed bytes.</summary>
    private const int RecordOverhead = 8;

    private const int WordBytes = 24;
    private const int DigestBytes = 14;
    private const int SampleBytes = 20;
    private const int FrameOverhead = 48;

    /// <summary>The most sent frames that are kept for reuse. One event rarely fills more.</summary>
    private const int SparesMax = 64;

    private readonly Stack<Frame> _spares = new();
    private readonly Dictionary<ulong, Frame> _open = [];
    private readonly Queue<(ulong To, Frame Frame)> _closed = new();
    private readonly Queue<Outgoing> _strangers = new();
    private readonly List<ulong> _urgent = [];

    /// <summary>The frame that is being filled for a member.</summary>
    internal Frame For(ulong to)
    {
        Invariant.Check(to != self);
        if (_open.TryGetValue(to, out var frame))
        {
            if (frame.SizeEstimate < options.FrameBytes)
            {
                return frame;
            }

            _closed.Enqueue((to, frame));
        }

        frame = New();
        _open[to] = frame;
        return frame;
    }

    /// <summary>The frame that is being filled for a member. It will be sent after the current event.</summary>
    internal Frame Urgent(ulong to)
    {
        if (!_urgent.Contains(to))
        {
            _urgent.Add(to);
        }

        return For(to);
    }

    internal void Say(ulong to, in Word word)
    {
        var frame = Urgent(to);
        if (!frame.Words.Contains(word))
        {
            frame.Words.Add(word);
            frame.SizeEstimate += WordBytes;
        }
    }

    internal void Send(ulong to, SignedRecord record)
    {
        var frame = For(to);
        if (frame.Records.Contains(record))
        {
            return;
        }

        if (frame.Records.Count > 0 && frame.SizeEstimate + record.Envelope.Length > options.FrameBytes)
        {
            frame.SizeEstimate = options.FrameBytes;
            frame = For(to);
        }

        frame.Records.Add(record);
        frame.SizeEstimate += record.Envelope.Length + RecordOverhead;
    }

    internal void Send(ulong to, TopicMessage message)
    {
        var frame = For(to);
        if (frame.Messages.Contains(message))
        {
            return;
        }

        if (frame.Messages.Count > 0 && frame.SizeEstimate + message.Envelope.Length > options.FrameBytes)
        {
            frame.SizeEstimate = options.FrameBytes;
            frame = For(to);
        }

        Urgent(to);
        frame.Messages.Add(message);
        frame.SizeEstimate += message.Envelope.Length + RecordOverhead;
    }

    internal void Announce(ulong to, MessageId id)
    {
        var frame = For(to);
        frame.MessagesHave.Add(id);
        frame.SizeEstimate += 2 * DigestBytes;
    }

    internal void Ask(ulong to, MessageId id)
    {
        var frame = Urgent(to);
        frame.MessagesWant.Add(id);
        frame.SizeEstimate += 2 * DigestBytes;
    }

    internal void Announce(ulong to, Digest digest)
    {
        var frame = For(to);
        frame.Have.Add(digest);
        frame.SizeEstimate += DigestBytes;
    }

    internal void Ask(ulong to, ulong tail)
    {
        var frame = Urgent(to);
        if (!frame.Want.Contains(tail))
        {
            frame.Want.Add(tail);
            frame.SizeEstimate += DigestBytes;
        }
    }

    internal void Compare(ulong to, SyncRange range)
    {
        var frame = Urgent(to);
        frame.Sync.Add(range);
        frame.SizeEstimate += 8 + (range.Prints.Count * sizeof(uint)) + (range.Digests.Count * DigestBytes);
    }

    /// <summary>Adds the request or the answer of a peer exchange.</summary>
    internal void Exchange(ulong to, List<Sample> samples, bool isAnswer)
    {
        var bytes = 0;
        foreach (var sample in samples)
        {
            bytes += SampleBytes + (sample.Record?.Envelope.Length ?? 0);
        }

        var frame = Urgent(to);
        if (frame.Samples.Count > 0 || frame.SizeEstimate + bytes > options.FrameBytes)
        {
            frame = Page(to);
        }

        frame.Samples.AddRange(samples);
        frame.IsSampleAnswer = isAnswer;
        frame.SizeEstimate += bytes;
    }

    /// <summary>A separate frame for a page of the member list, which may be longer than a datagram.</summary>
    internal Frame Page(ulong to)
    {
        var frame = New();
        _closed.Enqueue((to, frame));
        return frame;
    }

    /// <summary>Starts a frame to a node that is known only by its address.</summary>
    internal Frame Stranger(Multiaddr address)
    {
        var frame = New();
        _strangers.Enqueue(new Outgoing(null, address, frame));
        return frame;
    }

    /// <summary>Closes the urgent frames, so that they can be taken for sending.</summary>
    internal void CloseUrgent()
    {
        foreach (var to in _urgent)
        {
            var isOpen = _open.Remove(to, out var frame);
            Invariant.Check(isOpen);
            _closed.Enqueue((to, frame!));
        }

        _urgent.Clear();
    }

    /// <summary>Closes all frames, so that they can be taken for sending.</summary>
    internal void CloseAll()
    {
        foreach (var (to, frame) in _open)
        {
            _closed.Enqueue((to, frame));
        }

        _open.Clear();
        _urgent.Clear();
    }

    internal bool TryTakeStranger(out Outgoing outgoing) => _strangers.TryDequeue(out outgoing);

    internal bool TryTake(out ulong to, out Frame frame)
    {
        var any = _closed.TryDequeue(out var next);
        (to, frame) = next;
        Invariant.Check(!any || (to != self && frame.From == self));
        return any;
    }

    /// <summary>Takes back a frame that was taken for sending, and to which no reference is left.</summary>
    internal void Recycle(Frame frame)
    {
        if (_spares.Count < SparesMax)
        {
            frame.Reset(self);
            _spares.Push(frame);
        }
    }

    private Frame New()
    {
        var frame = _spares.TryPop(out var spare) ? spare : new Frame { From = self };
        frame.SizeEstimate = FrameOverhead;
        return frame;
    }
}
