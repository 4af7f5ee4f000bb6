using System.Collections.Concurrent;
using System.Security.Cryptography;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Replication;
using Wetware.Host.Services.Queues;
using Wetware.Host.Services.Queues.Relay;
using Wetware.Host.Services.Queues.Splits;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Control.Groups;

/// <summary>
/// Pauses, for a backup, the delivery of messages between Raft groups and the addition of groups. The copies of the groups are then
/// consistent whenever each is taken: a message is either still in its outbox (the sending group's internal queue), or already recorded as
/// delivered in the target group. Clients are not paused. The pause, called a hold, is a key with a time to live in each group. So it ends
/// by itself if the node that makes the backup fails.
/// </summary>
internal sealed class DeliveryHold : IAsyncDisposable
{
    /// <summary>
    /// How long a hold lasts without a renewal. It is shorter than the timeout of a client, which may wait for the hold of a failed node.
    /// </summary>
    private static readonly TimeSpan s_life = TimeSpan.FromSeconds(12);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);

    private readonly IGroupRouter _queues;
    private readonly byte[] _own = RandomNumberGenerator.GetBytes(16);
    private readonly ConcurrentQueue<GroupId> _held = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _renewing;

    public DeliveryHold(IGroupRouter queues)
    {
        _queues = queues;
        _renewing = RenewAsync();
    }

    /// <summary>Pauses the deliveries of a group. If another backup holds the group, waits for that hold to end.</summary>
    /// <exception cref="WetwareException">The group does not answer, or another backup or a split keeps the group for too long.</exception>
    public async Task AddAsync(GroupId group, CancellationToken stop)
    {
        Invariant.Check(!_stop.IsCancellationRequested);
        for (
            var retry = new Retry(s_pause, _queues.Time) { Timeout = 5 * s_life };
            !await TryAsync(group, 0, Put(), stop).ConfigureAwait(false);

        )
        {
            if (!await retry.TryAgainAsync(stop).ConfigureAwait(false))
            {
                throw new WetwareException(FailureReason.Conflict, "another backup or a split is in progress; try again later");
            }
        }

        _held.Enqueue(group);
    }

    /// <exception cref="WetwareException">The hold on a group has lapsed at some point.</exception>
    public async Task RequireUnbrokenAsync(CancellationToken stop)
    {
        if ((await Task.WhenAll(_held.Select(group => FindAsync(group, stop))).ConfigureAwait(false)).Contains(0UL))
        {
            throw new WetwareException(FailureReason.Unavailable, "a group was out of reach for too long during the backup; try again");
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _renewing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await ChangeAllAsync(QueueOperation.Delete(Outbox.Hold)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
    }

    private QueueOperation Put() => QueueOperation.Put(Outbox.Hold, _own, (ulong)s_life.TotalMilliseconds);

    private async Task RenewAsync()
    {
        using var timer = new PeriodicTimer(s_life / 4, _queues.Time);
        while (await timer.WaitForNextTickAsync(_stop.Token).ConfigureAwait(false))
        {
            await ChangeAllAsync(Put()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private Task ChangeAllAsync(QueueOperation change) =>
        Task.WhenAll(
            _held.Select(async group =>
            {
                if (await FindAsync(group, CancellationToken.None).ConfigureAwait(false) is > 0 and var revision)
                {
                    await TryAsync(group, revision, change, CancellationToken.None).ConfigureAwait(false);
                }
            })
        );

    /// <summary>The revision of this hold's key in a group; zero if the key has expired or belongs to another hold.</summary>
    private async Task<ulong> FindAsync(GroupId group, CancellationToken stop) =>
        (await _queues.AskAsync(QueueQuery.Get(Outbox.Hold).In(group), stop).ConfigureAwait(false)).Keys is [var key]
        && key.Value.Span.SequenceEqual(_own)
            ? key.Revision
            : 0;

    private async Task<bool> TryAsync(GroupId group, ulong revision, QueueOperation change, CancellationToken stop)
    {
        try
        {
            var command = QueueCommand.Transact(
                QueueOperation.Expect(Outbox.Hold, revision).In(group),
                QueueOperation.Expect(SplitPlan.Closed, 0).In(group),
                change.In(group)
            );
            var status = (await _queues.ExecuteAsync(command, stop).ConfigureAwait(false)).Status;
            QueueFailures.ThrowUnlessOk(status == QueueStatus.KeyChanged ? QueueStatus.Ok : status, "the key of a backup");
            if (status == QueueStatus.Ok)
            {
                return true;
            }
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.Unavailable)
        {
            // The leader may have changed. The query below shows whether the write took effect, or fails if the group has no leader.
        }

        return await FindAsync(group, stop).ConfigureAwait(false) > revision;
    }
}
