using Wetware.Core;
using Wetware.Host.Sessions;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Queues;

/// <summary>
/// The bytes in the queues of a tenant, in all groups: the last measurement, and what this node has admitted for an account since. It is
/// measured only while the account gives commands. Safe for concurrent use.
/// </summary>
/// <param name="queues">The groups.</param>
/// <param name="homes">Knows the group of each queue.</param>
/// <param name="counts">Whether a queue belongs to the tenant.</param>
internal sealed class TenantUsage(IGroupQueues queues, QueueHomes homes, Func<string, bool> counts)
{
    /// <summary>What a message costs beside its content, so that empty ones count too.</summary>
    public const int MessageBytes = 32;

    private static readonly TimeSpan s_ageMax = TimeSpan.FromMilliseconds(250);

    /// <summary>A group that takes longer counts with its last answer.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private Dictionary<GroupId, long> _byGroup = [];
    private Task? _measuring;
    private long? _measured;
    private long _measuredAt;
    private long _inProgress;

    /// <summary>Bytes of ended commands that the last measurement may have missed.</summary>
    private long _ended;

    /// <summary>Counts the bytes of a command until <see cref="End"/>. It waits only for the first measurement, and at the quota.</summary>
    /// <exception cref="WetwareException">They exceed the quota, or the queues cannot be listed.</exception>
    public async ValueTask BeginAsync(long bytes, long quota)
    {
        // The first measurement may have started before consumers made room.
        for (var round = 0; !TryBegin(bytes, quota, out var used); round++)
        {
            if (round == 2)
            {
                throw new WetwareException(
                    FailureReason.Exhausted,
                    $"the queues to which this client can publish hold {used} bytes, and {bytes} more exceed its quota "
                        + $"({GrantText.DescribeQuota(quota)}); consume or purge some"
                )
                {
                    Limit = new(GrantText.QueueQuota, quota),
                };
            }

            await MeasureAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Called when a command has ended, with any outcome.</summary>
    public void End(long bytes)
    {
        lock (_gate)
        {
            (_inProgress, _ended) = (_inProgress - bytes, _ended + bytes);
            Invariant.Check(_inProgress >= 0);
        }
    }

    /// <summary>Starts a measurement, unless one is in progress.</summary>
    public Task MeasureAsync()
    {
        lock (_gate)
        {
            var seen = _ended;
            return _measuring is { IsCompleted: false } ? _measuring : _measuring = Task.Run(() => ReadAllAsync(seen));
        }
    }

    private bool TryBegin(long bytes, long quota, out long? used)
    {
        lock (_gate)
        {
            if (TimeProvider.System.GetElapsedTime(_measuredAt) > s_ageMax)
            {
                _ = MeasureAsync();
            }

            used = _measured + _ended + _inProgress;
            var fits = used + bytes <= quota;
            _inProgress += fits ? bytes : 0;
            return fits;
        }
    }

    private async Task ReadAllAsync(long seen)
    {
        IEnumerable<GroupId> groups = _byGroup.Keys;
        try
        {
            groups = from queue in await homes.ListAsync().ConfigureAwait(false) where counts(queue.Name) select queue.Id.Group;
        }
        catch (WetwareException) when (_measured is not null)
        {
            // The known groups can work without the directory.
        }

        _byGroup = (await Task.WhenAll(groups.Union([GroupInfo.First]).Select(ReadAsync)).ConfigureAwait(false)).ToDictionary();
        lock (_gate)
        {
            (_measured, _measuredAt, _ended) = (_byGroup.Values.Sum(), TimeProvider.System.GetTimestamp(), _ended - seen);
            Invariant.Check(_ended >= 0);
        }
    }

    private async Task<(GroupId Group, long Bytes)> ReadAsync(GroupId group)
    {
        using var limit = new CancellationTokenSource(s_patience);
        try
        {
            var answer = await queues.AskAsync(QueueQuery.Queues.In(group), limit.Token).ConfigureAwait(false);
            return (group, answer.Queues.Where(queue => counts(queue.Name)).Sum(static queue => BytesOf(queue.Stats)));
        }
        catch (Exception failure) when (failure is WetwareException or OperationCanceledException)
        {
            return (group, _byGroup.GetValueOrDefault(group));
        }
    }

    private static long BytesOf(in QueueStats stats) =>
        (long)(stats.Bytes + (MessageBytes * (stats.Ready + stats.Delayed + stats.Leased + stats.Dead + stats.Waiting)));
}
