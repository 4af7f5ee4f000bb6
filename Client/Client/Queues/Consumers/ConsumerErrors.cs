using Wetware.Core;

namespace Wetware.Client;

/// <summary>Describes and reports the errors after which a consumer goes on.</summary>
internal static class ConsumerErrors
{
    /// <summary>
    /// Reports an error to the callback, or else to the logger. Standard error is the last resort, so that no message fails in silence.
    /// </summary>
    public static void Report(Action<WetwareException>? callback, SessionOwner? owner, WetwareException failure)
    {
        if ((callback ?? owner?.Log) is { } report)
        {
            report(failure);
            return;
        }

        // Control characters are replaced, because the text can quote a payload.
        Console.Error.WriteLine($"Wetware: {string.Concat(failure.Message.Select(static c => char.IsControl(c) ? ' ' : c))}");
    }

    /// <summary>Formats an exception as the error text of a dead letter.</summary>
    public static string Describe(Exception failure) => ExceptionText.Summary(failure);

    public static MessageException Lost(Lease lease, Exception? inner = null) =>
        new(lease, FailureReason.Conflict, "the lease is lost, so another consumer may receive the message", inner);

    /// <summary>Describes why an ack or nack has failed.</summary>
    public static MessageException Unsettled(Lease lease, Exception failure) =>
        failure is WetwareException { Reason: FailureReason.Conflict }
            ? Lost(lease, failure)
            : new(
                lease,
                failure is WetwareException known ? known.Reason : FailureReason.Closed,
                $"it may be delivered again: {ExceptionText.MessageOf(failure)}",
                failure
            );
}
