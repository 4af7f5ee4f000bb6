using Wetware.Client;
using Wetware.Core;
using Wetware.Measuring.Reports;
using Wetware.Protocol.Health;

namespace Wetware.Cli.Bench;

/// <summary>Ends a run before it fills a cluster that others use. Safe for concurrent use.</summary>
/// <remarks>
/// The fullest member has 4.25 GiB free, so 4 GiB beyond its reserve. The run then stores at most 1 GiB, which it counts itself, because
/// a fast load fills a disk between two questions. It also ends when that member has less than 2.25 GiB free, whoever has used the space,
/// or when a member reports that it is near a limit.
/// </remarks>
internal sealed class ClusterRoom : IDisposable
{
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource _ended = new();
    private readonly WetwareSession _session;
    private long _freeBytesMin;
    private long _stored;
    private string? _refusal;

    private ClusterRoom(WetwareSession session) => _session = session;

    /// <summary>The bytes of payloads that the run may hold in the cluster.</summary>
    public long BytesMax { get; private set; } = BenchLimits.UncheckedBytesMax;

    /// <summary>Why the run must end; null while it may go on.</summary>
    public string? Refusal => Volatile.Read(ref _refusal);

    public CancellationToken Ended => _ended.Token;

    /// <exception cref="CommandException">The cluster has no room for a benchmark.</exception>
    public static async Task<ClusterRoom> MeasureAsync(WetwareSession session, CancellationToken stop)
    {
        var room = new ClusterRoom(session);
        try
        {
            var (free, alarm) = await room.AskAsync(stop);
            if (alarm is not null || free <= BenchLimits.ReserveBytes)
            {
                throw new CommandException($"the cluster has no room for a benchmark: {alarm ?? Low(free!.Value)}; see 'ww health'");
            }

            if (free - BenchLimits.ReserveBytes is { } spare)
            {
                room.BytesMax = spare / 4;
                room._freeBytesMin = BenchLimits.ReserveBytes + (spare / 2);
            }
            else
            {
                await Console.Error.WriteLineAsync(
                    "ww: the free space of the members is unchecked, because that needs the right 'member-admin.read'; "
                        + $"the run stores at most {Figure.Size(room.BytesMax)}",
                    CancellationToken.None
                );
            }

            return room;
        }
        catch
        {
            room.Dispose();
            throw;
        }
    }

    /// <summary>Counts bytes that the run is about to store, or with a negative number, that it has removed.</summary>
    public void Add(long bytes)
    {
        if (Interlocked.Add(ref _stored, bytes) > BytesMax)
        {
            End($"it had stored {Figure.Size(BytesMax)}, as much as it may. Use a shorter --duration, or the load 'end-to-end'");
        }
    }

    /// <summary>Asks the cluster each second, until it is cancelled.</summary>
    public async Task WatchAsync(CancellationToken stop)
    {
        while (Refusal is null)
        {
            await Task.Delay(s_pause, stop);
            try
            {
                var (free, alarm) = await AskAsync(stop);
                if (alarm is not null || free < _freeBytesMin)
                {
                    End(alarm ?? Low(free!.Value));
                }
            }
            catch (WetwareException)
            {
                // The node is away. The load then waits or fails too.
            }
        }
    }

    public void Dispose() => _ended.Dispose();

    private static string Low(long free) => $"a member has only {free >> 20} MiB of free disk space";

    private void End(string reason)
    {
        if (Interlocked.CompareExchange(ref _refusal, reason, null) is null)
        {
            _ended.Cancel();
        }
    }

    /// <returns>The free bytes of the fullest member, and a condition that forbids further load. Each is null if there is none.</returns>
    private async Task<(long? FreeBytes, string? Alarm)> AskAsync(CancellationToken stop)
    {
        try
        {
            var members = await _session.Members.HealthAsync(stop);
            return (members.Min(static one => one.FreeBytes), AlarmIn(members.SelectMany(static one => one.Conditions)));
        }
        catch (WetwareException failure) when (failure.Reason is FailureReason.Denied or FailureReason.Unsupported)
        {
            return default;
        }

        static string? AlarmIn(IEnumerable<HealthCondition> conditions) =>
            conditions
                .Where(static one => one.Kind is ConditionKind.LimitNear or ConditionKind.DiskFull or ConditionKind.MemoryFull)
                .Select(static one => $"a member reports {one.Kind} ({one.Message})")
                .FirstOrDefault();
    }
}
