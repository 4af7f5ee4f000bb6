namespace Wetware.Client.Hosting;

/// <summary>A message whose slot in the consumer waits until a batch has decided its fate.</summary>
internal sealed class BatchMember<T>(QueueMessage<T> message, CancellationToken lost)
{
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public QueueMessage<T> Message => message;

    /// <summary>Cancelled when its lease is lost, or the consumer's drain is over.</summary>
    public CancellationToken Lost => lost;

    public Lease Lease { get; } = message.Message.Current;

    /// <inheritdoc cref="Lease.IsAwaited"/>
    public bool IsAwaited { get; } = message.Message.Current.IsAwaited;

    /// <summary>Whether the consumer lets this message's handler write under an alarm.</summary>
    public bool HasAllowance { get; } = HandlerAllowance.Current is not null;

    /// <summary>Ends as a handler of this message alone would.</summary>
    public Task Ended => _ended.Task;

    public void End(Exception? failure)
    {
        if (failure is null)
        {
            _ended.TrySetResult();
        }
        else
        {
            _ended.TrySetException(failure);
        }
    }
}
