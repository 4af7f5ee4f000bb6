namespace Wetware.Protocol.Machines;

/// <summary>The kinds of <see cref="MachineRequest"/>, and what their fields mean.</summary>
public enum MachineRequestKind
{
    /// <summary>Advances the clock, which fires timers.</summary>
    Tick = 0,

    /// <summary>Opens a command session. The number is a random one. The reply has the session in eight bytes, little-endian.</summary>
    OpenSession = 1,

    /// <summary>Applies the commands in the body, once for the number in the session. The reply has a result for each that was applied.</summary>
    Execute = 2,

    /// <summary>Starts the machine whose name is the body, or switches it to a higher version: the number.</summary>
    Switch = 3,

    /// <summary>Says that the published messages before the number have been passed on.</summary>
    Published = 4,

    /// <summary>Compares the last digest with that of the proposer, and takes a new one. The session is its index, the number its value.</summary>
    Compare = 5,

    /// <summary>The query in the body. It is no log entry.</summary>
    Query = 6,

    /// <summary>Asks a replica for its state. It is no log entry.</summary>
    Status = 7,
}
