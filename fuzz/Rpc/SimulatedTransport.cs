using Wetware.Rpc;
using Wetware.Rpc.Transport;

namespace Wetware.Fuzz.Rpc;

/// <summary>
/// One side of a connection whose messages move only when the test moves them, one at a time, on the test's thread. So the run depends only
/// on the seed.
/// </summary>
internal sealed class SimulatedTransport : FrameTransport
{
    private readonly Queue<byte[]> _sent = new();
    private ITransportSink? _sink;

    public override string Peer => "simulated";

    /// <summary>The owner of this side, for the test.</summary>
    public object? Tag { get; set; }

    /// <summary>The other side.</summary>
    public SimulatedTransport Other { get; private set; } = null!;

    /// <summary>Whether a message of this side has not arrived yet.</summary>
    public bool HasSent => _sent.Count > 0;

    /// <summary>How often this side has written. Only a flush writes, so a forgotten one shows as a call without an end.</summary>
    public int Writes { get; private set; }

    public static (SimulatedTransport One, SimulatedTransport Other) Pair()
    {
        var one = new SimulatedTransport();
        var other = new SimulatedTransport { Other = one };
        one.Other = other;
        return (one, other);
    }

    /// <summary>Delivers the next message of this side to the other side.</summary>
    /// <param name="breaksOrder">Whether to deliver the message after it first.</param>
    public void Move(bool breaksOrder = false)
    {
        var bytes = _sent.Dequeue();
        if (breaksOrder && _sent.TryDequeue(out var next))
        {
            Other.Receive(next);
        }

        Other.Receive(bytes);
    }

    /// <summary>Delivers all messages of this side as one batch.</summary>
    public void MoveAll()
    {
        var all = _sent.ToArray();
        _sent.Clear();
        Other.Receive(all);
    }

    /// <summary>Delivers a batch of messages to this side.</summary>
    public void Receive(params ReadOnlySpan<byte[]> messages)
    {
        _sink!.BatchStarts();
        foreach (var bytes in messages)
        {
            var frame = Frame.Rent(bytes.Length);
            bytes.CopyTo(frame.Bytes, 0);
            _sink.Received(frame);
        }

        _sink.BatchEnds(partialBytes: 0);
    }

    /// <summary>Cuts the line. Messages in flight are lost.</summary>
    public void Cut()
    {
        _sink!.Ended(new CloseReason(CloseKind.PeerClosed, "cut"));
        Other._sink!.Ended(new CloseReason(CloseKind.PeerClosed, "cut"));
    }

    internal override void Start(ITransportSink sink) => _sink = sink;

    internal override void Close() => HasStopped();

    internal override void Flush()
    {
        if (!_sink!.HasOutgoing)
        {
            return;
        }

        Writes++;
        foreach (var message in _sink.TakeOutgoing([]))
        {
            using var stream = new MemoryStream();
            var header = new byte[FramedMessage.HeaderBytes(message.SegmentCount)];
            message.WriteHeader(header);
            stream.Write(header);
            for (var i = 0; i < message.SegmentCount; i++)
            {
                stream.Write(message.SegmentBytes(i));
            }

            _sent.Enqueue(stream.ToArray());
            _sink.Written(message.HeapBytes);
            message.Release();
        }
    }
}
