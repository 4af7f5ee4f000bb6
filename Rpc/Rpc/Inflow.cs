using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using Wetware.Capnp;
using Wetware.Core;
using Wetware.Core.Threading;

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
    private readonly Lock _gate = new();
    private readonly Queue<T> _items = new();
    private readonly Queue<HeldCall> _held = new();

    /// <summary>Wakes the reader. Only the code that clears <see cref="_isReaderWaiting"/> completes it.</summary>
    private readonly Completion<bool> _arrival = new();
    private bool _isReaderWaiting;
    private bool _isComplete;
    private Exception? _error;
    private bool _isRead;

    /// <summary>Adds the item of a call. Call it before the handler's first await, with a copy of what the parameters contain.</summary>
    /// <returns>Completes when the sender may continue.</returns>
    /// <exception cref="RpcException">The reader has stopped.</exception>
    public ValueTask TakeAsync<TParams, TResults>(CallContext<TParams, TResults> call, T item)
        where TParams : struct, IStructReader<TParams>
        where TResults : struct, IStructBuilder<TResults> => TakeAsync(call.Borrowed, item);

    /// <inheritdoc cref="TakeAsync{TParams, TResults}"/>
    public ValueTask TakeAsync(CallContext call, T item)
    {
        // Let later calls deliver their items now. If they waited in the object's call queue, their items would be lost when the connection
        // ends.
        call.LetLaterCallsStart();
        ValueTask? room = null;
        lock (_gate)
        {
            if (_isComplete)
            {
                throw Abandoned();
            }

            _items.Enqueue(item);
            if (_items.Count > itemsMax)
            {
                var held = Pool<HeldCall>.Rent();
                room = held.Done;
                _held.Enqueue(held);
            }

            Check();
        }

        WakeReader();
        if (room is not null)
        {
            call.ReleaseParams();
        }

        return room ?? default;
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
            Complete();
        }
        catch (Exception failure)
        {
            Complete(failure);
        }
    }

    /// <summary>Ends the sequence. The reader first gets the items already received, and then the error, if there is one.</summary>
    public void Complete(Exception? error = null)
    {
        lock (_gate)
        {
            if (!_isComplete)
            {
                (_isComplete, _error) = (true, error);
            }
        }

        WakeReader();
    }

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
            using var cancellation = Guard.Unowned.Register(WakeReader, cancellationToken);
            while (await HasMoreAsync(cancellationToken).ConfigureAwait(false))
            {
                while (!cancellationToken.IsCancellationRequested && TryRead(out var item))
                {
                    yield return item;
                }
            }

            if (_error is not null)
            {
                ExceptionDispatchInfo.Throw(_error);
            }
        }
        finally
        {
            BreakOff();
        }
    }

    private static RpcException Abandoned() => new("the reader has stopped");

    /// <summary>False at the end. True if there may be an item, or the token may have been canceled meanwhile.</summary>
    private ValueTask<bool> HasMoreAsync(CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            // Checked under the lock, so that a cancellation either is seen here or finds the reader waiting.
            if (cancellationToken.IsCancellationRequested)
            {
                return ValueTask.FromCanceled<bool>(cancellationToken);
            }

            if (_items.Count > 0 || _isComplete)
            {
                return new(_items.Count > 0);
            }

            _isReaderWaiting = true;
            return _arrival.Task;
        }
    }

    private void WakeReader()
    {
        lock (_gate)
        {
            if (!_isReaderWaiting)
            {
                return;
            }

            _isReaderWaiting = false;
        }

        _arrival.SetResult(true);
        _arrival.ResumeOnPool();
    }

    private bool TryRead([MaybeNullWhen(false)] out T item)
    {
        HeldCall? room;
        lock (_gate)
        {
            if (!_items.TryDequeue(out item))
            {
                return false;
            }

            _held.TryDequeue(out room);
            Check();
        }

        room?.ResumeOnPool();
        return true;
    }

    /// <summary>Fails the waiting calls, because the reader has stopped.</summary>
    private void BreakOff()
    {
        HeldCall[] held;
        lock (_gate)
        {
            _isComplete = true;
            held = [.. _held];
            _held.Clear();
            _items.Clear();
        }

        foreach (var call in held)
        {
            call.SetException(Abandoned());
            call.ResumeOnPool();
        }
    }

    private void Check() => Invariant.Check(_held.Count == Math.Max(0, _items.Count - itemsMax));

    /// <summary>The task of a call that waits for the reader.</summary>
    private sealed class HeldCall : Completion<bool>
    {
        protected override void Consumed() => Pool<HeldCall>.Return(this);
    }
}
