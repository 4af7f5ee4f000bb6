using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>The result of publishing a message.</summary>
/// <param name="Outcome">Whether the queue accepted it.</param>
/// <param name="Offset">Its offset in the queue, from 0; 0 unless the outcome is <c>Accepted</c>.</param>
public readonly record struct PublishResult(PublishOutcome Outcome, ulong Offset)
{
    /// <summary>Whether the queue accepted the message, or the message is on its way to it.</summary>
    public bool IsAccepted => Outcome is PublishOutcome.Accepted or PublishOutcome.Forwarded;

    internal static PublishResult Of(OperationResult result) =>
        new(
            result.Outcome switch
            {
                OperationOutcome.Done => PublishOutcome.Accepted,
                OperationOutcome.Duplicate => PublishOutcome.Duplicate,
                _ => PublishOutcome.LimitReached,
            },
            result.Offset
        );
}
