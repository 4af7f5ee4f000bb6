namespace Wetware.Client.Scheduling;

/// <summary>What follows the return of a handler.</summary>
internal enum HandlerEnd : byte
{
    /// <summary>The core orders the ack.</summary>
    Ack,

    /// <summary>The driver ends the lease in another way, or the handler has done so.</summary>
    Other,

    /// <summary>The handler keeps its place until the driver reports another end.</summary>
    Pause,
}
