using System.Runtime.ExceptionServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Wetware.Client;
using Wetware.Client.Hosting;
using Wetware.Host;
using Wetware.Host.Services.Queues.Relay;

namespace Wetware.Testing.Hosts;

/// <summary>Polls until the handlers of a host have no work.</summary>
/// <remarks>
/// Work moves while it is counted: a handler commands a machine after the machines were read, and acks before the queues are read. So the
/// host is idle only if two passes in a row find no work, and the same numbers of publishes and acks.
/// </remarks>
internal sealed class IdleWait(IServiceProvider services)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(10);

    private readonly HostedConsumer[] _consumers = [.. services.GetServices<IHostedService>().OfType<HostedConsumer>()];

    public async Task RunAsync(TimeSpan timeout, CancellationToken stop)
    {
        if (_consumers.Length == 0)
        {
            throw new InvalidOperationException("the host has no handler to wait for; declare one with AddHandler");
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(timeout);
        var before = new Pass("the cluster has not answered", Progress: 0);
        try
        {
            while (true)
            {
                var now = await LookAsync(limit.Token).ConfigureAwait(false);
                if (_consumers.Select(static one => one.TakeFailure()).OfType<Exception>().FirstOrDefault() is { } failure)
                {
                    ExceptionDispatchInfo.Throw(failure);
                }

                if (now.Work is null && now == before)
                {
                    return;
                }

                before = now;
                await Task.Delay(s_pause, limit.Token).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException late) when (limit.IsCancellationRequested && !stop.IsCancellationRequested)
        {
            throw new TimeoutException($"the handlers are not idle after {timeout}: {before.Work ?? "messages keep arriving"}", late);
        }
    }

    /// <summary>Describes messages that a state machine or another Raft group has yet to pass to their queue; null if there are none.</summary>
    private async Task<string?> FindInTransitAsync()
    {
        if (services.GetService<WetwareRuntime>()?.Running is not { } node)
        {
            return null;
        }

        foreach (var machine in node.Options.Machines)
        {
            if (
                node.Layers.Groups.Machines.Replicas.Find(machine.Name) is { Runner: var runner }
                && await runner.CallAsync(static core => core.Unpublished.Count).ConfigureAwait(false) > 0
            )
            {
                return $"machine '{machine.Name}' has unpublished messages";
            }
        }

        var all = await node.Consensus.Loop.CallAsync(node.Consensus.Group.Id, node.Consensus.States.ListQueues).ConfigureAwait(false);
        return Array.Exists(all, static one => one.Queue.StartsWith(Outbox.Names, StringComparison.Ordinal) && one.Stats.Open > 0)
            ? "an outbox has messages"
            : null;
    }

    private async Task<Pass> LookAsync(CancellationToken stop)
    {
        var work = await FindInTransitAsync().WaitAsync(stop).ConfigureAwait(false);
        var progress = 0UL;
        var queues = await services.GetRequiredService<WetwareSession>().Queues.ListAsync(stop).ConfigureAwait(false);
        foreach (var consumer in _consumers)
        {
            foreach (var queue in queues.Where(one => one.Name == consumer.Queue || PartitionNames.QueueOf(one.Name) == consumer.Queue))
            {
                var stats = queue.Stats;
                progress += stats.Accepted + stats.Acked;
                if (stats.Leased > 0 || (!queue.IsPaused && stats.Ready + queue.RetryCount > 0))
                {
                    work ??=
                        $"queue '{queue.Name}' has {stats.Ready} ready and {stats.Leased} leased messages, and {queue.RetryCount} retries";
                }
            }

            work ??= consumer.IsIdle ? null : $"the handler of queue '{consumer.Queue}' has not started, or has not returned";
        }

        return new(work, progress);
    }

    /// <param name="Work">Describes some unfinished work; null if none was found.</param>
    /// <param name="Progress">The sum of the publishes and acks.</param>
    private readonly record struct Pass(string? Work, ulong Progress);
}
