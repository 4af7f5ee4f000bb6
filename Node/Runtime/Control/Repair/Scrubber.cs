using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Core.Files;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Storage;
using Wetware.Host.Control.Backup;
using Wetware.Host.Platform.Storage;
using Wetware.Host.Replication;
using Wetware.Host.Services.Blobs;
using Wetware.Host.Services.Queues.Local;
using Wetware.Protocol.Members;
using Wetware.Raft.Log;

namespace Wetware.Host.Control.Repair;

/// <summary>
/// Reads the data at rest, so that damage is found while other copies exist: payloads, files of the indexes, snapshots, the log, blobs
/// and small files. The Raft loop only locates the data; other threads read it. Between its passes over the data, the scrubber holds one
/// timer and no buffers.
/// </summary>
/// <remarks>
/// Invariants:
/// 1. Each step of a pass moves forward, to a higher chunk of payloads or a higher log index, so the pass ends.
/// 2. A log entry is reported only if it is among those that the step has located, and a second read on the Raft loop fails too. Suppose
///    the loop locates entries 10 to 20, and then moves them to a new segment and reuses the old one. The first read finds other bytes in
///    the place of entry 20. The second read finds the entry in its new place, so nothing is reported.
/// </remarks>
/// <param name="loop">The Raft loop, which owns the log and the replicated states.</param>
/// <param name="log">The log.</param>
/// <param name="router">Has the replicas of this node.</param>
/// <param name="blobs">Returns the folder with the blocks of blobs; null if the node has none.</param>
/// <param name="repair">Is told of damaged log entries. The readers of other files report damage themselves.</param>
/// <param name="logger">Logs each pass.</param>
internal sealed class Scrubber(
    RaftLoop loop,
    WriteAheadLog log,
    GroupRouter router,
    Func<BlockFolder?> blobs,
    DamageRepair repair,
    ILogger logger
)
{
    /// <summary>Each read counts as at least this many bytes, so that the rate also limits the reads of small files.</summary>
    private const int ReadBytesMin = 16 << 10;

    /// <summary>The maximum bytes of log entries that are read in one step.</summary>
    private const int EntryBytesMax = 256 << 10;

    /// <summary>The delay of the first pass, so that it does not compete with the start of the node for the disk.</summary>
    private static readonly TimeSpan s_firstAfter = TimeSpan.FromSeconds(10);

    /// <summary>The shortest pause of the rate limiter. Shorter pauses are added up, so that the node wakes less often.</summary>
    private static readonly TimeSpan s_pauseMin = TimeSpan.FromMilliseconds(50);

    private byte[] _buffer = [];
    private TimeSpan _pause;
    private long _bytes;

    /// <summary>The maximum read rate, in bytes per second.</summary>
    public required long BytesPerSecond { get; init; }

    /// <summary>The node's data folder.</summary>
    public required DataFolder Folder { get; init; }

    public required FolderLevel Level { get; init; }

    /// <summary>
    /// Whether the node's key is in the data folder. A key elsewhere is not verified, because it may be available only during the start.
    /// </summary>
    public required bool HasKeyInFolder { get; init; }

    /// <summary>Runs passes until the node stops.</summary>
    /// <param name="interval">From the end of a pass to the start of the next; zero for no passes.</param>
    /// <param name="stop">Ends them.</param>
    public async Task RunAsync(TimeSpan interval, CancellationToken stop)
    {
        // With a new log, the first pass waits a full interval: an early one would only read back what the node has just written.
        for (
            var wait = interval < s_firstAfter || log.Recovery.IsFresh ? interval : s_firstAfter;
            interval > TimeSpan.Zero;
            wait = interval
        )
        {
            await Task.Delay(wait, loop.Time, stop).ConfigureAwait(false);
            var started = loop.Time.GetTimestamp();
            try
            {
                await PassAsync(stop).ConfigureAwait(false);
                Metrics.Passes.Add(1);
                Log.Scrubbed(logger, _bytes >> 20, (long)loop.Time.GetElapsedTime(started).TotalSeconds);
            }
            catch (Exception failure) when (failure is WetwareException or IOException or LogException or UnauthorizedAccessException)
            {
                stop.ThrowIfCancellationRequested();
                Log.ScrubFailed(logger, failure.Message);
            }

            _buffer = [];
            _bytes = 0;
        }
    }

    private async Task PassAsync(CancellationToken stop)
    {
        await Task.Run(EvictFiles, stop).WaitAsync(stop).ConfigureAwait(false);
        log.Snapshots.Parts.BeginScrub();
        foreach (var replica in router.ListQueues())
        {
            await ScrubPayloadsAsync(replica, stop).ConfigureAwait(false);
        }

        foreach (var part in log.Snapshots.Parts.OpenUnverified())
        {
            using (part)
            {
                await ReadAsync(part.Length, () => AwaitedRead.TryRead(part, 0, Buffer((int)part.Length)), stop).ConfigureAwait(false);
            }
        }

        foreach (var group in await OnLoopAsync(() => log.Groups.ToArray()).ConfigureAwait(false))
        {
            await ScrubSnapshotAsync(group, stop).ConfigureAwait(false);
            await ScrubEntriesAsync(group, stop).ConfigureAwait(false);
        }

        var folder = blobs();
        foreach (var block in folder is null ? [] : BlockFile.List(folder.FullPath))
        {
            // A block that looks damaged may only have been incomplete. So the blob store reads it again, and deletes it if it is really
            // damaged.
            if (await ReadAsync(block.Bytes, () => block.IsDamaged() && folder!.Read(block.Cid) is null, stop).ConfigureAwait(false))
            {
                Metrics.Found.Add(1);
                Log.BlockDamaged(logger, block.Cid.ToString());
            }
        }

        await ScrubMetadataAsync(stop).ConfigureAwait(false);
    }

    /// <summary>
    /// Drops the files from the page cache, which would hide damage on the disk. Snapshot parts and blobs can be many, so each of those is
    /// dropped only just before it is read.
    /// </summary>
    private void EvictFiles()
    {
        foreach (var path in Folder.Files)
        {
            if (Path.GetExtension(path) != ".part" && Path.GetFileName(path) != "lock")
            {
                FileCache.Evict(path);
            }
        }
    }

    private async Task ScrubMetadataAsync(CancellationToken stop)
    {
        var problems = await ReadAsync(0, () => FolderFiles.VerifySmallFiles(Folder.FullPath, log.Identity, HasKeyInFolder), stop)
            .ConfigureAwait(false);
        foreach (var problem in problems)
        {
            Metrics.Found.Add(1);
            Log.FileDamaged(logger, problem);
        }

        foreach (var piece in await OnLoopAsync(log.LocateMetadata).ConfigureAwait(false))
        {
            if (
                await ReadAsync(0, piece.IsDamaged, stop).ConfigureAwait(false)
                && await OnLoopAsync(() => Level.Repair(piece)).ConfigureAwait(false)
            )
            {
                Metrics.Found.Add(1);
                Metrics.Repaired.Add(1);
                Log.MetadataRepaired(logger, piece.Name);
            }
        }
    }

    private async Task ScrubPayloadsAsync(ReplicaQueues replica, CancellationToken stop)
    {
        var next = 0;
        while (await replica.CallAsync(state => state.Repair.FindStored(next)).ConfigureAwait(false) is { } chunk)
        {
            Invariant.Check(chunk.Number >= next);
            if (!await ReadAsync(chunk.Bytes, () => chunk.Verify(Buffer(chunk.Bytes)), stop).ConfigureAwait(false))
            {
                await replica.CallAsync(state => state.Repair.Report(chunk)).ConfigureAwait(false);
            }

            next = chunk.Number + 1;
        }
    }

    private async Task ScrubSnapshotAsync(GroupLog group, CancellationToken stop)
    {
        try
        {
            using var reader = await OnLoopAsync(() => group.LatestSnapshot is { } latest ? log.Snapshots.Open(group.Id, latest) : null)
                .ConfigureAwait(false);
            for (var (at, bytes) = (0L, 1); reader is not null && bytes > 0; at += bytes)
            {
                var position = at;
                bytes = await Task.Run(() => reader.VerifyOwn(position), stop).WaitAsync(stop).ConfigureAwait(false);
                await PauseAsync(bytes, stop).ConfigureAwait(false);
            }
        }
        catch (Exception failure) when (failure is LogFormatException or FileNotFoundException)
        {
            // The reader has already reported the damage. The repair replaces the whole snapshot, so the rest need not be read.
        }
    }

    private async Task ScrubEntriesAsync(GroupLog group, CancellationToken stop)
    {
        // Entries that arrive during the pass have just been written, and must not keep it from ending.
        var next = LogIndex.Zero;
        var last = await OnLoopAsync(() => group.LastIndex).ConfigureAwait(false);
        while (next <= last && await OnLoopAsync(() => group.Locate(next, EntryBytesMax)).ConfigureAwait(false) is { } entries)
        {
            Invariant.Check(entries.Next > next);
            if (await ReadAsync(entries.Bytes, entries.FindDamaged, stop).ConfigureAwait(false) is { } index)
            {
                Invariant.Check(index >= next && index < entries.Next);
                if (await OnLoopAsync(() => group.Locate(index, bytesMax: 0)?.FindDamaged() == index).ConfigureAwait(false))
                {
                    repair.ReportEntry(group.Id, index);
                }
            }

            next = entries.Next;
        }
    }

    private Task<T> OnLoopAsync<T>(Func<T> call) => loop.CallAsync(GroupInfo.First, call);

    /// <summary>
    /// Runs a read on the thread pool, and then pauses to keep to <c>BytesPerSecond</c>. A disk that hangs does not keep the node from
    /// stopping.
    /// </summary>
    private async Task<T> ReadAsync<T>(long bytes, Func<T> read, CancellationToken stop)
    {
        var result = await Task.Run(read, stop).WaitAsync(stop).ConfigureAwait(false);
        await PauseAsync(bytes, stop).ConfigureAwait(false);
        return result;
    }

    private Task PauseAsync(long bytes, CancellationToken stop)
    {
        Metrics.Scrubbed.Add(bytes);
        _bytes += bytes;
        _pause += TimeSpan.FromSeconds((double)Math.Max(bytes, ReadBytesMin) / BytesPerSecond);
        if (_pause < s_pauseMin)
        {
            return Task.CompletedTask;
        }

        (var pause, _pause) = (_pause, TimeSpan.Zero);
        return Task.Delay(pause, loop.Time, stop);
    }

    private Span<byte> Buffer(int bytes) =>
        (_buffer = _buffer.Length < bytes ? LargeArrays.AllocateRounded(bytes) : _buffer).AsSpan(0, bytes);
}
