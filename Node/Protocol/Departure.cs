namespace Wetware.Protocol;

/// <summary>How far a node is with its graceful stop. Members tell each other, so the values must stay the same.</summary>
internal enum Departure : byte
{
    None = 0,

    /// <summary>It may return with its disk. Spares take its votes.</summary>
    Stopping = 1,

    /// <summary>It will not return. A group without a substitute shrinks.</summary>
    Leaving = 2,

    /// <summary>No group needs it any more, and it waits for its removal.</summary>
    Released = 3,
}
