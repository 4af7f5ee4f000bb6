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

    /// <summary>Returns the bytes of a call that has ended to the budget.</summary>
    /// <returns>Whether the caller must start waiting calls until <see cref="NextWaiting"/> returns null.</returns>
    public bool Done(long bytes)
    {
        lock (_gate)
        {
            _inProgress -= bytes;
            Invariant.Check(_inProgress >= 0);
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

        return _inProgress == 0 || _inProgress + bytes <= options.InboundCallBytesMax;
    }

    private Effect Dequeue()
    {
        Invariant.Check(_waiting.Count == _waitingSizes.Count);
        var bytes = _waitingSizes.Dequeue();
        _waitingBytes -= bytes;
        Invariant.Check(_waitingBytes >= 0 && (_waiting.Count > 1 || _waitingBytes == 0));
        _inProgress += bytes;
        return _waiting.Dequeue();
    }
}
