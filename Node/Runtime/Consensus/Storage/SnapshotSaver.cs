using System.Buffers;
using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Raft;
using Wetware.Raft.Log;

namespace Wetware.Host.Consensus.Storage;

/// <summary>
/// Writes the snapshots of this node's own state on another thread. A failure does not stop the node, because the log still has all
/// entries. Owned by the Raft loop.
/// </summary>
internal sealed class SnapshotSaver(SnapshotStore snapshots, ILogScheduler work, ILogger logger)
{
    /// <summary>The minimum time between two logged failures, in ticks. On a full disk, each group fails twice a second.</summary>
    private const int ReportIntervalTicks = 200;

    private readonly List<SnapshotWriter> _writers = [];
    private int _ticksUntilReport;

    /// <summary>The number of snapshots in progress.</summary>
    public int Count => _writers.Count;

    /// <inheritdoc cref="SpaceDemand.WrittenBytes"/>
    public long WrittenBytes => Count == 0 ? 0 : _writers.Sum(static writer => writer.WrittenBytes);

    /// <inheritdoc cref="ILogWriter.StoreSnapshot"/>
    public void Save(GroupId group, in SnapshotMetadata metadata, Action<IBufferWriter<byte>> write, Action<Snapshot?> then)
    {
        try
        {
            // The Raft loop owns the list of snapshots, so the writer is created here. Only the data is written on the other thread.
            var writer = snapshots.BeginAnew(group, metadata);
            _writers.Add(writer);
            work.Store(group, () => Write(writer, write, End));

            void End(Snapshot? stored)
            {
                _writers.Remove(writer);
                then(stored);
            }
        }
        catch (Exception failure) when (failure is IOException or LogException)
        {
            Fail(failure, then);
        }
    }

    public void Tick() => _ticksUntilReport = Math.Max(0, _ticksUntilReport - 1);

    /// <summary>Runs on the other thread, and returns the rest of the work for the Raft loop.</summary>
    private Action Write(SnapshotWriter begun, Action<IBufferWriter<byte>> write, Action<Snapshot?> then)
    {
        try
        {
            using var writer = begun;
            var output = new SnapshotOutput(writer);
            write(output);
            output.Flush();
            var stored = writer.Complete();
            return () => then(stored);
        }
        catch (Exception failure) when (failure is IOException or LogException or UnauthorizedAccessException)
        {
            return () => Fail(failure, then);
        }
    }

    private void Fail(Exception failure, Action<Snapshot?> then)
    {
        if (_ticksUntilReport == 0)
        {
            _ticksUntilReport = ReportIntervalTicks;
            Log.SnapshotFailed(logger, failure.Message);
        }

        if (failure is DiskFullException)
        {
            DeletePartial();
        }

        then(null);
    }

    /// <summary>Deletes incomplete snapshots. One that has failed on a full disk holds the last free bytes, which the log needs.</summary>
    private void DeletePartial()
    {
        try
        {
            snapshots.DeletePartial();
        }
        catch (IOException failure)
        {
            Log.NotReclaimed(logger, failure.Message);
        }
    }
}
