using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// Knows the queues that are in the placement group (shard) in which they were created. All their idempotency records are in that group,
/// so their idempotent commands can share a batch. Safe for concurrent use.
/// </summary>
internal sealed class QueueOrigins(ISessionSource source)
{
    private readonly Lock _lock = new();
    private readonly LruCache<QueueId, Task<bool?>> _hasMoved = new(QueueLimits.QueuesMax);

    /// <summary>Returns true until a node has answered that the queue has never moved. The first call asks, and does not wait.</summary>
    public bool MayHaveMoved(QueueId queue)
    {
        lock (_lock)
        {
            if (!_hasMoved.TryGet(queue, out var answer) || answer is { IsCompletedSuccessfully: true, Result: null })
            {
                answer = AskAsync(queue);
                _hasMoved.Set(queue, answer, 1);
            }

            return answer is not { IsCompletedSuccessfully: true, Result: false };
        }
    }

    /// <summary>Returns null if no node has answered. The command that wanted to know goes alone, and reports its own failure.</summary>
    private async Task<bool?> AskAsync(QueueId queue)
    {
        // A node in this process must not run under the caller's lock.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        try
        {
            return await source.CallAsync(ReadAsync, CancellationToken.None).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is WetwareException or ObjectDisposedException or OperationCanceledException)
        {
            return null;
        }

        async Task<bool> ReadAsync(GrantedServices services)
        {
            using var answer = services.Queue.HasMoved(queue.Group.Value, queue.Value, CancellationToken.None);
            return (await answer.ConfigureAwait(false)).Moved;
        }
    }
}
