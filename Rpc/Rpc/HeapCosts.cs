namespace Wetware.Rpc;

/// <summary>
/// The heap memory in bytes that is charged to a peer for each object that it makes this side hold, not counting the arrays of messages.
/// HeapCostTests compares these estimates with the real heap.
/// </summary>
internal static class HeapCosts
{
    /// <summary>A message with its reader or builder, without its arrays.</summary>
    public const int Message = 512;

    /// <summary>A call in progress, without its parameters: its entry in the answer table, and the state of a handler that waits.</summary>
    public const int Call = 1536;

    /// <summary>The entry of a call that has returned, until the peer sends its Finish message.</summary>
    public const int Answer = 512;

    /// <summary>The error of a call that has returned, with its stack trace but without its text.</summary>
    public const int Error = 512;

    /// <summary>A failed stream, with its error but without the error's text.</summary>
    public const int FailedStream = 512;

    /// <summary>A capability in a received message.</summary>
    public const int Capability = 256;

    /// <summary>A capability of this side that the peer holds: its entry in the export table, and a small object behind it.</summary>
    public const int Export = 384;

    /// <summary>An embargo: a promise whose calls are held back until earlier calls have returned through the peer.</summary>
    public const int Embargo = 384;

    /// <summary>An outgoing call that the peer has not answered.</summary>
    public const int Question = 768;

    /// <summary>A call or a Disembargo message that waits in a queue.</summary>
    public const int Waiting = 128;
}
