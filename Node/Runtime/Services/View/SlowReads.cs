using Wetware.Rpc;

namespace Wetware.Host.Services.View;

/// <summary>
/// The routing-table queries that wait for a slow client to read their results. Each keeps an old state of the table in memory. At
/// the limit, the query that has waited longest fails, so that slow clients cannot lock out others. Safe for concurrent use.
/// </summary>
/// <param name="max">The maximum number of queries that can wait.</param>
internal sealed class SlowReads(int max)
{
    private readonly Lock _gate = new();
    private readonly LinkedList<TaskCompletionSource> _waiting = new();

    /// <summary>Waits until the stream has room.</summary>
    /// <param name="room">Completes when there is room.</param>
    /// <param name="cancellationToken">Ends the wait even if the receiver hangs.</param>
    /// <exception cref="RpcException">Too many others wait, and this query has waited the longest.</exception>
    public async ValueTask WaitAsync(ValueTask room, CancellationToken cancellationToken)
    {
        if (room.IsCompletedSuccessfully)
        {
            await room.ConfigureAwait(false);
            return;
        }

        var dismissed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var place = Enter(dismissed);
        try
        {
            var taken = room.AsTask();
            var first = await Task.WhenAny(taken, dismissed.Task).WaitAsync(cancellationToken).ConfigureAwait(false);
            if (first == dismissed.Task)
            {
                throw new RpcException(RpcErrorType.Overloaded, $"this reader takes records too slowly, and {max} others wait");
            }

            await taken.ConfigureAwait(false);
        }
        finally
        {
            Leave(place);
        }
    }

    private LinkedListNode<TaskCompletionSource> Enter(TaskCompletionSource dismissed)
    {
        TaskCompletionSource? oldest = null;
        LinkedListNode<TaskCompletionSource> place;
        lock (_gate)
        {
            if (_waiting.Count == max)
            {
                oldest = _waiting.First!.Value;
                _waiting.RemoveFirst();
            }

            place = _waiting.AddLast(dismissed);
        }

        oldest?.SetResult();
        return place;
    }

    private void Leave(LinkedListNode<TaskCompletionSource> place)
    {
        lock (_gate)
        {
            if (place.List is not null)
            {
                _waiting.Remove(place);
            }
        }
    }
}
