using System.Runtime.InteropServices;
using Wetware.Rpc;
using Wetware.Rpc.Transport;

namespace Wetware.Fuzz.Rpc;

/// <summary>
/// One side of a connection whose messages move only when the test moves them, on the test's thread. So the run depends only on the seed.
/// Like a socket on a poller, it writes and reads frames in parts, and returns its buffers to a shared pool between two events.
/// </summary>
internal sealed class SimulatedTransport : FrameTransport
{
    private const int WriteBytesMax = 300;

    private readonly Queue<byte[]> _sent = new();
    private readonly FrameAssembler _frames = new(Wetware.Rpc.Limits.FrameBytesMax, mayRest: true);
    private readonly SendBatch _batch = new();
    private ITransportSink? _sink;
    private bool _isWriting;

    // The bytes of the first sent message that have arrived.
    private int _moved;

    public override string Peer => "simulated";

    /// <summary>The owner of this side, for the test.</summary>
    public object? Tag { get; set; }

    /// <summary>The other side.</summary>
    public SimulatedTransport Other { get; private set; } = null!;

    /// <summary>Whether a message of this side has not arrived yet.</summary>
    public bool HasSent => _sent.Count > 0;

    /// <summary>Whether a message waits for a write. Between two events, that is a forgotten flush.</summary>
    public bool HasUnwritten => _sink!.HasOutgoing && !Stopped.IsCompleted;

    /// <summary>How often this side has written. Only a flush writes, so a forgotten one shows as a call that never completes.</summary>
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
        var isWhole = _moved == 0;
        var bytes = Take(_sent.Peek().Length - _moved);
        if (breaksOrder && isWhole && _sent.TryDequeue(out var next))
        {
            Other.Receive(next);
        }

        Other.Receive(bytes);
    }

    /// <summary>Delivers all messages of this side as one batch.</summary>
    public void MoveAll() => MoveBytes(int.MaxValue);

    /// <summary>Delivers bytes of this side as one batch, which can begin and end inside frames.</summary>
    public void MoveBytes(int countMax) => Other.Receive(Take(countMax));

    /// <summary>
    /// Cuts the connection while the other side is receiving a batch of up to <c>arrivingBytesMax</c> from this side. The other messages in
    /// flight are lost.
    /// </summary>
    public void Cut(int arrivingBytesMax)
    {
        Other.BeginBatch(Take(arrivingBytesMax));
        Other._sink!.Ended(new CloseReason(CloseKind.PeerClosed, "cut"));
        _sink!.Ended(new CloseReason(CloseKind.PeerClosed, "cut"));
    }

    internal override void Start(ITransportSink sink) => _sink = sink;

    internal override void Close()
    {
        Flush();
        HasStopped();
    }

    internal override void Flush()
    {
        if (!_sink!.HasOutgoing || _isWriting)
        {
            return;
        }

        // Releasing a written message can send more.
        _isWriting = true;
        Writes++;
        var written = new List<byte>();
        for (_batch.Refill(_sink); !_batch.IsEmpty; _batch.Refill(_sink))
        {
            var count = Math.Min(_batch.Buffers[0].Count, WriteBytesMax);
            written.AddRange(_batch.Buffers[0].AsSpan(0, count));
            _batch.Written(count, _sink);
        }

        _batch.Rest();
        _isWriting = false;
        for (var rest = CollectionsMarshal.AsSpan(written); !rest.IsEmpty; rest = rest[FrameBytes(rest)..])
        {
            _sent.Enqueue(rest[..FrameBytes(rest)].ToArray());
        }
    }

    private static int FrameBytes(ReadOnlySpan<byte> bytes)
    {
        var table = MemoryMarshal.Cast<byte, int>(bytes);
        return FramedMessage.HeaderBytes(table[0] + 1) + (table.Slice(1, table[0] + 1).ToArray().Sum() * sizeof(ulong));
    }

    private byte[] Take(int countMax)
    {
        var taken = new List<byte>();
        while (taken.Count < countMax && _sent.TryPeek(out var message))
        {
            var count = Math.Min(message.Length - _moved, countMax - taken.Count);
            taken.AddRange(message.AsSpan(_moved, count));
            _moved = (_moved + count) % message.Length;
            if (_moved == 0)
            {
                _sent.Dequeue();
            }
        }

        return [.. taken];
    }

    private void Receive(byte[] bytes)
    {
        BeginBatch(bytes);
        _sink!.BatchEnds(_frames.PartialBytes);
        _frames.Rest();
    }

    private void BeginBatch(ReadOnlySpan<byte> bytes)
    {
        _sink!.BatchStarts();
        while (!bytes.IsEmpty)
        {
            var count = Math.Min(bytes.Length, _frames.Free.Length);
            bytes[..count].CopyTo(_frames.Free.Span);
            bytes = bytes[count..];
            _frames.Filled(count);
            while (_frames.TryTake(out var frame))
            {
                _sink.Received(frame!);
            }
        }
    }
}
