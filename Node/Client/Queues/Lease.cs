using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// A leased message. The lease is renewed automatically until it is acked, nacked or disposed. Disposing it without an ack returns the
/// message, and the attempt counts. Not safe for concurrent use.
/// </summary>
public sealed class Lease : IAsyncDisposable
{
    private static readonly TimeSpan s_giveBackMax = TimeSpan.FromSeconds(5);
    private readonly HeldLeases? _held;
    private readonly LeaseToken _token;
    private readonly uint _visibilityMilliseconds;
    private readonly ReadOnlyMemory<byte> _headers;
    private LeaseKeeper _keeper;

    internal Lease(QueueBinding binding, HeldLeases? held, in LeasedMessage message, uint visibilityMilliseconds)
    {
        (Binding, _held, _token, _visibilityMilliseconds) = (binding, held, message.Token, visibilityMilliseconds);
        (Payload, Attempts, Priority) = (message.Payload, message.Attempts, message.Priority);
        _headers = message.Headers;
        _keeper = Keep();
    }

    /// <summary>The queue of the message.</summary>
    public MessageQueue Queue => Binding.Queue;

    /// <summary>The message.</summary>
    public ReadOnlyMemory<byte> Payload { get; }

    /// <summary>What its publisher said about it.</summary>
    /// <exception cref="WetwareException">They are malformed. Only nodes of earlier versions have accepted such a message.</exception>
    public IReadOnlyDictionary<string, string> Headers => field ??= QueueFailures.Headers(_headers);

    /// <summary>The priority of the message.</summary>
    public int Priority { get; }

    /// <summary>The message's offset in the queue. The first is 0.</summary>
    public ulong Offset => _token.Offset;

    /// <summary>The number of the attempt. The first is 1.</summary>
    public uint Attempts { get; }

    /// <summary>Cancelled when the lease is lost. Another consumer may then have the message, so stop working on it.</summary>
    public CancellationToken Lost => _keeper.Lost;

    /// <summary>The queue in the incarnation that has granted the lease.</summary>
    internal QueueBinding Binding { get; }

    /// <summary>Whether the lease is lost, even if no renewal has noticed it yet.</summary>
    internal bool IsLost => Lost.IsCancellationRequested || Binding.Commands.Session.HasEnded;

    /// <summary>Whether a command that ends the lease has been sent.</summary>
    internal bool IsSettled { get; private set; }

    /// <summary>Ends the lease and removes the message from the queue, because the work is done.</summary>
    /// <exception cref="WetwareException">
    /// The lease is lost (a conflict), or no quorum answered. Unless the reason is a conflict or an unknown outcome, the lease is still
    /// held, and the call can be repeated.
    /// </exception>
    /// <exception cref="InvalidOperationException">The lease was already acked, nacked or disposed.</exception>
    public ValueTask AckAsync(CancellationToken cancellationToken = default) => SettleAsync(Ack(), cancellationToken);

    /// <summary>Returns the message to the queue. It is delivered again after the delay, and the attempt counts.</summary>
    /// <inheritdoc cref="AckAsync"/>
    public ValueTask NackAsync(TimeSpan delay = default, CancellationToken cancellationToken = default) =>
        SettleAsync(Nack(delay), cancellationToken);

    /// <summary>
    /// Returns the message unless it was acked or nacked. If no quorum answers for five seconds, the lease expires by itself.
    /// </summary>
    public ValueTask DisposeAsync() => GiveBackAsync(isTry: true);

    /// <summary>Returns the message without counting the attempt. For consumers that stop.</summary>
    /// <inheritdoc cref="DisposeAsync"/>
    public ValueTask ReleaseAsync() => GiveBackAsync(isTry: false);

    internal QueueOperation Ack() => QueueOperation.Ack(Binding.Id, _token);

    internal QueueOperation Nack(TimeSpan delay) =>
        QueueOperation.Nack(Binding.Id, _token, QueueFailures.LongMilliseconds(delay, "a message's delay"));

    /// <summary>Gives the message back.</summary>
    /// <param name="isTry">Whether the attempt counts.</param>
    private async ValueTask GiveBackAsync(bool isTry)
    {
        if (IsSettled)
        {
            return;
        }

        await BeginSettlingAsync().ConfigureAwait(false);
        if (Lost.IsCancellationRequested)
        {
            return;
        }

        var back = QueueOperation.Nack(Binding.Id, _token, delayMilliseconds: 0, givesBack: !isTry);
        using var limit = new CancellationTokenSource(s_giveBackMax);
        try
        {
            await Binding.Commands.ExecuteAsync(QueueCommand.Transact(back), limit.Token).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is WetwareException or OperationCanceledException)
        {
            // The lease is no longer renewed, so it expires.
        }
    }

    /// <summary>Stops renewing the lease, before a command that ends it is sent.</summary>
    /// <exception cref="InvalidOperationException">Such a command was already sent.</exception>
    internal async ValueTask BeginSettlingAsync()
    {
        RequireHeld();
        IsSettled = true;
        _held?.Remove(_keeper);
        await _keeper.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Resumes renewing the lease, because the command that should end it had no effect.</summary>
    internal void UndoSettling()
    {
        Invariant.Check(IsSettled);
        _keeper = Keep();
        IsSettled = false;
    }

    /// <exception cref="InvalidOperationException">The lease has ended.</exception>
    internal void RequireHeld()
    {
        if (IsSettled)
        {
            throw new InvalidOperationException("the lease has been acked, nacked or disposed of already");
        }
    }

    private LeaseKeeper Keep()
    {
        var keeper = new LeaseKeeper(Binding.Commands, Binding.Id, _token, _visibilityMilliseconds, TimeProvider.System);
        _held?.Add(keeper);
        return keeper;
    }

    private async ValueTask SettleAsync(QueueOperation operation, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        await BeginSettlingAsync().ConfigureAwait(false);
        try
        {
            var reply = await Binding.Commands.ExecuteAsync(QueueCommand.Transact(operation), cancellationToken).ConfigureAwait(false);
            QueueFailures.ThrowUnlessOk(reply.Status, Queue.Name);
        }
        catch (WetwareException failure) when (failure.Reason is not (FailureReason.OutcomeUnknown or FailureReason.Conflict))
        {
            // It had no effect, so the caller still holds the lease and may try again.
            UndoSettling();
            throw;
        }
    }
}
