namespace Wetware.Queue.Messages;

/// <summary>Why an attempt has failed, as a consumer has sent it. Both texts can have any length, and need not be valid UTF-8.</summary>
internal readonly ref struct AttemptFailure(ReadOnlySpan<byte> error, ReadOnlySpan<byte> stack = default)
{
    public ReadOnlySpan<byte> Error { get; } = error;

    public ReadOnlySpan<byte> Stack { get; } = stack;

    /// <summary>Whether the consumer learns that this was the last attempt, and logs that itself.</summary>
    public bool IsLogged { get; init; }

    /// <summary>Whether another attempt would fail too, so that the message dies now.</summary>
    public bool IsFinal { get; init; }

    /// <summary>Whether a disk has no room for its record. A message that dies then stays in its queue.</summary>
    public bool IsUnrecorded { get; init; }
}
