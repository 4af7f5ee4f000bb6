using Wetware.Client;
using Wetware.Core;
using Wolverine.Configuration;

namespace Wetware.Wolverine;

/// <summary>
/// The queue in which this process gets its replies. To show that it is alive, the process keeps renewing an expiring key that is named
/// after the queue. It also deletes the reply queues that have no such key, because their processes have died.
/// </summary>
internal sealed class ReplyQueueEndpoint : QueueEndpoint
{
    public const string Prefix = "wolverine.response.";

    private const string KeyPrefix = "wolverine/replies/";

    public ReplyQueueEndpoint(WetwareTransport transport)
        : base(transport, $"{Prefix}{Guid.NewGuid():N}", EndpointRole.System)
    {
        IsListener = true;
        IsUsedForReplies = true;
    }

    public override async Task<PartitionedQueue> PrepareAsync(CancellationToken stop)
    {
        try
        {
            await RenewAsync(stop).ConfigureAwait(false);
            var retention = (ulong)TransportLimits.ReplyQueueLifetime.TotalMilliseconds;
            return await CreateAsync(new() { RetentionMilliseconds = retention }, stop).ConfigureAwait(false);
        }
        catch (WetwareException denied) when (denied.Reason == FailureReason.Denied)
        {
            var remedy = $"grant the queues {Prefix}* and the keys {KeyPrefix}*, or set EnableRemoteInvocation to false";
            throw new WetwareException(FailureReason.Denied, $"{denied.Message}; Wolverine needs it for replies: {remedy}", denied);
        }
    }

    public override async Task MaintainAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            await TryAsync(DeleteAbandonedAsync, stop).ConfigureAwait(false);
            await Task.Delay(TransportLimits.ReplyQueueRenewal, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await TryAsync(RenewAsync, stop).ConfigureAwait(false);
        }

        using var limit = new CancellationTokenSource(TransportLimits.ReplyQueueDeletionMax);
        await TryAsync(token => DeleteAsync(Name, token), limit.Token).ConfigureAwait(false);
        await TryAsync(token => Transport.Session.Keys.DeleteAsync(KeyPrefix + Name, null, token), limit.Token).ConfigureAwait(false);
    }

    private Task RenewAsync(CancellationToken stop) =>
        Transport.Session.Keys.PutAsync(
            KeyPrefix + Name,
            ReadOnlyMemory<byte>.Empty,
            new() { TimeToLive = TransportLimits.ReplyQueueLifetime },
            stop
        );

    /// <summary>
    /// Deletes the reply queues of dead processes. A process puts its key before it creates its queue. So a listed queue whose key is
    /// missing afterwards is abandoned.
    /// </summary>
    private async Task DeleteAbandonedAsync(CancellationToken stop)
    {
        foreach (var queue in await Transport.Session.Queues.ListAsync(stop).ConfigureAwait(false))
        {
            if (
                queue.Name.StartsWith(Prefix, StringComparison.Ordinal)
                && await Transport.Session.Keys.GetAsync(KeyPrefix + queue.Name, stop).ConfigureAwait(false) is null
            )
            {
                await DeleteAsync(queue.Name, stop).ConfigureAwait(false);
            }
        }
    }

    private async Task DeleteAsync(string queue, CancellationToken stop)
    {
        try
        {
            await Transport.Session.Queues.DeleteAsync(queue, stop).ConfigureAwait(false);
        }
        catch (WetwareException gone) when (gone.Reason == FailureReason.NotFound)
        {
            // Another process has already deleted the queue.
        }
    }

    private async Task TryAsync(Func<CancellationToken, Task> step, CancellationToken stop)
    {
        try
        {
            stop.ThrowIfCancellationRequested();
            await step(stop).ConfigureAwait(false);
        }
        catch (Exception ended) when (ended is OperationCanceledException or ObjectDisposedException)
        {
            // Give up. This process's key will expire, and another process will then delete the queue.
        }
        catch (WetwareException failure)
        {
            Transport.Logger.ReplyUpkeepFailed(failure);
        }
    }
}
