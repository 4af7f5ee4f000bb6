using System.Numerics;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// Takes one message at a time through its handler to its ack or nack. It reuses its async loop, lease and buffer, so a message causes no
/// allocation.
/// </summary>
internal sealed class HandlerSlot
{
    private readonly HandlerPool _pool;
    private readonly AsyncAutoResetEvent _started = new();
    private Lease? _reusable;
    private byte[] _buffer = [];
    private volatile int _version;

    // These two fields are used only with a timeout. An atomic exchange of the phase decides the race between a handler that returns and
    // the pool's periodic check, which abandons overdue handlers.
    private volatile Phase _phase;
    private long _startedAt;

    public HandlerSlot(HandlerPool pool)
    {
        _pool = pool;
        _ = RunAsync();
    }

    private enum Phase
    {
        Idle,
        Running,
        Overdue,
        Hung,
    }

    /// <summary>The lease of the slot's message; null while the slot is free.</summary>
    public Lease? Lease { get; set; }

    /// <summary>When the message began to wait for a handler, and then when it got one, by the pool's clock. Guarded by the pool's lock.</summary>
    public TimeSpan Since { get; set; }

    /// <summary>The bytes that the slot keeps for its next message.</summary>
    public int SpareBytes => _buffer.Length;

    /// <summary>
    /// A counter that changes when a handler returns, so that a <c>QueueMessage</c> can detect that it is used after its handler has
    /// returned.
    /// </summary>
    public int Version => _version;

    /// <summary>Makes the lease for a message, with a copy of its bytes.</summary>
    public Lease Copy(LeaseSource source, in LeasedMessage message)
    {
        var (payload, length) = (message.Payload.Length, message.Payload.Length + message.Headers.Length);
        var buffer =
            length <= _buffer.Length ? _buffer
            : length <= QueueLimits.InlineBytesMax ? _buffer = new byte[BitOperations.RoundUpToPowerOf2((uint)length)]
            : GC.AllocateUninitializedArray<byte>(length);
        message.Payload.CopyTo(buffer);
        message.Headers.CopyTo(buffer.AsMemory(payload));
        var copy = message with { Payload = buffer.AsMemory(0, payload), Headers = buffer.AsMemory(payload..length) };
        var lease = _reusable;
        lease?.Begin(source.Binding, source.Renewer, copy);
        lease ??= new(source.Binding, source.Renewer, copy);

        // Reuse the lease only if it uses the slot's own buffer. Otherwise, an idle slot would keep a large payload alive.
        _reusable = buffer == _buffer ? lease : null;
        return lease;
    }

    /// <summary>Hands the lease to code that may keep it. The slot then does not reuse the lease or its buffer.</summary>
    public Lease Detach()
    {
        (_reusable, _buffer) = (null, []);
        return Lease!;
    }

    /// <summary>Starts to handle the slot's message. If the slot has no message, its loop ends.</summary>
    public void Start() => _started.Set();

    /// <summary>Interrupts a handler at its timeout. Must be called under the pool's lock.</summary>
    /// <returns>
    /// Whether the handler has also outlasted the grace period. The slot is then not reused, and the caller must call
    /// <see cref="FailHungAsync"/>.
    /// </returns>
    public bool CheckTimeout(TimeSpan timeout, TimeSpan grace)
    {
        var phase = _phase;
        var age = TimeProvider.System.GetElapsedTime(_startedAt);
        if (phase == Phase.Running && age >= timeout && Interlocked.CompareExchange(ref _phase, Phase.Overdue, phase) == phase)
        {
            Lease!.Interrupt();
        }

        return phase == Phase.Overdue && age >= timeout + grace && Interlocked.CompareExchange(ref _phase, Phase.Hung, phase) == phase;
    }

    /// <summary>Fails the attempt of a handler that has not returned.</summary>
    public async Task FailHungAsync()
    {
        _version++;
        var lease = Lease!;
        try
        {
            await TimeOutAsync(lease, failure: null).ConfigureAwait(false);
        }
        catch (Exception unsettled)
        {
            _pool.Report(ConsumerErrors.Unsettled(lease, unsettled));
        }

        lease.Abandon();
    }

    private async Task RunAsync()
    {
        do
        {
            await _started.WaitAsync().ConfigureAwait(false);
            if (Lease is not { } lease)
            {
                return;
            }

            var isHandled = !_pool.IsStopping && !lease.IsLost;
            var phase = Phase.Idle;
            Exception? failure = null;
            if (isHandled)
            {
                var telemetry = new HandlerTelemetry(lease);
                if (_pool.Options.Timeout is not null)
                {
                    _startedAt = TimeProvider.System.GetTimestamp();
                    _phase = Phase.Running;
                }

                try
                {
                    using var allowance = _pool.Refusals.Allow(lease);
                    await _pool.Handler(new(this, _version), lease.Lost).ConfigureAwait(false);
                }
                catch (Exception thrown)
                {
                    failure = thrown;
                }

                phase = Interlocked.Exchange(ref _phase, Phase.Idle);
                telemetry.End(failure);
                if (phase == Phase.Hung)
                {
                    _pool.OnHungReturned(this);
                    return;
                }

                _version++;
            }

            if (ClusterRefusals.CauseOf(failure) is { } refusal)
            {
                await _pool.Refusals.PauseAsync(refusal, _pool.Stopping).ConfigureAwait(false);
            }

            _pool.OnHandled(this);
            try
            {
                if (isHandled)
                {
                    await SettleAsync(lease, phase, failure).ConfigureAwait(false);
                }
                else
                {
                    await _pool.ReturnAsync([lease], Lease.GiveBackMax).ConfigureAwait(false);
                }
            }
            catch (Exception unsettled)
            {
                _pool.Report(ConsumerErrors.Unsettled(lease, unsettled));
                if (isHandled && failure is null && ClusterRefusals.CauseOf(unsettled) is not null)
                {
                    await ClusterRefusals.SettleAsync(lease, lease.Ack(), _pool.Stopping).ConfigureAwait(false);
                }
            }

            lease.Abandon();
        } while (_pool.Free(this));
    }

    private ValueTask SettleAsync(Lease lease, Phase phase, Exception? failure)
    {
        if (failure is null && !lease.IsSettled)
        {
            return _pool.Feed?.AckAsync(lease) ?? lease.AckPooledAsync(CancellationToken.None);
        }

        if (failure is null)
        {
            return default;
        }

        _pool.Signal();
        if (ClusterRefusals.CauseOf(failure) is { } refusal && !lease.IsLost)
        {
            return PostponeAsync(lease, refusal.Reason, refusal.Message, failure);
        }

        return phase == Phase.Overdue ? TimeOutAsync(lease, failure) : FailAsync(lease, failure);
    }

    private ValueTask PostponeAsync(Lease lease, FailureReason reason, string cause, Exception? failure)
    {
        _pool.Report(new MessageException(lease, reason, $"it waits, and spends no attempt: {cause}", failure));

        // It goes to the end of the queue, because it may need more room than it frees.
        return ClusterRefusals.SettleAsync(lease, lease.Return() with { KeepsPlace = false }, _pool.Stopping);
    }

    private async ValueTask TimeOutAsync(Lease lease, Exception? failure)
    {
        var error = $"the handler has exceeded its timeout of {_pool.Options.Timeout}";
        if (await ClusterRefusals.IsAwayAsync(lease).ConfigureAwait(false))
        {
            await PostponeAsync(lease, FailureReason.TimedOut, $"{error} while the cluster is away", failure).ConfigureAwait(false);
            return;
        }

        await NackAsync(lease, FailureReason.TimedOut, error, failure).ConfigureAwait(false);
    }

    private ValueTask FailAsync(Lease lease, Exception failure)
    {
        if (lease.IsLost)
        {
            _pool.Report(ConsumerErrors.Lost(lease, failure));
            return default;
        }

        if (lease.Lost.IsCancellationRequested)
        {
            // The consumer has interrupted the handler, which is not the fault of the message.
            return lease.ReleaseAsync();
        }

        return NackAsync(lease, FailureReason.Failed, ConsumerErrors.Describe(failure), failure);
    }

    private async ValueTask NackAsync(Lease lease, FailureReason reason, string error, Exception? failure)
    {
        _pool.Report(new MessageException(lease, reason, error, failure));
        if (
            !lease.IsSettled && await lease.FailAttemptAsync(error, failure, _pool.Options.DelayAfter(lease.Attempts)).ConfigureAwait(false)
        )
        {
            var dead = new MessageException(lease, reason, $"that was the last attempt, and it is a dead letter: {error}", failure)
            {
                IsDead = true,
            };
            (_pool.Options.OnDead ?? lease.Owner?.Log)?.Invoke(dead);
        }
    }
}
