using Wetware.Host.Services.Queues.Local;
using Wetware.Queue;

namespace Wetware.Host.Control.Members;

/// <summary>Names the damaged messages and values in a backup.</summary>
internal static class BackupDamage
{
    /// <summary>The maximum number of damaged items of one group that get a warning each.</summary>
    private const int NamedMax = 16;

    private const string Damaged = "damaged in the backup";

    /// <summary>How long the search for damage in one group can delay a backup. Then the search ends, with a warning.</summary>
    private static readonly TimeSpan s_searchMax = TimeSpan.FromMinutes(1);

    /// <summary>
    /// Verifies the payloads that the node has neither written nor scrubbed since it started, and returns a warning for each damaged one.
    /// New damage fails the checksums of the copy, but a payload that was marked as lost before the last restart passes them.
    /// </summary>
    public static async Task<List<string>> FindAsync(ReplicaQueues replica)
    {
        var started = replica.Replica.Loop.Time.GetTimestamp();
        var buffer = Array.Empty<byte>();
        var next = 0;
        while (
            IsInTime() && await replica.CallAsync(state => state.Repair.FindStored(next, isUnread: true)).ConfigureAwait(false) is { } chunk
        )
        {
            buffer = buffer.Length < chunk.Bytes ? new byte[chunk.Bytes] : buffer;
            if (!await Task.Run(() => chunk.Verify(buffer)).ConfigureAwait(false))
            {
                await replica.CallAsync(state => state.Repair.Report(chunk)).ConfigureAwait(false);
            }

            next = chunk.Number + 1;
        }

        var hasMore = true;
        while (hasMore && IsInTime())
        {
            hasMore = await replica.CallAsync(static state => state.Repair.Search()).ConfigureAwait(false);
        }

        var lines = await replica.CallAsync(WarningsOf).ConfigureAwait(false);
        return hasMore
            ? [.. lines, $"a part of group {replica.Group.Id} was not searched for damaged messages; 'ww verify' reads all"]
            : lines;

        bool IsInTime() => replica.Replica.Loop.Time.GetElapsedTime(started) < s_searchMax;
    }

    /// <summary>Whether a warning of a group's copy names damage. Other nodes send their warnings as text.</summary>
    public static bool IsDamage(string warning) => warning.EndsWith(Damaged, StringComparison.Ordinal);

    /// <summary>One warning for each known damaged message or value, up to <c>NamedMax</c>, and one with the number of the rest.</summary>
    public static List<string> WarningsOf(QueueMachine state)
    {
        var repair = state.Repair;
        List<string> lines = [.. repair.List(0, NamedMax).Select(static damaged => $"{damaged.Name} is {Damaged}")];
        if (repair.Count > NamedMax)
        {
            lines.Add($"at least {repair.Count - NamedMax} more messages and values are {Damaged}");
        }

        return lines;
    }
}
