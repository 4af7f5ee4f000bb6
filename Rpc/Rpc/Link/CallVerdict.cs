namespace Wetware.Rpc.Link;

/// <summary>The decision about a received call.</summary>
internal enum CallVerdict
{
    /// <summary>The call starts now.</summary>
    Start,

    /// <summary>The call waits until calls in progress have ended.</summary>
    Wait,

    /// <summary>
    /// The call is refused, because too many calls are waiting, or because too many results are kept for calls that the peer has not sent
    /// Finish for.
    /// </summary>
    Refuse,
}
