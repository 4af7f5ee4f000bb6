using System.Buffers;
using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Core;
using Wetware.Host.Consensus.Storage;
using Wetware.Protocol;
using Wetware.Queue;
using Wetware.Raft;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Files;
using Wetware.Testing.Disks;

namespace Wetware.Fuzz.Raft.Storage;

/// <summary>
/// A <c>QueueMachine</c> on a write-ahead log, as a node has it, but with sizes so small that a few commands fill chunks, segments and
/// parts of the index.
/// </summary>
internal sealed class StoredReplica : IDisposable
{
    public const int SegmentBytes = 64 << 10;
    public const int ChunkBytes = 4 << 10;

    private static readonly GroupId s_group = new(1);

    /// <summary>Opens the log, and creates an empty queue state. The caller loads the snapshot, and applies the entries after it.</summary>
    public StoredReplica(SimulatedDisk disk)
    {
        Log = WriteAheadLog.Open(
            disk,
            new LogOptions
            {
                Identity = new(1, new(1), 1),
                SegmentBytes = SegmentBytes,
                SectorBytes = 512,
                CacheBytes = 0,
            }
        );
        Machine = new(
            new PayloadOptions(4 * ChunkBytes, () => new LateFiles(Log.Snapshots.Parts))
            {
                ChunkBytes = ChunkBytes,
                CopiedBytesMax = 2 * ChunkBytes,
                LoggedPayloadBytesMin = 16,
                IndexPartOffsetsLog = 8,
            }
        );
    }

    public WriteAheadLog Log { get; }

    public QueueMachine Machine { get; }

    public GroupLog Group => Log.Group(s_group);

    public void Dispose()
    {
        Machine.Dispose();
        Log.Dispose();
    }

    /// <summary>Loads the latest snapshot, if there is one.</summary>
    /// <param name="isReceived">Whether it comes as plain bytes, as from another member.</param>
    public void Load(bool isReceived)
    {
        if (Group.LatestSnapshot is { } snapshot)
        {
            var stored = new StoredState(Log.Snapshots.Open(s_group, snapshot), NullLogger.Instance);
            Machine.Restore(isReceived ? new BytesInMemory(BytesInMemory.ReadAll(stored)) : stored);
        }
    }

    /// <summary>Makes a command durable.</summary>
    public void Append(byte[] command)
    {
        Group.Append([new Entry(new Term(1), Group.StoredLast.Next, EntryType.Normal, command)]);
        Log.Commit();
    }

    /// <summary>Applies the next entry of the log, and returns it with its reply.</summary>
    public (byte[] Command, byte[] Reply) ApplyNext()
    {
        var index = Machine.Applied.Next;
        var command = Group.ReadStored(index)!.Value.Data;
        var reply = new ArrayBufferWriter<byte>();
        Machine.Apply(new CommittedCommand(index, Time: index.Value, command) { Position = Group.PositionOf(index) }, reply);
        return (command.ToArray(), reply.WrittenSpan.ToArray());
    }

    public void RaiseFormat() => FolderLevel.Mark(Log, ClusterLevel.Max);

    /// <summary>Stores a snapshot, and frees the log before it.</summary>
    /// <param name="meanwhile">Runs between the capture and the writing.</param>
    public void Store(Action meanwhile)
    {
        var index = Machine.Applied;
        var capture = Machine.Capture();
        try
        {
            using var writer = Log.Snapshots.Begin(s_group, new(index, new(1), ConfState.OfVoters(new NodeId(1))));
            meanwhile();
            var output = new SnapshotOutput(writer);
            capture.Write(output);
            output.Flush();
            Group.Offer(writer.Complete());
        }
        finally
        {
            capture.Release();
        }

        Machine.Compact();
        Group.Compact(index);
        Log.Commit();
        Log.Snapshots.Prune(Group);
        Log.Room.Reclaim();
    }

    /// <summary>
    /// Writes a file only when <c>QueueMachine</c> polls for the result, and sometimes reports that the write has not finished.
    /// </summary>
    private sealed class LateFiles(PartStore parts) : IPayloadFiles
    {
        private readonly Queue<(long Write, ReadOnlyMemory<byte> Bytes, List<LogExtent> Logged)> _waiting = new();
        private int _questions;

        public void Write(long write, ReadOnlyMemory<byte> bytes) => Write(write, bytes, []);

        public void Write(long write, ReadOnlyMemory<byte> bytes, List<LogExtent> logged) => _waiting.Enqueue((write, bytes, logged));

        public bool TryEnd(out long write, out IStoredBytes? file)
        {
            write = 0;
            file = null;
            if (++_questions % 3 == 0 || !_waiting.TryDequeue(out var next))
            {
                return false;
            }

            write = next.Write;
            try
            {
                file = parts.Write(next.Bytes.Span, [.. next.Logged]);
            }
            catch (DiskFullException)
            {
                // The chunk stays in memory.
            }

            return true;
        }

        public void Read(IStoredBytes file, long position, Memory<byte> destination) => file.Read(position, destination.Span);

        public void Expect(IStoredBytes file) { }

        public void Dispose() { }
    }
}
