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
/// task while it has messages, so a full target queue delays no other. The backlog of a queue with subscribers is delivered in the same way.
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

    /// <summary>
    /// Starts a delivery for each changed queue that is an outbox with messages, or has a backlog. Must be called on the Raft loop.
    /// </summary>
    public void Observe(QueueMachine machine, IReadOnlyList<QueueId> changed)
    {
        for (var i = 0; i < changed.Count && group.Topology.IsLeader; i++)
        {
            if (
                Outbox.From(changed[i] with { Group = group.Id }, machine.NameOf(changed[i])) is { } outbox
                && machine.Stats(changed[i])?.Open > 0
            )
            {
                Start(new(outbox.Id, outbox, Outbox.NameFor(outbox.Target)));
            }
            else if (machine.HasBacklog(changed[i]))
            {
                Start(
                    new(changed[i] with { Group = group.Id }, Outbox: null, System.Text.Encoding.UTF8.GetString(machine.NameOf(changed[i])))
                );
            }
        }
    }

    private void Start(Line line)
    {
        lock (_gate)
        {
            if (!_running.ContainsKey(line.Id))
            {
                jobs.Guard.Queue(one => _ = jobs.WatchAsync("outboxes", RunAsync(one), ended), line);
            }

            _running[line.Id] = true;
        }
    }

    private bool Continues(Line line, bool isEmpty)
    {
        lock (_gate)
        {
            if ((_running[line.Id] || !isEmpty) && group.Status.IsLeader && !ended.IsCancellationRequested)
            {
                _running[line.Id] = false;
                return true;
            }

            Invariant.Check(_running.Remove(line.Id));
            _blocked.TryRemove(line.Id, out _);
            return false;
        }
    }

    private async Task RunAsync(Line line)
    {
        var retry = new Retry(s_pauseMin, jobs.Time) { DelayMax = s_pauseMax };
        LogThrottle? failures = null;
        for (string? trouble = null; Continues(line, isEmpty: trouble is null); )
        {
            trouble = await TryAsync(line).ConfigureAwait(false);
            if (trouble is null)
            {
                retry.Reset();
                _blocked.TryRemove(line.Id, out _);
                failures = null;
                continue;
            }

            if (retry.Elapsed > s_blockedAfter)
            {
                var message = line.Outbox is { Target: var target }
                    ? $"the messages for queue number {target} of group {target.Group} wait: {trouble}"
                    : $"the messages for the subscribers of queue '{line.Name}' wait: {trouble}";
                _blocked[line.Id] = new(ConditionKind.OutboxBlocked, new(group.Id), message) { Replica = group.Topology.Node };
            }

            // Short outages are normal, so nothing is logged until the failures have lasted for a minute.
            var isFirst = failures is null;
            failures ??= new(linesAtOnce: 1, secondsEach: 60, jobs.Time);
            if (failures.TryTake(out _) && !isFirst)
            {
                Log.OutboxWaits(logger, group.Id.Value, line.Name, trouble);
            }

            await retry.DelayAsync(ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <returns>Why messages remain; null if none does.</returns>
    private async Task<string?> TryAsync(Line line)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(group.Leadership, ended);
        try
        {
            var delivering = line.Outbox?.DeliverAsync(queues, logger, stop.Token) ?? PassOnAsync(line.Id, stop.Token);
            return await delivering.ConfigureAwait(false) switch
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

    /// <returns>Ok, or why a subscriber takes no message now.</returns>
    private async Task<QueueStatus> PassOnAsync(QueueId source, CancellationToken stop)
    {
        QueueReply reply;
        do
        {
            reply = await queues.ExecuteAsync(QueueCommand.PassOn(source), stop).ConfigureAwait(false);
        } while (reply.Purged > 0);

        // A queue that was deleted has no backlog, and one that was moved has it in its new group.
        return reply.Status == QueueStatus.QueueUnknown ? QueueStatus.Ok : reply.Status;
    }

    /// <summary>A queue whose messages are on their way: an outbox, or else a queue with subscribers.</summary>
    private sealed record Line(QueueId Id, Outbox? Outbox, string Name);
}
