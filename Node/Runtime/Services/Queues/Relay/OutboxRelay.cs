using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Consensus;
using Wetware.Host.Platform.Loops;
using Wetware.Host.Platform.Net;
using Wetware.Host.Replication;
using Wetware.Protocol.Health;
using Wetware.Protocol.Queues;
using Wetware.Queue;

namespace Wetware.Host.Services.Queues.Relay;

/// <summary>
/// Delivers the outboxes of a Raft group (internal queues of messages for other groups) while this node leads it. Each outbox has its own
/// task while it has messages, so a full target queue delays no other.
/// </summary>
internal sealed class OutboxRelay(RaftGroup group, IGroupRouter queues, JobSupervisor jobs, ILogger logger, CancellationToken ended)
{
    private static readonly TimeSpan s_pauseMin = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan s_pauseMax = TimeSpan.FromSeconds(1);

    /// <summary>How long a delivery can be blocked before that is reported as a health condition. An election takes less.</summary>
    private static readonly TimeSpan s_blockedAfter = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly ConcurrentDictionary<QueueId, HealthCondition> _blocked = new();

    /// <summary>
    /// The outboxes that have a delivery task. The value is true if new messages have arrived since the task last started to deliver.
    /// </summary>
    private readonly Dictionary<QueueId, bool> _running = [];

    /// <summary>The outboxes whose messages have waited for a while. Safe for concurrent use.</summary>
    public IEnumerable<HealthCondition> Conditions => _blocked.Values;

    /// <summary>Starts a delivery for each changed queue that is an outbox with messages. Must be called on the Raft loop.</summary>
    public void Observe(QueueMachine machine, IReadOnlyList<QueueId> changed)
    {
        for (var i = 0; i < changed.Count && group.Topology.IsLeader; i++)
        {
            if (
                Outbox.From(changed[i] with { Group = group.Id }, machine.NameOf(changed[i])) is { } outbox
                && machine.Stats(changed[i])?.Open > 0
            )
            {
                Start(outbox);
            }
        }
    }

    private void Start(Outbox outbox)
    {
        lock (_gate)
        {
            if (!_running.ContainsKey(outbox.Id))
            {
                jobs.Guard.Queue(one => _ = jobs.WatchAsync("outboxes", RunAsync(one), ended), outbox);
            }

            _running[outbox.Id] = true;
        }
    }

    private bool Continues(Outbox outbox, bool isEmpty)
    {
        lock (_gate)
        {
            if ((_running[outbox.Id] || !isEmpty) && group.Status.IsLeader && !ended.IsCancellationRequested)
            {
                _running[outbox.Id] = false;
                return true;
            }

            Invariant.Check(_running.Remove(outbox.Id));
            _blocked.TryRemove(outbox.Id, out _);
            return false;
        }
    }

    private async Task RunAsync(Outbox outbox)
    {
        var retry = new Retry(s_pauseMin, jobs.Time) { DelayMax = s_pauseMax };
        LogThrottle? failures = null;
        for (string? trouble = null; Continues(outbox, isEmpty: trouble is null); )
        {
            trouble = await TryAsync(outbox).ConfigureAwait(false);
            if (trouble is null)
            {
                retry.Reset();
                _blocked.TryRemove(outbox.Id, out _);
                failures = null;
                continue;
            }

            if (retry.Elapsed > s_blockedAfter)
            {
                var message = $"the messages for queue number {outbox.Target} of group {outbox.Target.Group} wait: {trouble}";
                _blocked[outbox.Id] = new(ConditionKind.OutboxBlocked, new(group.Id), message) { Replica = group.Topology.Node };
            }

            // Short outages are normal, so nothing is logged until the failures have lasted for a minute.
            var isFirst = failures is null;
            failures ??= new(linesAtOnce: 1, secondsEach: 60, jobs.Time);
            if (failures.TryTake(out _) && !isFirst)
            {
                Log.OutboxWaits(logger, group.Id.Value, Outbox.NameFor(outbox.Target), trouble);
            }

            await retry.DelayAsync(ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <returns>Why messages remain; null if none does.</returns>
    private async Task<string?> TryAsync(Outbox outbox)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(group.Leadership, ended);
        try
        {
            return await outbox.DeliverAsync(queues, logger, stop.Token).ConfigureAwait(false) switch
            {
                QueueStatus.Ok => null,
                QueueStatus.KeyChanged => "a backup is being opened",
                QueueStatus.QueueMoving => "a split is moving their queue",
                var status => $"their queue has no room ({status})",
            };
        }
        catch (Exception failure)
        {
            // Whatever happens, the messages are tried again.
            return failure.Message;
        }
    }
}
