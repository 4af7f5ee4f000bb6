using Wetware.Core;
using Wetware.Rpc.Vat;

namespace Wetware.Rpc.Link;

/// <summary>
/// Limits the memory that one peer's calls take. When the budget is exceeded, or when the queue of messages to the peer is full, the peer's
/// calls wait, and so do the Disembargo messages that must stay behind those calls. All other messages are still processed, so two peers
/// that both wait cannot deadlock. If the peer makes this side keep too many results, by not sending Finish for its calls, further calls
/// fail at once instead of waiting, because the peer may need one of their answers before it sends Finish for the others. Invariant: no
/// call overtakes a waiting one.
/// </summary>
/// <remarks>
/// The running calls may need a waiting one. Say 31 calls of 1 MiB each stream to a reader, and that reader makes a call before it reads
/// on. So if no call starts for a while, all waiting calls start. They are in memory already, so the total stays within both limits together.
/// </remarks>
internal sealed class InboundBudget(RpcOptions options, Tables tables)
{
    private readonly Lock _gate = new();
    private readonly Queue<Effect> _waiting = new();
    private readonly Queue<long> _waitingSizes = new();
    private TaskCompletionSource? _idle;
    private long _inProgress;
    private long _waitingBytes;
    private bool _starting;
    private bool _waitsForRoom;
    private bool _isWatched;
    private bool _hasMoved;

    // After a stall, no call waits for memory, and this bounds all calls together. Null again once half of the normal budget is free.
    private long? _totalBytesMax;

    /// <summary>The memory of the calls in progress and of those that wait, in bytes. Read without a lock.</summary>
    public long Bytes => Volatile.Read(ref _inProgress) + Volatile.Read(ref _waitingBytes) + ((long)_waiting.Count * HeapCosts.Waiting);

    /// <summary>
    /// Decides whether a received call starts, waits or is refused. Also used for a Disembargo, with a size of zero, so that it keeps its
    /// place behind waiting calls.
    /// </summary>
    public CallVerdict Decide(in Effect effect, long bytes)
    {
        lock (_gate)
        {
            if (bytes > 0 && tables.HeldResultBytes > options.HeldResultBytesMax)
            {
                _inProgress += bytes;
                return CallVerdict.Refuse;
            }

            if (bytes > 0 && _inProgress + _waitingBytes + bytes > _totalBytesMax)
            {
                _inProgress += bytes;
                return CallVerdict.Refuse;
            }

            if (_waiting.Count == 0 && !_starting && (bytes == 0 || HasRoom(bytes)))
            {
                _inProgress += bytes;
                return CallVerdict.Start;
            }

            if (bytes > 0 && _waitingBytes + bytes > options.WaitingCallBytesMax)
            {
                _inProgress += bytes;
                return CallVerdict.Refuse;
            }

            _waitingBytes += bytes;
            _waiting.Enqueue(effect);
            _waitingSizes.Enqueue(bytes);
            return CallVerdict.Wait;
        }
    }

    /// <summary>Returns true if the caller must begin to call <see cref="EndStall"/> at intervals, because calls wait.</summary>
    public bool BeginWatch()
    {
        lock (_gate)
        {
            if (_isWatched)
            {
                return false;
            }

            _isWatched = true;
            _hasMoved = false;
            return true;
        }
    }

    /// <summary>Lets all waiting calls start, if none has started since the last look.</summary>
    /// <param name="looksAgain">Whether the caller must call again after the interval.</param>
    /// <returns>Whether the caller must start waiting calls, as after <see cref="Done"/>.</returns>
    public bool EndStall(out bool looksAgain)
    {
        lock (_gate)
        {
            looksAgain = _isWatched = _waiting.Count > 0;
            var isStalled = looksAgain && !_hasMoved && !_starting && tables.SendQueue.Bytes <= options.SendQueueBytesMax;
            _hasMoved = false;
            if (isStalled)
            {
                var running = Math.Max(_inProgress, options.InboundCallBytesMax);
                _totalBytesMax ??= running + Math.Min(options.WaitingCallBytesMax, long.MaxValue - running);
                _starting = true;
            }

            return isStalled;
        }
    }

    /// <summary>Returns the bytes of a call that has ended to the budget.</summary>
    /// <returns>Whether the caller must start waiting calls until <see cref="NextWaiting"/> returns null.</returns>
    public bool Done(long bytes)
    {
        lock (_gate)
        {
            _inProgress -= bytes;
            Invariant.Check(_inProgress >= 0);
            if (_inProgress <= options.InboundCallBytesMax / 2)
            {
                _totalBytesMax = null;
            }

            if (_inProgress == 0)
            {
                _idle?.TrySetResult();
            }

            if (_waiting.Count == 0 || _starting)
            {
                return false;
            }

            _starting = true;
            return true;
        }
    }

    /// <summary>Completes when no call is in progress. Call it only when no more can arrive.</summary>
    public Task WhenIdleAsync()
    {
        lock (_gate)
        {
            return _inProgress == 0 ? Task.CompletedTask : (_idle ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }
    }

    /// <summary>Called when messages were written, so that the send queue may have room again.</summary>
    /// <returns>Whether the caller must start waiting calls, as after <see cref="Done"/>.</returns>
    public bool Sent()
    {
        lock (_gate)
        {
            if (!_waitsForRoom || _starting || tables.SendQueue.Bytes > options.SendQueueBytesMax)
            {
                return false;
            }

            _waitsForRoom = false;
            _starting = true;
            return true;
        }
    }

    /// <summary>
    /// Returns the next waiting call that may start. After null, the caller must stop until <see cref="Done"/> or <c>Sent</c> returns true
    /// again.
    /// </summary>
    public Effect? NextWaiting()
    {
        lock (_gate)
        {
            Invariant.Check(_starting);
            if (_waiting.Count == 0 || !HasRoom(_waitingSizes.Peek()))
            {
                _starting = false;
                return null;
            }

            return Dequeue();
        }
    }

    /// <summary>Removes the next waiting call, whatever the budget; null if none is left. Used after the connection has ended.</summary>
    public Effect? TakeWaiting()
    {
        lock (_gate)
        {
            return _waiting.Count == 0 ? null : Dequeue();
        }
    }

    private bool HasRoom(long bytes)
    {
        if (tables.SendQueue.Bytes > options.SendQueueBytesMax)
        {
            _waitsForRoom = true;
            return false;
        }

        return _totalBytesMax is not null || _inProgress == 0 || _inProgress + bytes <= options.InboundCallBytesMax;
    }

    private Effect Dequeue()
    {
        Invariant.Check(_waiting.Count == _waitingSizes.Count);
        var bytes = _waitingSizes.Dequeue();
        _waitingBytes -= bytes;
        _hasMoved = true;
        Invariant.Check(_waitingBytes >= 0 && (_waiting.Count > 1 || _waitingBytes == 0));
        _inProgress += bytes;
        return _waiting.Dequeue();
    }
}
