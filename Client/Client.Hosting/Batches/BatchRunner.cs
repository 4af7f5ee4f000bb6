using System.Diagnostics;
using Wetware.Client.Scheduling;
using Wetware.Core;
using Wetware.Core.Threading;

namespace Wetware.Client.Hosting;

/// <summary>Calls a batch handler, and ends each message with its own outcome. Safe for concurrent use.</summary>
/// <remarks>
/// A handler throws for messages 1 to 8, because 6 violates a constraint. It is called for 1 to 4, which succeeds, then for 5 to 8, 5 and 6,
/// 5, 6, and 7 and 8. Only 6 spends an attempt.
/// <para>
/// A queue's limits count leases, so these further calls would exceed them. There, all eight go back to the queue without spending an
/// attempt, and each runs alone under its next lease, on whichever copy.
/// </para>
/// </remarks>
/// <param name="handle">Calls the handler.</param>
/// <param name="timeout">How long one call can take; null for no limit.</param>
internal sealed class BatchRunner<T>(Func<MessageBatch<T>, CancellationToken, ValueTask> handle, TimeSpan? timeout)
{
    private readonly ExecutionContext? _context = ExecutionContext.Capture();

    /// <summary>The number of calls that run on past their timeout and its grace period.</summary>
    private int _hung;

    /// <summary>Ends each of some messages. Does not throw.</summary>
    public async Task RunAsync(BatchMember<T>[] members)
    {
        await RunTogetherAsync(Array.FindAll(members, static member => !RunsAlone(member.Lease))).ConfigureAwait(false);
        foreach (var member in Open(members))
        {
            await RunTogetherAsync([member]).ConfigureAwait(false);
        }
    }

    private static bool RunsAlone(Lease lease) => lease.IsLimited && lease.Deliveries > lease.Attempts;

    private static async Task ReturnAsync(BatchMember<T> member)
    {
        try
        {
            await member.Lease.ReleaseAsync().ConfigureAwait(false);
            member.End(null);
        }
        catch (Exception failure)
        {
            member.End(failure);
        }
    }

    private async Task RunTogetherAsync(BatchMember<T>[] members)
    {
        foreach (var lost in members.Where(static member => member.Lost.IsCancellationRequested))
        {
            lost.End(new OperationCanceledException(lost.Lost));
        }

        members = Open(members);
        if (members.Length == 0)
        {
            return;
        }

        var batch = new MessageBatch<T>(members.Select(static member => member.Message));
        var failure = await TryAsync(members, batch).ConfigureAwait(false);

        // Smaller batches would meet the cluster's refusal too, and it spends no attempt.
        var isForAll = failure is null || members.Length == 1 || ClusterRefusals.CauseOf(failure) is not null;
        for (var i = 0; i < members.Length; i++)
        {
            if (batch.Failures[i] is not null || members[i].Lease.IsSettled)
            {
                members[i].End(batch.Failures[i]);
            }
            else if (isForAll)
            {
                members[i].End(failure);
            }
        }

        await Task.WhenAll(Open(members).Where(static member => member.Lease.IsLimited).Select(ReturnAsync)).ConfigureAwait(false);
        var rest = Open(members);
        var half = (rest.Length + 1) / 2;
        await RunTogetherAsync(rest[..half]).ConfigureAwait(false);
        await RunTogetherAsync(rest[half..]).ConfigureAwait(false);
    }

    private static BatchMember<T>[] Open(BatchMember<T>[] members) => Array.FindAll(members, static member => !member.Ended.IsCompleted);

    /// <returns>Why the call has failed; null if it has succeeded.</returns>
    private async Task<Exception?> TryAsync(BatchMember<T>[] members, MessageBatch<T> batch)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Array.ConvertAll(members, static member => member.Lost));
        stop.CancelAfter(timeout ?? Timeout.InfiniteTimeSpan);

        // On a thread of its own, so that the timeout also ends the wait for a handler that blocks.
        var token = stop.Token;
        var calling = Task.Run(() => CallAsync(members, batch, token), CancellationToken.None);
        if (timeout is not { } limit)
        {
            return await calling.ConfigureAwait(false);
        }

        var grace = limit < ConsumerLimits.GraceMax ? limit : ConsumerLimits.GraceMax;
        await ((Task)calling).WaitAsync(limit + grace, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!calling.IsCompleted && TryAbandon(calling))
        {
            // The call can still read its messages, so their memory must not be reused.
            Array.ForEach(members, static member => _ = member.Message.Lease);
            return await TimedOutAsync(members[0].Lease, null).ConfigureAwait(false);
        }

        var failure = await calling.ConfigureAwait(false);
        if (failure is OperationCanceledException && token.IsCancellationRequested)
        {
            return await TimedOutAsync(members[0].Lease, failure).ConfigureAwait(false);
        }

        return failure;
    }

    private async Task<Exception> TimedOutAsync(Lease lease, Exception? inner)
    {
        var error = $"the handler has exceeded its timeout of {timeout}";
        return await ClusterRefusals.IsAwayAsync(lease).ConfigureAwait(false)
            ? new WetwareException(FailureReason.Unavailable, $"{error} while the cluster is away", inner)
            : new TimeoutException(error, inner);
    }

    private bool TryAbandon(Task calling)
    {
        Guard.Unowned.ContinueAfter(calling, () => Interlocked.Decrement(ref _hung));
        return Interlocked.Increment(ref _hung) <= ConsumerLimits.HungMax;
    }

    private async Task<Exception?> CallAsync(BatchMember<T>[] members, MessageBatch<T> batch, CancellationToken token)
    {
        if (_context is not null)
        {
            ExecutionContext.Restore(_context);
        }

        Activity.Current = null;
        try
        {
            using var allowance = Array.Exists(members, static member => member.HasAllowance)
                ? HandlerAllowance.Begin(members.Sum(static member => (long)member.Lease.Bytes), members.Length)
                : null;
            await handle(batch, token).ConfigureAwait(false);
            return null;
        }
        catch (Exception failure)
        {
            return failure;
        }
    }
}
