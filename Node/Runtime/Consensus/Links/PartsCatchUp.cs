using Wetware.Core;
using Wetware.Raft.Log;
using Parts = Wetware.Protocol.Wire.Consensus.Parts;

namespace Wetware.Host.Consensus.Links;

/// <summary>Downloads a leader's snapshot while the replica runs, if it fits beside the replica's own state.</summary>
internal static class PartsCatchUp
{
    /// <summary>How long a node runs before it restarts to make room, so that it is up most of the time even if that keeps failing.</summary>
    private const long RunMillisecondsMin = 20_000;

    /// <summary>Gives a writer the data of a snapshot. After a failure, the writer is disposed of.</summary>
    /// <exception cref="WetwareException">The snapshot does not fit, is malformed, or its sender has gone.</exception>
    public static async Task RunAsync(
        RaftLoop loop,
        WriteAheadLog log,
        GroupId group,
        Parts.Client source,
        long size,
        SnapshotWriter writer,
        CancellationToken stop
    )
    {
        var isDone = false;
        try
        {
            using var download = new PartsDownload(source, size, log, group, loop.Time);
            await download.BeginAsync(stop).ConfigureAwait(false);
            if (await download.MeasureLackAsync(writer, stop).ConfigureAwait(false) is > 0 and var lack)
            {
                _ = await loop.CallAsync(group, () => TryRestart(loop, log, group, download, lack)).ConfigureAwait(false);
                throw Refusal(lack);
            }

            await download.RunAsync(writer, stop).ConfigureAwait(false);
            isDone = true;
        }
        catch (Exception failure) when (failure is InvalidDataException or IOException or OperationCanceledException)
        {
            throw new WetwareException(FailureReason.Failed, $"the snapshot was not received: {failure.Message}", failure);
        }
        finally
        {
            if (!isDone)
            {
                writer.Dispose();
            }
        }
    }

    public static DiskFullException Refusal(long lack) => new($"the receiver's disk needs {(lack >> 20) + 1} MiB more for the snapshot");

    /// <summary>
    /// If the snapshot fits in the place of the replica's state, ends the Raft loop. The next start replaces the state before it loads it.
    /// </summary>
    private static bool TryRestart(RaftLoop loop, WriteAheadLog log, GroupId group, PartsDownload download, long lack)
    {
        log.Snapshots.DeletePartial();
        if (
            loop.Now < RunMillisecondsMin
            || log.Group(group).LatestSnapshot is not { } own
            || download.MeasureObsolete(own.Metadata) < lack
        )
        {
            return false;
        }

        log.Snapshots.MarkOutdated(group, isOutdated: true);
        throw new RestartException(
            $"the snapshot of group {group} fits only in the place of its outdated state, which a start replaces",
            null
        );
    }
}
