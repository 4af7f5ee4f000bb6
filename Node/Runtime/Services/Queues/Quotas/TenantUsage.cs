using Wetware.Core;
using Wetware.Host.Sessions;

namespace Wetware.Host.Services.Queues.Quotas;

/// <summary>
/// The bytes that a tenant (an account with a storage quota) stores in all groups: the last measurement, plus what this node has accepted
/// from the account since. It is measured only while the account sends commands. Safe for concurrent use.
/// </summary>
/// <param name="measure">Asks the groups, like <see cref="TenantMeter.MeasureAsync"/>.</param>
/// <param name="time">The clock.</param>
internal sealed class TenantUsage(Func<GroupId[], Task<(long All, long Keys)>> measure, TimeProvider time)
{
    private static readonly TimeSpan s_ageMax = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// If the last measurement is older than this, commands wait for a new one, but at most this long: a group may not answer.
    /// </summary>
    private static readonly TimeSpan s_idle = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();

    /// <summary>The groups to which commands have added data since the last measurement began.</summary>
    private readonly HashSet<GroupId> _written = [];
    private Task? _measuring;
    private (long All, long Keys)? _measured;
    private long _measuredAt;

    /// <summary>When the last complete measurement began.</summary>
    private long _measuredFrom;

    /// <summary>
    /// The wait for the first measurement after the account was idle. Other clients may have used up the quota in that time.
    /// </summary>
    private Task _waking = Task.CompletedTask;
    private long _inProgress;

    /// <summary>Bytes of completed commands that the last measurement may have missed.</summary>
    private long _ended;

    /// <summary>A timestamp for <see cref="BeginAsync"/>.</summary>
    public long Now => time.GetTimestamp();

    /// <summary>
    /// Counts the bytes of a command until <see cref="End"/>. It waits for a measurement only if the account has been idle, or the quota
    /// seems to be reached.
    /// </summary>
    /// <exception cref="WetwareException">The bytes exceed the quota, or the queues cannot be listed.</exception>
    /// <param name="bytes">What the command adds.</param>
    /// <param name="quota">The quota of its session.</param>
    /// <param name="reserve">Bytes beyond the quota that this command can use.</param>
    /// <param name="arrived">
    /// When the command arrived. The command is refused only by a measurement that began after this time, because consumers may have made
    /// room.
    /// </param>
    public async ValueTask BeginAsync(long bytes, long quota, long reserve, long arrived)
    {
        await Refresh().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        while (!TryBegin(bytes, quota, reserve, out var used, out var from))
        {
            if (used is not null && from >= arrived)
            {
                throw new WetwareException(
                    FailureReason.Exhausted,
                    $"the queues and keys that this client can write hold {used} bytes, and {bytes} more exceed its "
                        + $"quota ({GrantText.DescribeQuota(quota)}); consume, purge or delete some. Dedupe keys stay until their queue "
                        + "forgets them or is deleted"
                )
                {
                    Limit = new(GrantText.QueueQuota, quota),
                };
            }

            await MeasureAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Called when a command has ended, with any outcome.</summary>
    public void End(GroupId group, long bytes)
    {
        lock (_gate)
        {
            _inProgress -= bytes;
            _ended += bytes;
            Invariant.Check(_inProgress >= 0);
            _ = bytes > 0 && _written.Add(group);
        }
    }

    /// <summary>Starts a measurement, unless one is in progress.</summary>
    public Task MeasureAsync()
    {
        lock (_gate)
        {
            if (_measuring is { IsCompleted: false })
            {
                return _measuring;
            }

            var seen = _ended;
            var written = _written.ToArray();
            _written.Clear();
            return _measuring = Task.Run(() => ReadAllAsync(seen, written));
        }
    }

    private Task Refresh()
    {
        lock (_gate)
        {
            if (_measuring is not { IsCompleted: false } && time.GetElapsedTime(_measuredAt) is var age && age > s_ageMax)
            {
                var measuring = MeasureAsync();
                _waking = age > s_idle ? measuring.WaitAsync(s_idle, time) : _waking;
            }

            return _waking;
        }
    }

    private bool TryBegin(long bytes, long quota, long reserve, out long? used, out long from)
    {
        lock (_gate)
        {
            from = _measuredFrom;

            // Only a consumer's own bookkeeping, such as a reader's position, has a reserve. Such a write also fits if the keys alone stay
            // within the reserve. Queues can be far beyond the quota, because it was lowered or others publish to them too. They must not
            // use up the reserve, or the consumer could no longer remove their messages.
            used = _measured?.All + _ended + _inProgress;
            var fits = used + bytes - reserve <= quota || _measured?.Keys + _ended + _inProgress + bytes <= reserve;
            _inProgress += fits ? bytes : 0;
            return fits;
        }
    }

    private async Task ReadAllAsync(long seen, GroupId[] written)
    {
        var from = Now;
        var bytes = await measure(written).ConfigureAwait(false);
        lock (_gate)
        {
            (_measured, _measuredFrom, _measuredAt, _ended) = (bytes, from, Now, _ended - seen);
            Invariant.Check(_ended >= 0);
        }
    }
}
