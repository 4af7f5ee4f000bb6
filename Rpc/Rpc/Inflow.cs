using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Wetware.Core;

namespace Wetware.Rpc;

/// <summary>
/// Turns the streaming calls that a handler receives into an asynchronous sequence of items. Items keep their order, and those that arrived
/// before a failure are yielded before it. An item is stored when its call arrives. If the reader is slow, the call returns later, which
/// slows the sender. Supports one reader. Invariant: for each unread item beyond the limit, one call has not returned yet.
/// </summary>
/// <param name="itemsMax">
/// The number of unread items up to which calls return at once. The sender's flow-control window limits how many more can arrive.
/// </param>
public sealed class Inflow<T>(int itemsMax)
{
    private readonly Channel<T> _items = Channel.CreateUnbounded<T>(new UnboundedChannelOptions { SingleReader = true });
    private readonly Lock _gate = new();
    private readonly Queue<TaskCompletionSource> _held = new();
    private int _unread;
    private bool _isRead;

    /// <summary>Adds the item of a call. Call it before the handler's first await, with a copy of what the parameters contain.</summary>
    /// <returns>Completes when the sender may continue.</returns>
    /// <exception cref="RpcException">The reader has stopped.</exception>
    public ValueTask TakeAsync(CallContext call, T item)
    {
        // Let later calls deliver their items now. If they waited in the object's call queue, their items would be lost when the connection
        // ends.
        call.LetLaterCallsStart();
        TaskCompletionSource? room = null;
        lock (_gate)
        {
            if (!_items.Writer.TryWrite(item))
            {
                throw Abandoned();
            }

            if (++_unread > itemsMax)
            {
                room = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                _held.Enqueue(room);
            }

            Check();
        }

        if (room is null)
        {
            return default;
        }

        call.ReleaseParams();
        return new ValueTask(room.Task);
    }

    /// <summary>
    /// Waits for <c>call</c>, the request in response to which the peer streams the items, and then ends the sequence. If that call fails,
    /// the reader gets its error after the received items.
    /// </summary>
    public async Task CompleteAsync(Answer call)
    {
        try
        {
            await call.ConfigureAwait(false);
            _items.Writer.TryComplete();
        }
        catch (Exception failure)
        {
            _items.Writer.TryComplete(failure);
        }
    }

    /// <summary>Ends the sequence. The reader first gets the items already received, and then the error, if there is one.</summary>
    public void Complete(Exception? error = null) => _items.Writer.TryComplete(error);

    /// <summary>The items. Can be read once.</summary>
    /// <exception cref="WetwareException">The call failed. Thrown after the received items.</exception>
    public async IAsyncEnumerable<T> ReadAsync([EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        if (Interlocked.Exchange(ref _isRead, true))
        {
            throw new InvalidOperationException("the items of a stream can be read once");
        }

        try
        {
            while (await HasMoreAsync(cancellationToken).ConfigureAwait(false))
            {
                while (!cancellationToken.IsCancellationRequested && _items.Reader.TryRead(out var item))
                {
                    MakeRoom();
                    yield return item;
                }
            }
        }
        finally
        {
            BreakOff();
        }
    }

    private static RpcException Abandoned() => new("the reader has stopped");

    private void MakeRoom()
    {
        TaskCompletionSource? room;
        lock (_gate)
        {
            _unread--;
            _held.TryDequeue(out room);
            Check();
        }

        room?.SetResult();
    }

    /// <summary>Fails the waiting calls, because the reader has stopped.</summary>
    private void BreakOff()
    {
        TaskCompletionSource[] held;
        lock (_gate)
        {
            _items.Writer.TryComplete();
            held = [.. _held];
            _held.Clear();
        }

        foreach (var call in held)
        {
            call.SetException(Abandoned());
        }
    }

    private void Check() => Invariant.Check(_held.Count == Math.Max(0, _unread - itemsMax));

    private async ValueTask<bool> HasMoreAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await _items.Reader.WaitToReadAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (WetwareException failure) when (cancellationToken.IsCancellationRequested)
        {
            throw new OperationCanceledException(failure.Message, failure, cancellationToken);
        }
    }
}
