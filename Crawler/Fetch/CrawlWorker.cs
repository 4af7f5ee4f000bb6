using System.Diagnostics;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// Works on a crawl: leases URLs, visits them, and stores the outcome. The frontier leases a URL only when its host may be asked, so a
/// worker does not wait for a host. When a worker dies, its leases expire and other workers visit the URLs.
/// </summary>
internal sealed class CrawlWorker(CrawlPlan plan, ICrawlStore store, Visitor visitor, CrawlWorkerOptions options, ICrawlObserver observer)
{
    private static readonly TimeSpan s_unavailable = TimeSpan.FromMilliseconds(100);
    private readonly TimeProvider _time = TimeProvider.System;

    /// <summary>Runs until it is told to stop or the frontier is removed, and then until the active visits have ended.</summary>
    /// <param name="drain">Stops new visits. It must be cancelled with the other token at the latest.</param>
    /// <param name="abort">Stops the active visits too.</param>
    public async Task RunAsync(CancellationToken drain, CancellationToken abort)
    {
        Invariant.Check(options.Parallelism is > 0 and <= QueueLimits.LeaseCountMax);
        var visits = new List<Task>();
        try
        {
            do
            {
                if (visits.Count == options.Parallelism)
                {
                    await Task.WhenAny(visits).ConfigureAwait(false);
                }

                await store.WhenReadyAsync(plan.Urls, drain).ConfigureAwait(false);
                visits.RemoveAll(static visit => visit.IsCompletedSuccessfully);
                drain.ThrowIfCancellationRequested();
            } while (!visits.Exists(static visit => visit.IsFaulted) && await LeaseAsync(visits, abort).ConfigureAwait(false));
        }
        catch (OperationCanceledException) when (drain.IsCancellationRequested || abort.IsCancellationRequested)
        {
            // The worker was told to stop.
        }
        finally
        {
            await Task.WhenAll(visits).ConfigureAwait(false);
        }
    }

    /// <summary>Starts as many visits as there is room for. Returns false if the frontier is removed.</summary>
    private async ValueTask<bool> LeaseAsync(List<Task> visits, CancellationToken abort)
    {
        Invariant.Check(visits.Count < options.Parallelism);
        try
        {
            var asked = _time.GetTimestamp();
            var lease = QueueCommand.Lease(plan.Urls, options.Parallelism - visits.Count, options.VisibilityMilliseconds);
            var reply = await store.ExecuteAsync(lease, abort).ConfigureAwait(false);
            foreach (var message in reply.Messages)
            {
                visits.Add(Task.Run(() => HandleAsync(message, reply.Clock, asked, abort), CancellationToken.None));
            }

            return reply.Status != QueueStatus.QueueUnknown;
        }
        catch (WetwareException problem)
        {
            observer.QueueUnavailable(problem.Message);
            await Task.Delay(s_unavailable, _time, abort).ConfigureAwait(false);
            return true;
        }
    }

    private async Task HandleAsync(LeasedMessage message, ulong now, long asked, CancellationToken abort)
    {
        using var span = WetwareTelemetry.Activities.StartActivity("crawl.visit", ActivityKind.Consumer);
        try
        {
            // After an election or a frozen process, the lease may be over, and another node may have the host's turn.
            if (_time.GetElapsedTime(asked).TotalMilliseconds > options.VisibilityMilliseconds / 2)
            {
                var extend = QueueOperation.Extend(plan.Urls, message.Token, options.VisibilityMilliseconds);
                if (!await CommitAsync(QueueCommand.Transact(extend), abort).ConfigureAwait(false))
                {
                    return;
                }
            }

            if (
                await DecideAsync(message, now, span, abort).ConfigureAwait(false) is { } decision
                && await CommitAsync(decision.Command, abort).ConfigureAwait(false)
            )
            {
                Report(decision);
            }
        }
        catch (WetwareException problem)
        {
            // If the last command was not executed, the lease expires and the URL is visited again.
            observer.QueueUnavailable(problem.Message);
        }
        catch (OperationCanceledException)
        {
            if (!abort.IsCancellationRequested)
            {
                observer.LeaseLost();
            }
        }
    }

    /// <summary>Does all but the last command, and extends the lease meanwhile. Returns null if a command failed.</summary>
    private async ValueTask<CrawlDecision?> DecideAsync(LeasedMessage message, ulong now, Activity? span, CancellationToken abort)
    {
        if (!CrawlCodec.TryDecodeTask(message.Payload, out var task))
        {
            return visitor.Step.Discard(message, task: null, PageReport.Explain(FetchProblem.TaskBroken));
        }

        if (message.Attempts > CrawlLimits.LeasesMax)
        {
            return visitor.Step.Discard(message, task, $"no node finished it in {CrawlLimits.LeasesMax} attempts");
        }

        span?.SetTag("url.full", task.Url.Text);
        span?.SetTag("wetware.crawl.depth", (long)task.Depth);
        var keeper = new LeaseKeeper(store, plan.Urls, message.Token, options.VisibilityMilliseconds, _time);
        await using var kept = keeper.ConfigureAwait(false);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(abort, keeper.Lost);
        var decision = await visitor.VisitAsync(new Turn(message, task), now, stop.Token).ConfigureAwait(false);
        foreach (var command in decision.Before)
        {
            if (!await CommitAsync(command, stop.Token).ConfigureAwait(false))
            {
                return null;
            }
        }

        return decision;
    }

    private async ValueTask<bool> CommitAsync(QueueCommand command, CancellationToken cancellationToken)
    {
        var reply = await store.ExecuteAsync(command, cancellationToken).ConfigureAwait(false);
        switch (reply.Status)
        {
            case QueueStatus.Ok:
                visitor.Step.Learn(command, reply);
                return true;
            case QueueStatus.LeaseLost:
                observer.LeaseLost();
                return false;
            case QueueStatus.Full or QueueStatus.QueueKeysFull or QueueStatus.QueueMessagesFull or QueueStatus.QueueSpanFull:
                observer.QueueFull();
                return false;
            case QueueStatus.QueueUnknown:
                return false;
            default:
                throw new InvalidOperationException($"the queues answered {reply.Status} to operation {reply.Failed} of a crawl");
        }
    }

    private void Report(CrawlDecision decision)
    {
        if (decision.Item is { } item)
        {
            Invariant.Check(!decision.IsRetry);
            observer.Completed(item);
        }
        else if (decision.IsRetry)
        {
            observer.Retried();
        }
    }
}
