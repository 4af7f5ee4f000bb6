using System.Diagnostics;
using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// A leased message. Hold it with <c>await using</c>: disposing it without an ack returns the message to its queue, and the attempt counts.
/// The lease is renewed automatically until it ends, as long as the application refers to this object; a forgotten lease expires after a
/// garbage collection, and its <see cref="Lost"/> token fires. Not safe for concurrent use.
/// </summary>
public sealed class Lease : IAsyncDisposable, ILeaseHolder
{
    /// <summary>How long a consumer that stops tries to give a message back. After that, the lease expires.</summary>
    internal static readonly TimeSpan GiveBackMax = TimeSpan.FromSeconds(5);

    // Both are null in a lease that a test has constructed.
    private QueueBinding? _binding;
    private LeaseRenewer? _renewer;

    /// <summary>The slot in which its consumer got it, and which may hold another message by now; null without a consumer.</summary>
    private LeaseSlot? _slot;

    /// <summary>Whether the next message of its group was leased with it.</summary>
    private bool _isFollowed;

    private readonly string? _queueName;
    private LeaseToken _token;
    private ReadOnlyMemory<byte> _encodedHeaders;
    private IReadOnlyDictionary<string, string>? _headers;
    private CancellationTokenSource? _lost;
    private volatile bool _isLost;
    private NackFate _fate;

    // Whether the cluster itself has refused the last command that should have ended the lease.
    private bool _wasRefused;

    internal Lease(QueueBinding binding, LeaseRenewer renewer, in LeasedMessage message) => Begin(binding, renewer, message);

    /// <summary>A lease without a cluster. Ending it only changes its <see cref="State"/>.</summary>
    internal Lease(string queueName, ReadOnlyMemory<byte> payload, ReadOnlyMemory<byte> headers, LeaseToken token, int priority)
    {
        _queueName = queueName;
        _encodedHeaders = headers;
        _token = token;
        Payload = payload;
        Attempts = token.Lease;
        Priority = priority;
    }

    /// <summary>The queue of the message.</summary>
    public MessageQueue Queue => Binding.Queue;

    /// <summary>The name of the message's queue or partition.</summary>
    public string QueueName => _queueName ?? Queue.Name;

    /// <summary>The span that has published the message, as a parent or a link for the consumer's span; the default if there is none.</summary>
    public ActivityContext TraceContext => TraceHeaders.ContextOf(TraceCarrier);

    /// <summary>
    /// How the application has ended the lease. If the call that ended it has failed, the cluster might not know that the lease has ended.
    /// </summary>
    public LeaseState State { get; private set; }

    /// <summary>The payload of the message.</summary>
    public ReadOnlyMemory<byte> Payload { get; private set; }

    /// <summary>The headers that the publisher gave the message.</summary>
    /// <exception cref="WetwareException">They are malformed. Only a node of an older release can have accepted such a message.</exception>
    public IReadOnlyDictionary<string, string> Headers => _headers ??= QueueFailures.Headers(_encodedHeaders);

    /// <summary>The priority of the message.</summary>
    public int Priority { get; private set; }

    /// <summary>The message's offset in the queue. The first is 0.</summary>
    public ulong Offset => _token.Offset;

    /// <summary>The number of the attempt. The first is 1.</summary>
    public uint Attempts { get; private set; }

    /// <summary>
    /// How often the message was leased, including this lease, and including leases that were given back without counting as an attempt.
    /// A prefetched message that its consumer has returned unseen does not count.
    /// </summary>
    public uint Deliveries => _token.Lease;

    /// <summary>Cancelled when the lease is lost. Another consumer may then have the message, so stop working on it.</summary>
    public CancellationToken Lost
    {
        get
        {
            var isNew = _lost is null;
            var source = LostSource;
            if (isNew)
            {
                _renewer?.Watch(_token, source);
            }

            _ = _isLost ? source.CancelAsync() : null;
            return source.Token;
        }
    }

    /// <summary>The queue binding that granted the lease. It is valid until the cluster is restored or recovered.</summary>
    internal QueueBinding Binding =>
        _binding
        ?? throw new InvalidOperationException("a constructed message has no queue in a cluster; use QueueName and fakes of the clients");

    /// <summary>The headers; null if there are none or they are malformed, which must not fail a handler that does not read them.</summary>
    internal IReadOnlyDictionary<string, string>? TraceCarrier =>
        !_encodedHeaders.IsEmpty && HeaderCodec.IsWellFormed(_encodedHeaders) ? Headers : null;

    internal ReadOnlyMemory<byte> EncodedHeaders => _encodedHeaders;

    /// <summary>Whether the headers may contain a W3C trace context. This is a quick check that does not decode them.</summary>
    internal bool MayHaveTrace => _encodedHeaders.Span.IndexOf("traceparent"u8) >= 0;

    /// <summary>Whether its queue limited the number or the rate of leases when it gave this one.</summary>
    internal bool IsLimited { get; private set; }

    internal SessionOwner? Owner => Binding.Commands.Session.Owner;

    /// <summary>
    /// Whether the lease is lost. After a restore or recovery of the cluster, it is true even if no renewal has noticed that yet.
    /// </summary>
    internal bool IsLost => _isLost || Binding.Commands.Session.HasEnded;

    /// <summary>The bytes of the payload and the headers.</summary>
    internal int Bytes => Payload.Length + _encodedHeaders.Length;

    /// <summary>Whether a command that ends the lease has been sent.</summary>
    internal bool IsSettled => State != LeaseState.Held;

    /// <summary>Whether the cluster has confirmed its ack, or its consumer has taken the ack over.</summary>
    internal bool IsDone
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <inheritdoc cref="Scheduling.HeldMessage.IsCovered"/>
    internal bool IsCovered
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <inheritdoc cref="Scheduling.HeldMessage.Partition"/>
    internal int Partition { get; private set; }

    /// <inheritdoc cref="Scheduling.HeldMessage.AckCanWait"/>
    internal bool AckCanWait { get; private set; }

    /// <summary>The source of the Lost token. It is created on demand, because most holders never ask for the token.</summary>
    private CancellationTokenSource LostSource => LazyInitializer.EnsureInitialized(ref _lost, static () => new());

    /// <summary>
    /// Marks the work as done, and returns at once. The ack goes with the consumer's next command, within 50 ms, and the end of the loop
    /// waits for it. If it fails, the message may be delivered again, and <see cref="ConsumeOptions.OnError"/> is called.
    /// </summary>
    /// <remarks>After the loop has ended, nothing waits for the ack. Use <see cref="AckAsync"/> if the process is about to exit.</remarks>
    /// <exception cref="InvalidOperationException">The lease was already acked, nacked or disposed.</exception>
    public void Complete()
    {
        Invariant.Check(_slot is not null || _binding is null);
        BeginSettling(LeaseState.Acked);
        _slot?.Consumer.Complete(this);
        IsDone = true;
    }

    /// <summary>Ends the lease and removes the message from the queue, because the work is done.</summary>
    /// <exception cref="WetwareException">
    /// The lease is lost (a conflict), or no quorum answered. Unless the reason is a conflict or an unknown outcome, the lease is still
    /// held, and the call can be repeated.
    /// </exception>
    /// <exception cref="InvalidOperationException">The lease was already acked, nacked or disposed.</exception>
    public ValueTask AckAsync(CancellationToken cancellationToken = default) => AckPooledAsync(cancellationToken).Preserve();

    /// <summary>Acks the message without an allocation. Await the result once, and do not use it again.</summary>
    /// <inheritdoc cref="AckAsync" path="/exception"/>
    public ValueTask AckPooledAsync(CancellationToken cancellationToken = default) => SettleAsync(Ack(), cancellationToken);

    /// <summary>Acks the message. For a lost lease, it returns false instead of throwing, so that the consumer's loop continues.</summary>
    /// <returns>False if the lease is lost. The message may then be delivered again.</returns>
    /// <exception cref="WetwareException">No quorum answered.</exception>
    /// <exception cref="InvalidOperationException">The lease was already acked, nacked or disposed.</exception>
    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    public async ValueTask<bool> TryAckAsync(CancellationToken cancellationToken = default)
    {
        try
        {
            await AckPooledAsync(cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (WetwareException lost) when (lost.Reason == FailureReason.Conflict)
        {
            return false;
        }
    }

    /// <summary>Returns the message to the queue. It is delivered again after the delay, and the attempt counts.</summary>
    /// <inheritdoc cref="AckAsync"/>
    public ValueTask NackAsync(TimeSpan delay = default, CancellationToken cancellationToken = default) =>
        SettleAsync(Nack(delay), cancellationToken).Preserve();

    /// <summary>Nacks the message with a reason. If this was its last attempt, its <see cref="DeadLetter"/> keeps the reason.</summary>
    /// <param name="error">Why the attempt has failed. Only the first 512 bytes are kept.</param>
    /// <param name="delay">The time until it is delivered again.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <inheritdoc cref="AckAsync" path="/exception"/>
    public ValueTask FailAsync(string error, TimeSpan delay = default, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(error);
        return SettleAsync(Nack(delay) with { Error = ExceptionText.Shorten(error, QueueLimits.ErrorBytesMax) }, cancellationToken)
            .Preserve();
    }

    /// <summary>Makes the message a dead letter now, whatever attempts it has left. The next message of its group is delivered.</summary>
    /// <param name="reason">Why no attempt can succeed. Its <see cref="DeadLetter"/> keeps the first 512 bytes.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="WetwareException">The call has failed as <see cref="AckAsync"/> can.</exception>
    /// <exception cref="InvalidOperationException">The lease was already acked, nacked or disposed.</exception>
    public ValueTask RejectAsync(string reason, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(reason);
        return JudgeAsync(Verdicts.Reject(_binding?.Id ?? default, _token, reason), cancellationToken);
    }

    /// <summary>Delivers the message again after a delay, without counting the attempt. Its message group waits meanwhile.</summary>
    /// <param name="delay">Anything under a second counts as a second, so that no consumer can spin.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <inheritdoc cref="RejectAsync" path="/exception"/>
    public ValueTask PostponeAsync(TimeSpan delay, CancellationToken cancellationToken = default) =>
        JudgeAsync(Verdicts.Postpone(_binding?.Id ?? default, _token, delay), cancellationToken);

    /// <summary>Asks in which queue and why the message used up its attempts. This is for the consumer of a dead-letter queue.</summary>
    /// <returns>Null if the message has not come from another queue, or has been removed.</returns>
    /// <exception cref="WetwareException">The queue was deleted, or no quorum answered.</exception>
    public async Task<DeadLetter?> GetDeadLetterAsync(CancellationToken cancellationToken = default)
    {
        if (_binding is null)
        {
            return null;
        }

        var offset = Offset;
        var answer = await Binding.Commands.QueryAsync(QueueQuery.Scan(Binding.Id, offset, 1), cancellationToken).ConfigureAwait(false);
        QueueFailures.ThrowUnlessOk(answer.Status, Queue.Name);
        return answer.Entries is [var found] && found.Offset == offset ? found.DeadLetter : null;
    }

    /// <summary>
    /// Returns the message to its queue, unless it was acked or nacked. The attempt counts, unless a full or absent cluster has
    /// refused its ack or transaction. If no quorum answers for five seconds, the lease expires by itself.
    /// </summary>
    public ValueTask DisposeAsync() => IsSettled ? default : GiveBackAsync(isTry: !_wasRefused);

    /// <summary>Returns the message to its queue without counting the attempt. Use it when a consumer shuts down.</summary>
    /// <inheritdoc cref="DisposeAsync"/>
    public ValueTask ReleaseAsync() => IsSettled ? default : GiveBackAsync(isTry: false);

    void ILeaseHolder.OnLost()
    {
        _isLost = true;
        Interrupt();
    }

    void ILeaseHolder.OnOutlived() =>
        ConsumerErrors.Report(
            callback: null,
            Owner,
            new MessageException(this, FailureReason.Failed, "it is still leased long after its loop has ended; ack or dispose each lease")
        );

    /// <summary>Whether the consumer gets no further messages from the queue until it ends this lease or a similar one.</summary>
    internal bool IsAwaited { get; private set; }

    /// <summary>Reuses this object for a new lease. Nothing may use the former lease any more.</summary>
    internal void Begin(QueueBinding binding, LeaseRenewer renewer, in LeasedMessage message)
    {
        (_binding, _renewer, _token) = (binding, renewer, message.Token);
        (Payload, _encodedHeaders, _headers) = (message.Payload, message.Headers, null);
        (Attempts, Priority) = (message.Attempts, message.Priority);
        IsLimited = message.IsLimited;
        IsAwaited = message.IsAwaited || message.IsAlone;
        State = LeaseState.Held;
        _isLost = false;
        _wasRefused = false;
        IsDone = false;
        IsCovered = false;
        _lost = _lost?.TryReset() == true ? _lost : null;
        renewer.Add(_token, this, _lost);
    }

    /// <summary>Records how the consumer holds the lease.</summary>
    internal void BelongTo(LeaseSlot slot, bool isFollowed)
    {
        _slot = slot;
        _isFollowed = isFollowed;
        Partition = slot.Partition;
        AckCanWait = slot.AckCanWait;
    }

    /// <summary>Nacks the message with a handler's exception, and returns whether it has become a dead letter.</summary>
    internal async ValueTask<bool> FailAttemptAsync(string error, Exception? failure, TimeSpan delay, bool isFinal = false)
    {
        var stack = failure is null ? [] : System.Text.Encoding.UTF8.GetBytes(ExceptionText.Stack(failure));
        await SettleAsync(Nack(delay) with { Error = error, Stack = stack, ReportsFate = true, IsFinal = isFinal }, CancellationToken.None)
            .ConfigureAwait(false);

        return _fate == NackFate.Dead;
    }

    internal QueueOperation Ack() => QueueOperation.Ack(_binding?.Id ?? default, _token);

    internal QueueOperation Nack(TimeSpan delay) =>
        QueueOperation.Nack(_binding?.Id ?? default, _token, QueueFailures.LongMilliseconds(delay, "a message's delay"));

    /// <summary>The operation that gives the message back without counting the attempt.</summary>
    internal QueueOperation Release() => QueueOperation.Nack(Binding.Id, _token, delayMilliseconds: 0, givesBack: true);

    /// <summary>Acks the message. If it <c>rides</c>, the ack shares the log entry of a publish that is about to be sent.</summary>
    internal ValueTask AckForHandlerAsync(bool rides) => SettleAsync(Ack(), CancellationToken.None, rides);

    /// <summary>Like <see cref="ReleaseAsync"/>, but the message goes to the front of its queue.</summary>
    internal ValueTask PutBackAsync() => IsSettled ? default : GiveBackAsync(isTry: false, keepsPlace: true);

    /// <summary>Sends the ack that <see cref="Complete"/> has left to the consumer.</summary>
    internal ValueTask SendCompletedAsync(bool rides, CancellationToken limit) => SettleAsync(Ack(), limit, rides, isCompleted: true);

    /// <summary>Counts the message in the metrics, because the application gets it.</summary>
    internal void CountConsumed()
    {
        if (QueueTelemetry.CountsConsumed)
        {
            Binding.Sender.Telemetry.CountConsumed(Binding.Id);
        }
    }

    /// <summary>Cancels <see cref="Lost"/>. Its callbacks run on another thread.</summary>
    internal void Interrupt() => _ = LostSource.CancelAsync();

    /// <summary>Stops renewing the lease, so that it expires unless it has ended.</summary>
    internal void Abandon() => _renewer?.Remove(_token);

    /// <summary>Stops renewing the lease, before a command that ends it is sent.</summary>
    /// <exception cref="InvalidOperationException">Such a command was already sent.</exception>
    internal void BeginSettling(LeaseState ending)
    {
        RequireHeld();
        State = ending;
        Abandon();
        if (_isFollowed && ending != LeaseState.Acked)
        {
            _slot!.Consumer.OnGivingBack(_slot);
        }
    }

    /// <summary>Stops renewing the lease of a message that no handler has seen, before it goes back.</summary>
    internal void BeginReturn()
    {
        _isFollowed = false;
        BeginSettling(LeaseState.Released);
    }

    /// <summary>Resumes renewing the lease, because the command that should end it had no effect.</summary>
    internal void UndoSettling(WetwareException? failure = null)
    {
        Invariant.Check(IsSettled);
        _wasRefused = ClusterRefusals.CauseOf(failure) is not null;
        _renewer?.Add(_token, this, _lost);
        State = LeaseState.Held;
    }

    /// <exception cref="InvalidOperationException">The lease has ended.</exception>
    internal void RequireHeld()
    {
        if (IsSettled)
        {
            throw new InvalidOperationException("the lease has been acked, nacked or disposed of already");
        }
    }

    private static LeaseState EndingOf(in QueueOperation operation) =>
        operation switch
        {
            { Kind: OperationKind.Ack } => LeaseState.Acked,
            { GivesBack: true } => LeaseState.Released,
            _ => LeaseState.Nacked,
        };

    private async ValueTask JudgeAsync(QueueOperation verdict, CancellationToken cancellationToken)
    {
        RequireHeld();
        await SettleAsync(verdict, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Gives the message back.</summary>
    /// <param name="isTry">Whether the attempt counts.</param>
    /// <param name="keepsPlace">Whether it goes to the front of its queue.</param>
    private async ValueTask GiveBackAsync(bool isTry, bool keepsPlace = false)
    {
        BeginSettling(isTry ? LeaseState.Nacked : LeaseState.Released);
        if (_isLost || _binding is null)
        {
            return;
        }

        var back = QueueOperation.Nack(Binding.Id, _token, delayMilliseconds: 0, givesBack: !isTry) with { KeepsPlace = keepsPlace };
        using var limit = new CancellationTokenSource(GiveBackMax);
        try
        {
            await Binding.Commands.ExecuteAsync(QueueCommand.Transact(back), limit.Token).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is WetwareException or OperationCanceledException or ObjectDisposedException)
        {
            // Ignore the failure. The lease is no longer renewed, so the message returns to the queue when the lease expires.
        }
    }

    [AsyncMethodBuilder(typeof(PooledTaskBuilder))]
    private async ValueTask SettleAsync(
        QueueOperation operation,
        CancellationToken cancellationToken,
        bool rides = false,
        bool isCompleted = false
    )
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (!isCompleted)
        {
            BeginSettling(EndingOf(operation));
        }

        if (_binding is null)
        {
            return;
        }

        try
        {
            var command = PooledCommand.Of(operation);
            command.Rides = rides;
            var commands = Binding.Commands;
            var status = await commands.SenderOf(command.Group).ExecuteAsync(command, cancellationToken).ConfigureAwait(false);
            status = await commands.FollowAsync(command, status, cancellationToken).ConfigureAwait(false);
            _fate = operation.ReportsFate && command.Outcomes is [var outcome] ? (NackFate)outcome.Offset : NackFate.Unknown;
            command.Return();
            QueueFailures.ThrowUnlessOk(status, Queue.Name);
            IsDone = State == LeaseState.Acked;
        }
        catch (WetwareException failure)
            when (!isCompleted && failure.Reason is not (FailureReason.OutcomeUnknown or FailureReason.Conflict))
        {
            // The command had no effect, so the caller still holds the lease and may try again.
            UndoSettling(failure);
            throw;
        }
    }
}
