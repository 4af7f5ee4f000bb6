using Wetware.Core.Text;

namespace Wetware.Core;

/// <summary>
/// The base class of the exceptions that users of a cluster may want to catch. The message is one line for people; <see cref="Reason"/> is
/// for programs. A cancelled operation throws <see cref="OperationCanceledException"/> instead, and a bug in this library throws
/// <see cref="InvariantException"/>.
/// </summary>
public class WetwareException : Exception
{
    /// <summary>Makes an exception with the reason <see cref="FailureReason.Failed"/>.</summary>
    public WetwareException(string message)
        : this(FailureReason.Failed, message) { }

    /// <summary>Makes an exception with the reason <see cref="FailureReason.Failed"/>.</summary>
    public WetwareException(string message, Exception? inner)
        : this(FailureReason.Failed, message, inner) { }

    /// <summary>Makes an exception with a reason that programs can act on.</summary>
    public WetwareException(FailureReason reason, string message, Exception? inner = null)
        : base(message, inner) => Reason = reason;

    /// <summary>Why the operation failed.</summary>
    public FailureReason Reason { get; }

    /// <summary>
    /// The limit that was exceeded, if the reason is <see cref="FailureReason.TooLarge"/> or <see cref="FailureReason.Exhausted"/>. Null if
    /// the limit is unknown.
    /// </summary>
    public ExceededLimit? Limit { get; init; }

    /// <summary>Whether the same request may succeed later.</summary>
    public bool IsTransient => Reason is FailureReason.Unavailable or FailureReason.TimedOut or FailureReason.Exhausted;

    /// <summary>Whether the node is unavailable until an operator intervenes, so that a retry on the same node is useless.</summary>
    internal bool NeedsOperator
    {
        get => field || InnerException is WetwareException { NeedsOperator: true };
        init;
    }

    /// <summary>Makes the exception for something that exceeds a limit on size.</summary>
    /// <param name="what">What is too large, for the message: "a message's payload".</param>
    /// <param name="actual">Its size, in the unit of the limit.</param>
    /// <param name="limit">The limit.</param>
    public static WetwareException TooLarge(string what, long actual, ExceededLimit limit) =>
        new(FailureReason.TooLarge, LimitText.Exceeded(what, actual, limit)) { Limit = limit };
}
