using System.Buffers;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Queue;

/// <summary>The state from which a new cluster starts: it has a cluster level (format version), and no queues or keys.</summary>
internal static class BlankState
{
    /// <summary>
    /// Its digest (state hash) at each cluster level, starting with level 1. Each digest is part of its level's format, and so must never
    /// change.
    /// </summary>
    public static ReadOnlySpan<ulong> Digests =>
        [
            0xc5daf82c7dfe672a,
            0x794d449b3cceed5a,
            0xbf06738eff5f4c49,
            0x52b63c7dbeaff1f9,
            0x986deb6f613850e8,
            0x0b93b7de2008c618,
            0x881127c5f192c070,
            0x3b83e3b4b0e175a0,
            0x61489ea67373d496,
            0x14ff5b1532425ac7,
            0x5aa01608f6d33935,
        ];

    /// <summary>Computes the digest and the snapshot of the blank state at a cluster level.</summary>
    public static (ulong Digest, byte[] Snapshot) At(int level)
    {
        var command = new ArrayBufferWriter<byte>();
        QueueCodec.Encode(QueueCommand.RaiseLevel(level), 0, 0, command);
        using var machine = new QueueMachine();
        machine.Apply(new LogIndex(1), time: 0, command.WrittenSpan, new ArrayBufferWriter<byte>());
        Invariant.Check(machine.Level == level);
        var snapshot = new ArrayBufferWriter<byte>();
        machine.Snapshot(snapshot);
        return (machine.Digest, snapshot.WrittenSpan.ToArray());
    }
}
