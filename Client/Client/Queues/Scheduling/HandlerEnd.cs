namespace Wetware.Client.Scheduling;

/// <summary>What follows the return of a handler.</summary>
internal enum HandlerEnd : byte
{
    /// <summary>The core orders the ack.</summary>
    Ack,

    /// <summary>The handler has acked the message itself.</summary>
    Acked,

    /// <summary>The driver ends the lease in another way, or the handler has done so, or nobody knows yet how it ends.</summary>
    Other,

    /// <summary>The handler keeps its place until the driver reports another end.</summary>
    Pause,
}
