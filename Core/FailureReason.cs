namespace Wetware.Core;

/// <summary>Why an operation failed, in a form that programs can test.</summary>
public enum FailureReason
{
    /// <summary>Another reason. The message explains it.</summary>
    Failed,

    /// <summary>The node, its peers or a quorum are unreachable. The operation had no effect. Try again later.</summary>
    Unavailable,

    /// <summary>No answer came in time. The operation had no effect.</summary>
    TimedOut,

    /// <summary>It is unknown whether the operation took effect.</summary>
    OutcomeUnknown,

    /// <summary>The client's session lacks the permission (the capability) that the operation requires, or the login was refused.</summary>
    Denied,

    /// <summary>Part of the request exceeds a limit on size. <see cref="WetwareException.Limit"/> names the limit.</summary>
    TooLarge,

    /// <summary>
    /// A limit on a resource in use, such as a number of objects or bytes, was reached. Try again when some of it has been freed.
    /// </summary>
    Exhausted,

    /// <summary>The request names something that does not exist.</summary>
    NotFound,

    /// <summary>The request conflicts with the current state.</summary>
    Conflict,

    /// <summary>The request, an option or an address is malformed.</summary>
    Invalid,

    /// <summary>The object has been closed.</summary>
    Closed,

    /// <summary>A file or directory cannot be used.</summary>
    Storage,

    /// <summary>The other side does not implement the operation.</summary>
    Unsupported,
}
