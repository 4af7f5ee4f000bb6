using Wetware.Client;
using Wolverine;

namespace Wetware.Wolverine;

/// <summary>
/// The Wolverine envelope of a leased message. The first call by Wolverine that completes, defers or moves the envelope decides how the
/// lease ends. The handler that the listener gave to the Wetware consumer waits for that call. Safe for concurrent use.
/// </summary>
internal sealed class Delivery : Envelope
{
    private readonly TaskCompletionSource _settled = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly QueueMessage _leased;
    private readonly int _attemptsAtReceipt;
    private Stage _stage;

    /// <exception cref="FormatException">A header is malformed.</exception>
    public Delivery(QueueMessage leased, HeaderMapper mapper)
    {
        _leased = leased;
        Origin = (leased.QueueName, leased.Offset);
        mapper.Read(leased, this);
        _attemptsAtReceipt = Attempts;
    }

    private enum Stage
    {
        Leased,

        /// <summary>
        /// Wolverine has completed the envelope. The consumer acks the message when its handler returns, so the next message does not wait
        /// for the ack.
        /// </summary>
        Completed,

        /// <summary>
        /// A call has taken over the lease to end it without a plain ack, for example to defer the message or move it to the dead letters.
        /// </summary>
        Taken,
    }

    /// <summary>
    /// Completes when it is decided how the lease ends. Fails if the lease could not be ended; the consumer then nacks the message with
    /// backoff.
    /// </summary>
    internal Task Settled => _settled.Task;

    /// <summary>The queue or partition of the message, and its offset there.</summary>
    internal (string Queue, ulong Offset) Origin { get; }

    /// <summary>Whether no Wolverine handler has run for the message since it was leased.</summary>
    internal bool IsUntried => Attempts == _attemptsAtReceipt;

    /// <summary>
    /// Whether Wolverine has completed the envelope, so that the message is acked or about to be. Buffered and durable listeners complete
    /// it before their handlers run.
    /// </summary>
    internal bool IsCompleted => _stage == Stage.Completed;

    /// <summary>Why a message of its handler is not known to be stored; null if all are.</summary>
    internal Exception? FailedSend { get; set; }

    public void Complete()
    {
        if (TryLeave(Stage.Completed))
        {
            _settled.SetResult();
        }
    }

    /// <summary>Ends the lease, unless another call has.</summary>
    /// <remarks>It does not throw, because Wolverine would then complete the envelope.</remarks>
    public async Task SettleAsync(Func<QueueMessage, ValueTask> end)
    {
        if (!TryLeave(Stage.Taken))
        {
            return;
        }

        try
        {
            await end(_leased).ConfigureAwait(false);
            _settled.SetResult();
        }
        catch (Exception failure)
        {
            _settled.SetException(failure);
        }
    }

    private bool TryLeave(Stage next) => Interlocked.CompareExchange(ref _stage, next, Stage.Leased) == Stage.Leased;
}
