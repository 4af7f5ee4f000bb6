using System.Buffers;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Raft.Driver.Links;
using Wetware.Raft.Driver.Replicas;
using Wetware.Raft.Driver.Wire;

namespace Wetware.Raft.Driver;

/// <summary>
/// The calls in progress on a member. It ends each at its deadline, without the loop, which may hang in the disk or in the user's code.
/// Safe for concurrent use.
/// </summary>
internal sealed class Calls(TimeSpan timeout, Inbox inbox) : IWorkItem
{
    /// <summary>The unused calls that are kept for reuse.</summary>
    private const int IdleMax = 4096;

    private static readonly GuardedCancellation<Call> s_cancel = new(Guard.Unowned, static (call, token) => call.Cancel(token));

    // Guards the fields of this object, and the phase and holders of each call.
    private readonly Lock _gate = new();
    private readonly WorkQueue _ended = new();
    private readonly Stack<Call> _idle = new();

    // The calls whose callers wait. All have the same timeout, so they are in the order of their deadlines.
    private readonly LinkedList<Call> _awaited = [];

    // The calls that the loop has not ended, which include those whose callers have given up.
    private int _count;
    private long _bytes;

    // The calls that have ended since the last Resume.
    private int _endedCount;

    private enum Phase : byte
    {
        /// <summary>The caller has its outcome, or is about to get it.</summary>
        Ended,

        /// <summary>The request cannot take effect until the loop sends it.</summary>
        Unsent,

        Sent,
    }

    /// <summary>Starts a call, which the caller must pass to the loop or fail.</summary>
    /// <param name="kind">What it asks for.</param>
    /// <param name="payload">Is copied.</param>
    /// <param name="receiver">A buffer for the reply, the action of a read, or null to return the reply as an array.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="WetwareException">Too many calls are in progress.</exception>
    public Call Begin(RequestKind kind, ReadOnlySpan<byte> payload, object? receiver, CancellationToken cancellationToken)
    {
        var copy = ByteArrays.Rent(payload.Length);
        payload.CopyTo(copy);
        Call? call;
        lock (_gate)
        {
            if (_count == DriverLimits.CallsMax || _bytes + payload.Length > DriverLimits.CallBytesMax)
            {
                throw new WetwareException(FailureReason.Exhausted, "the request was dropped: too many are in progress on this member")
                {
                    Limit =
                        _count == DriverLimits.CallsMax
                            ? ExceededLimit.Of(DriverLimits.CallsMax)
                            : ExceededLimit.Of(DriverLimits.CallBytesMax),
                };
            }

            call = _idle.TryPop(out var idle) ? idle : new(this);
            call.Begin(kind, new(copy, 0, payload.Length), receiver, Environment.TickCount64 + (long)timeout.TotalMilliseconds);
            _count++;
            _bytes += payload.Length;
        }

        call.Cancellation = s_cancel.Register(call, cancellationToken);
        return call;
    }

    /// <summary>Whether a call has passed its deadline.</summary>
    public bool HasOverdue
    {
        get
        {
            lock (_gate)
            {
                return _awaited.First?.Value.Deadline <= Environment.TickCount64;
            }
        }
    }

    /// <summary>Ends the calls that have passed their deadlines.</summary>
    public void Expire(string obstacle) => Expire(Environment.TickCount64, FailureReason.TimedOut, obstacle);

    /// <summary>Ends all calls.</summary>
    public void Abandon(string reason) => Expire(long.MaxValue, FailureReason.Unavailable, reason);

    /// <summary>Lets the callers of the ended calls continue, on the thread pool.</summary>
    public void Resume()
    {
        var count = Interlocked.Exchange(ref _endedCount, 0);
        if (count > 1)
        {
            inbox.Hold();
            _ended.Add(this);
        }

        if (count > 0)
        {
            _ended.Schedule();
        }
    }

    /// <summary>Runs when the callers of one <see cref="Resume"/> have continued.</summary>
    void IWorkItem.Run() => inbox.Release();

    private void Expire(long until, FailureReason unsent, string why)
    {
        while (true)
        {
            lock (_gate)
            {
                if (_awaited.First?.Value is not { } call || call.Deadline > until)
                {
                    break;
                }

                call.Expire(unsent, why);
            }
        }

        Resume();
    }

    /// <summary>One call. It is reused when both its caller and the loop are done with it.</summary>
    internal sealed class Call : Completion<byte[]>, IRequest
    {
        private readonly Calls _calls;
        private readonly LinkedListNode<Call> _place;
        private ArraySegment<byte> _payload;
        private object? _receiver;
        private volatile Phase _phase;
        private int _holders;

        public Call(Calls calls)
        {
            _calls = calls;
            _place = new(this);
        }

        public RequestKind Kind { get; private set; }

        public ReadOnlySpan<byte> Payload => _payload;

        public bool IsAbandoned => _phase == Phase.Ended;

        public long Deadline { get; private set; }

        public CancellationTokenRegistration Cancellation { get; set; }

        /// <summary>Must be called under the lock.</summary>
        public void Begin(RequestKind kind, ArraySegment<byte> payload, object? receiver, long deadline)
        {
            Invariant.Check(_holders == 0);
            (Kind, _payload, _receiver, Deadline) = (kind, payload, receiver, deadline);
            _holders = 2;
            _phase = Phase.Unsent;
            _calls._awaited.AddLast(_place);
        }

        public bool TryMarkSent() => TryEnter(Phase.Sent);

        public void MarkUnsent() => TryEnter(Phase.Unsent);

        public void Succeed(ReadOnlySpan<byte> reply)
        {
            if (EndInLoop())
            {
                try
                {
                    Deliver(reply);
                }
                catch (Exception failure)
                {
                    SetException(failure);
                }

                Queue();
            }
        }

        public void Fail(FailureReason reason, string message)
        {
            if (EndInLoop())
            {
                SetException(new WetwareException(reason, message));
                Queue();
            }
        }

        public void Forget() => Invariant.Check(!EndInLoop());

        public void Cancel(CancellationToken token)
        {
            var calls = _calls;
            lock (calls._gate)
            {
                if (!TryEnd())
                {
                    return;
                }
            }

            SetException(new OperationCanceledException(token));
            Queue();
            calls.Resume();
        }

        /// <summary>Must be called under the lock.</summary>
        public void Expire(FailureReason unsent, string why)
        {
            var what = Kind == RequestKind.Read ? "read" : "request";
            SetException(
                _phase == Phase.Sent
                    ? new WetwareException(FailureReason.OutcomeUnknown, $"the {what} may or may not take effect: {why}")
                    : new WetwareException(unsent, $"the {what} was dropped: {why}")
            );
            Invariant.Check(TryEnd());
            Queue();
        }

        protected override void Consumed()
        {
            // This waits for a cancellation in progress, which must not meet the next use of the object.
            Cancellation.Dispose();
            Cancellation = default;
            lock (_calls._gate)
            {
                _receiver = null;
                Release();
            }
        }

        private void Deliver(ReadOnlySpan<byte> reply)
        {
            if (Kind == RequestKind.Read)
            {
                ((Action)_receiver!)();
            }
            else if (_receiver is IBufferWriter<byte> buffer)
            {
                buffer.Write(reply);
            }
            else
            {
                SetResult(reply.ToArray());
            }
        }

        private void Queue()
        {
            var calls = _calls;
            calls._ended.Add(this);
            Interlocked.Increment(ref calls._endedCount);
        }

        private bool TryEnter(Phase phase)
        {
            lock (_calls._gate)
            {
                if (_phase == Phase.Ended)
                {
                    return false;
                }

                _phase = phase;
                return true;
            }
        }

        /// <summary>Releases the loop's share. Returns whether the caller still waits, and so keeps the object from being reused.</summary>
        private bool EndInLoop()
        {
            var payload = _payload;
            _payload = default;
            ByteArrays.Return(payload.Array!);
            lock (_calls._gate)
            {
                _calls._count--;
                _calls._bytes -= payload.Count;
                var isAwaited = TryEnd();
                Release();
                return isAwaited;
            }
        }

        private bool TryEnd()
        {
            if (_phase == Phase.Ended)
            {
                return false;
            }

            _phase = Phase.Ended;
            _calls._awaited.Remove(_place);
            return true;
        }

        private void Release()
        {
            if (--_holders == 0 && _calls._idle.Count < IdleMax)
            {
                _calls._idle.Push(this);
            }
        }
    }
}
