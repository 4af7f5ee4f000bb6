using System.Diagnostics;
using System.Text;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol.Crawls;
using Wetware.Protocol.Queues;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// Works on one partition of a crawl on this node: leases URLs, visits (fetches and processes) them, and stores the outcome. A lease is a
/// temporary, exclusive hold on a URL. The frontier (the replicated queue of URLs) leases a URL only when the host's rate limit allows a
/// request, so a worker does not wait for a host. When a worker dies, its leases expire and other workers visit the URLs.
/// </summary>
internal sealed class CrawlWorker(CrawlPlan plan, ICrawlStore store, Visitor visitor, CrawlWorkerOptions options, ICrawlObserver observer)
{
    private static readonly TimeSpan s_unavailable = TimeSpan.FromMilliseconds(100);
    private readonly TimeProvider _time = TimeProvider.System;

    /// <summary>The reason why the cluster refused to store a visit's outcome; null while the cluster accepts data.</summary>
    private volatile string? _refusal;

    /// <summary>The index of the crawl's partition (a subset of its hosts) from which this worker leases URLs.</summary>
    public int Partition { get; init; }

    /// <summary>Returns a task that is not complete while the crawl is paused.</summary>
    public Func<Task> Running { get; init; } = static () => Task.CompletedTask;

    private QueueId Urls => plan.Partitions[Partition].Urls;

    /// <summary>Runs until it is told to stop or the frontier is removed, and then until the active visits have ended.</summary>
    /// <param name="drain">Stops new visits. It must be cancelled no later than <c>abort</c>.</param>
    /// <param name="abort">Stops the active visits too.</param>
    public async Task RunAsync(CancellationToken drain, CancellationToken abort)
    {
        Invariant.Check(options.Parallelism is > 0 and <= QueueLimits.LeaseCountMax);
        using var slots = new FetchSlots(options, _time);
        using var waits = CancellationTokenSource.CreateLinkedTokenSource(drain);
        try
        {
            do
            {
                await slots.WhenChangedAsync(stop => store.WhenReadyAsync(Urls, isIdleOnly: true, stop), waits.Token).ConfigureAwait(false);
                await store.WhenReadyAsync(Urls, isIdleOnly: false, drain).ConfigureAwait(false);
                await WaitForRoomAsync(drain).ConfigureAwait(false);
                await Running().WaitAsync(drain).ConfigureAwait(false);
                slots.Sweep();
                drain.ThrowIfCancellationRequested();
            } while (!slots.HasFailed && await LeaseAsync(slots, abort).ConfigureAwait(false));
        }
        catch (OperationCanceledException) when (drain.IsCancellationRequested || abort.IsCancellationRequested)
        {
            // The worker was told to stop.
        }
        finally
        {
            await waits.CancelAsync().ConfigureAwait(false);
            await slots.WhenEmptyAsync().ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Waits until a cluster whose storage is full accepts data again. Such a cluster would still grant leases, but could not store their
    /// results, so the pages would be fetched again and again until their URLs fail.
    /// </summary>
    private async ValueTask WaitForRoomAsync(CancellationToken drain)
    {
        if (_refusal is not { } reason)
        {
            return;
        }

        observer.Stalled(reason);
        try
        {
            var probe = QueueCommand.Transact(plan.Guard, QueueOperation.Put(Encoding.UTF8.GetBytes(plan.Keys + "room"), default));
            for (var retry = new Retry(s_unavailable, _time); !await TryAsync(probe, drain).ConfigureAwait(false); )
            {
                await retry.DelayAsync(drain).ConfigureAwait(false);
                await Running().WaitAsync(drain).ConfigureAwait(false);
            }
        }
        finally
        {
            _refusal = null;
            observer.Stalled(null);
        }
    }

    private async ValueTask<bool> TryAsync(QueueCommand command, CancellationToken cancellationToken)
    {
        try
        {
            await store.ExecuteAsync(command, cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (WetwareException problem)
        {
            observer.QueueUnavailable(problem.Message);
            return false;
        }
    }

    /// <summary>Starts as many visits as there is room for. Returns false if the frontier is removed.</summary>
    private async ValueTask<bool> LeaseAsync(FetchSlots slots, CancellationToken abort)
    {
        try
        {
            if (slots.IsBusy && !await CanLendAsync(slots).ConfigureAwait(false))
            {
                return true;
            }

            var (asked, count) = (_time.GetTimestamp(), Math.Min(slots.Workers, slots.Free));
            if (count <= 0)
            {
                slots.Preempt(slots.Workers);
                return true;
            }

            var lease = QueueCommand.Lease(Urls, count, options.VisibilityMilliseconds) with { IsIdleOnly = slots.IsBusy };
            var reply = await store.ExecuteAsync(lease, abort).ConfigureAwait(false);
            var caughtUp = reply.Messages.Count > 0 ? visitor.CatchUpAsync() : Task.CompletedTask;
            foreach (var message in reply.Messages)
            {
                slots.Start(message, visit => HandleAsync(visit, reply.Clock, asked, caughtUp, abort));
            }

            return reply.Status != QueueStatus.QueueUnknown;
        }
        catch (WetwareException problem)
        {
            observer.QueueUnavailable(problem.Message);
            await new Retry(s_unavailable, _time).DelayAsync(abort).ConfigureAwait(false);
            return true;
        }
    }

    /// <summary>
    /// Whether another visit should start while others wait for their servers. That requires that fewer visits than the configured
    /// parallelism are active (not waiting), and that some host without a running request may get one now.
    /// </summary>
    private async ValueTask<bool> CanLendAsync(FetchSlots slots)
    {
        if (slots.Workers <= 0)
        {
            return false;
        }

        var isWanted =
            await store.AskAsync(QueueQuery.Lanes(Urls, 0), isLinear: false).ConfigureAwait(false) is not { Lanes.HasIdle: false };
        slots.Want(isWanted);
        return isWanted;
    }

    private async Task HandleAsync(RunningVisit visit, ulong now, long asked, Task caughtUp, CancellationToken abort)
    {
        using var span = WetwareTelemetry.Activities.StartActivity("crawl.visit", ActivityKind.Consumer);
        try
        {
            await caughtUp.WaitAsync(abort).ConfigureAwait(false);

            // If much time has passed, as after an election or a process pause, the lease may have expired and another node may be sending
            // a request to the same host. Extend the lease first, which fails in that case.
            if (_time.GetElapsedTime(asked).TotalMilliseconds > options.VisibilityMilliseconds / 2)
            {
                var extend = QueueOperation.Extend(Urls, visit.Message.Token, options.VisibilityMilliseconds);
                if (await CommitAsync(QueueCommand.Transact(extend), abort).ConfigureAwait(false) is null)
                {
                    return;
                }
            }

            if (
                await DecideAsync(visit, now, span, abort).ConfigureAwait(false) is { } decision
                && await CommitAsync(decision.Command, abort).ConfigureAwait(false) is not null
            )
            {
                Report(decision);
            }
        }
        catch (WetwareException problem)
        {
            // If the last command was not executed, the lease expires and the URL is visited again.
            observer.QueueUnavailable(problem.Message);
            if (problem is { Reason: FailureReason.Storage } or { Reason: FailureReason.Exhausted, InnerException: StorageException })
            {
                _refusal = problem.Message;
                var back = QueueCommand.Transact(QueueOperation.Nack(Urls, visit.Message.Token, givesBack: true));
                await ((Task)TryAsync(back, abort).AsTask()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
        catch (OperationCanceledException)
        {
            if (!abort.IsCancellationRequested)
            {
                observer.LeaseLost();
            }
        }
    }

    /// <summary>
    /// Visits the URL and commits all its transactions but the one that ends the lease, and renews the lease meanwhile. Returns the
    /// decision with that last transaction; null if an earlier one failed.
    /// </summary>
    private async ValueTask<CrawlDecision?> DecideAsync(RunningVisit visit, ulong now, Activity? span, CancellationToken abort)
    {
        var message = visit.Message;
        if (!CrawlCodec.TryDecodeTask(message.Payload, out var task))
        {
            return visitor.Step.Discard(Urls, message, task: null, PageReport.Explain(FetchProblem.TaskBroken));
        }

        if (message.Attempts > CrawlLimits.LeasesMax)
        {
            return visitor.Step.Discard(Urls, message, task, $"no node finished it in {CrawlLimits.LeasesMax} attempts");
        }

        var leased = plan.UrlOf(message, task) with { Partition = Partition, VisibilityMilliseconds = options.VisibilityMilliseconds };
        if (visit.IsDeferred)
        {
            return visitor.PutOff(leased);
        }

        span?.SetTag("url.full", task.Url.Text);
        span?.SetTag("wetware.crawl.depth", (long)task.Depth);
        var keeper = new LeaseKeeper(store, Urls, message.Token, options.VisibilityMilliseconds, _time);
        await using var kept = keeper.ConfigureAwait(false);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(abort, keeper.Lost);
        using var permit = new BodyPermit(options.Budget, stop.Token) { Visit = visit, Account = options.Account };
        var decision = plan.Separate(leased, await visitor.VisitAsync(leased, now, permit, stop.Token).ConfigureAwait(false));
        foreach (var command in decision.Before)
        {
            if (await CommitAsync(command, stop.Token).ConfigureAwait(false) is null)
            {
                return null;
            }
        }

        foreach (var response in decision.EarlyParts)
        {
            if (await ArchiveAsync(response, stop.Token).ConfigureAwait(false) is not { } refer)
            {
                return null;
            }

            decision = decision with { Command = QueueCommand.Transact([.. decision.Command.Operations, refer]) };
        }

        return decision;
    }

    /// <summary>
    /// Stores the parts of a response in the archive ahead of the transaction that ends the lease. Returns the operation that refers to the
    /// parts; null if storing them failed. Readers of the archive see the parts only if that operation is committed.
    /// </summary>
    private async ValueTask<QueueOperation?> ArchiveAsync(List<byte[]> response, CancellationToken cancellationToken)
    {
        var offsets = new List<ulong>();
        foreach (var parts in response.Chunk(Limits.ArchiveBytesMax / ArchiveCodec.PartBytes))
        {
            var command = QueueCommand.Transact(
                Array.ConvertAll(parts, part => QueueOperation.Enqueue(plan.Partitions[Partition].Archive, part))
            );
            if (await CommitAsync(command, cancellationToken).ConfigureAwait(false) is not { } reply)
            {
                return null;
            }

            offsets.AddRange(reply.Outcomes.Select(outcome => CrawlPartition.Refer(Partition, outcome.Offset)));
        }

        Invariant.Check(offsets.Count == response.Count);
        return QueueOperation.Enqueue(plan.Archive, ArchiveCodec.Refer(offsets));
    }

    /// <summary>Executes a command. Returns null if it was refused because the lease is lost, or a queue is full or removed.</summary>
    private async ValueTask<QueueReply?> CommitAsync(QueueCommand command, CancellationToken cancellationToken)
    {
        var reply = await store.ExecuteAsync(command, cancellationToken).ConfigureAwait(false);
        switch (reply.Status)
        {
            case QueueStatus.Ok:
                visitor.Step.Learn(command, reply);
                return reply;
            case QueueStatus.LeaseLost:
                observer.LeaseLost();
                return null;
            case QueueStatus.Full or QueueStatus.QueueKeysFull or QueueStatus.QueueMessagesFull or QueueStatus.QueueSpanFull:
            case QueueStatus.QueueBytesFull:
                observer.QueueFull();
                return null;
            case QueueStatus.QueueUnknown:
                return null;
            default:
                throw new InvalidOperationException($"the queues answered {reply.Status} to operation {reply.Failed} of a crawl");
        }
    }

    private void Report(CrawlDecision decision)
    {
        if (decision.Item is { } item)
        {
            Invariant.Check(!decision.IsRetry);
            visitor.Learn(item);
            observer.Completed(item);
        }
        else if (decision.IsRetry)
        {
            observer.Retried();
        }
    }
}
