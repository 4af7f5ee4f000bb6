using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Consensus;
using Wetware.Host.Platform.Loops;
using Wetware.Protocol.Health;

namespace Wetware.Host.Services.Queues.Recurring;

/// <summary>
/// Runs a <see cref="RecurringJob"/> for each recurring publish while this node leads the first group (Raft group 1). It does nothing in a
/// cluster that has never had a recurring publish.
/// </summary>
/// <param name="store">The recurring publishes.</param>
/// <param name="first">The first group.</param>
/// <param name="open">Opens a session with all queues, and the keys of the store.</param>
/// <param name="jobs">Learns of failures.</param>
/// <param name="logger">The log.</param>
internal sealed class RecurringPublisher(RecurringStore store, RaftGroup first, Func<HeldSession> open, JobSupervisor jobs, ILogger logger)
{
    public const string Name = "recurring publishes";

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);

    private readonly TaskCompletionSource _used = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ChangeSignal _changed = new();
    private readonly ConcurrentDictionary<string, RecurringJob> _jobs = new(StringComparer.Ordinal);

    /// <summary>The health conditions of the recurring publishes that have a problem. Safe for concurrent use.</summary>
    public IEnumerable<HealthCondition> Conditions =>
        from job in _jobs
        let problem = job.Value.Problem
        where problem is not null
        select new HealthCondition(
            ConditionKind.RecurringBlocked,
            new(default, job.Key),
            $"recurring publish '{job.Key}' waits: {problem}"
        );

    /// <summary>Called when a client has changed a recurring publish. Safe for concurrent use.</summary>
    public void Wake()
    {
        _used.TrySetResult();
        _changed.Raise();
    }

    public async Task RunAsync(CancellationToken stop)
    {
        await _used.Task.WaitAsync(stop).ConfigureAwait(false);
        while (true)
        {
            var changed = first.MembersChanged;
            using var leading = CancellationTokenSource.CreateLinkedTokenSource(first.Leadership, stop);
            if (first.Topology.IsLeader && !leading.IsCancellationRequested)
            {
                await LeadAsync(leading.Token).ConfigureAwait(false);
            }
            else
            {
                await changed.WaitAsync(stop).ConfigureAwait(false);
            }
        }
    }

    private async Task LeadAsync(CancellationToken leading)
    {
        using var held = open();
        var queues = new WetwareSession(held).Queues;
        try
        {
            while (true)
            {
                var changed = _changed.Next;
                var names = await ListAsync(leading).ConfigureAwait(false);
                await EndAsync(_jobs.Keys.Except(names, StringComparer.Ordinal)).ConfigureAwait(false);
                foreach (var name in names)
                {
                    _jobs.GetOrAdd(name, Start).Wake();
                }

                // Pause, so that many changes in a row, as at the start of an application, share one listing.
                await Task.Delay(s_pause, jobs.Time, leading).ConfigureAwait(false);
                await changed.WaitAsync(leading).ConfigureAwait(false);
            }
        }
        catch (Exception failure) when (leading.IsCancellationRequested && failure is OperationCanceledException or WetwareException)
        {
            // This node has lost the leadership. The next leader takes over the publishes.
        }
        finally
        {
            await EndAsync(_jobs.Keys).ConfigureAwait(false);
            jobs.Clear(Name);
        }

        RecurringJob Start(string name) => new(name, store, queues, jobs, logger);
    }

    /// <summary>The names of the recurring publishes that are not paused.</summary>
    private async Task<List<string>> ListAsync(CancellationToken leading)
    {
        var retry = new Retry(s_pause, jobs.Time) { DelayMax = TimeSpan.FromSeconds(2) };
        var names = new List<string>();
        var after = "";
        for (var failures = 1; ; failures++)
        {
            try
            {
                while (await store.ListAsync(after, leading).ConfigureAwait(false) is [_, ..] page)
                {
                    names.AddRange(from status in page where !status.IsPaused select status.Definition.Name);
                    after = page[^1].Definition.Name;
                }

                jobs.Clear(Name);
                return names;
            }
            catch (WetwareException failure) when (!leading.IsCancellationRequested)
            {
                jobs.ReportRound(Name, failure, failures);
                await retry.DelayAsync(leading).ConfigureAwait(false);
            }
        }
    }

    private Task EndAsync(IEnumerable<string> names) =>
        Task.WhenAll(names.Select(name => _jobs.TryRemove(name, out var job) ? job.DisposeAsync().AsTask() : Task.CompletedTask));
}
