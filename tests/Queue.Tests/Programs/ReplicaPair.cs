using System.Buffers;
using Wetware.Protocol.Queues;

namespace Wetware.Queue.Tests.Programs;

/// <summary>Two replicas that must always agree. The second one is sometimes restored from a snapshot.</summary>
internal sealed class ReplicaPair
{
    private readonly Replica _first = new();
    private readonly Replica _second = new();
    private (QueueCapture Capture, byte[] Expected)? _captured;

    public QueueReply Apply(ulong time, ReadOnlySpan<byte> command)
    {
        var before = (_second.Machine.Digest, Content: Content(_second));
        var reply = _first.Apply(time, command);
        _second.Apply(time, command);
        _first.Machine.CheckInvariants();
        var isChanged = !before.Content.AsSpan().SequenceEqual(Content(_second));
        Assert.True(isChanged == (before.Digest != _second.Machine.Digest), $"changed: {isChanged}, and the digest says otherwise");
        Assert.Equal(_first.LastReply, _second.LastReply);
        Assert.Equal(_first.Machine.Digest, _second.Machine.Digest);
        return reply;
    }

    public QueueStats Stats(int queue) => _first.Stats(new QueueId((uint)queue));

    public QueueAnswer Ask(QueueQuery query) => _first.Ask(query);

    /// <summary>Restores the second replica from its own snapshot.</summary>
    public void Restart()
    {
        _second.Reincarnate();
        Assert.Equal(_first.Machine.Digest, _second.Machine.Digest);
        Assert.Equal(_first.Machine.Applied, _second.Machine.Applied);
        // The digest has only the hashes of large values.
        Assert.Equal(ModelKeys.Text(_first.Ask(QueueQuery.List(default)).Keys), ModelKeys.Text(_second.Ask(QueueQuery.List(default)).Keys));
    }

    /// <summary>Captures the first replica's state.</summary>
    public void Capture()
    {
        var expected = _first.Snapshot();
        _captured = (_first.Machine.Capture(), expected);
    }

    /// <summary>Writes the captured state, and checks that it has not changed.</summary>
    public void Write()
    {
        var (capture, expected) = _captured!.Value;
        var written = new ArrayBufferWriter<byte>();
        capture.Write(written);
        Assert.Equal(expected, written.WrittenSpan.ToArray());
        capture.Release();
    }

    /// <summary>A snapshot without the applied index, the digest and the checksum.</summary>
    private static byte[] Content(Replica replica)
    {
        var snapshot = replica.Snapshot();
        var fields = (int)BitConverter.ToUInt64(snapshot, snapshot.Length - 12);
        return [.. snapshot[..fields], .. snapshot[(fields + 16)..^4]];
    }
}
