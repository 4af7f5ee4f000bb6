using System.ComponentModel;

namespace Wetware.Protocol.Machines;

/// <summary>The kinds of <see cref="MachineRequest"/>, and what their fields mean.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum MachineRequestKind
{
    /// <summary>Advances the clock, which fires timers. From cluster level 8 on, the account is the level.</summary>
    Tick = 0,

    /// <summary>Opens a command session. The number is a random one. The reply has the session in eight bytes, little-endian.</summary>
    OpenSession = 1,

    /// <summary>
    /// Applies the commands in the body, once for the number in the session. The reply has a result for each that was applied.
    /// </summary>
    Execute = 2,

    /// <summary>
    /// Starts the machine whose name is the body, or switches it to a higher version: the number. The account is the cluster level.
    /// </summary>
    Switch = 3,

    /// <summary>Says that the published messages before the number have been passed on.</summary>
    Published = 4,

    /// <summary>
    /// Compares the last digest with that of the proposer, and takes a new one. The session is its index, the number its value.
    /// </summary>
    Compare = 5,

    /// <summary>The query in the body. It is no log entry.</summary>
    Query = 6,

    /// <summary>Asks a replica for its state. It is no log entry.</summary>
    Status = 7,

    /// <summary>
    /// Like <see cref="Execute"/>, for commands with a version or an idempotency key. It enters the log as <see cref="Admitted"/>.
    /// </summary>
    ExecuteTagged = 8,

    /// <summary>Like <see cref="Execute"/>, with what a replica has decided about each command before it proposed them.</summary>
    Admitted = 9,

    /// <summary>
    /// Makes each replica note its checksum and its digest. The number is that of the voters, and the account as in a tick.
    /// </summary>
    Checkpoint = 10,

    /// <summary>What a voter has noted at a checkpoint. The session is the index of that, and the number is the voter.</summary>
    Report = 11,

    /// <summary>Restarts the checksums, and is a <see cref="Checkpoint"/>.</summary>
    Accept = 12,

    /// <summary>Gives the machine the names in the body: the current one, and optionally a space and the former one.</summary>
    Rename = 13,

    /// <summary>Deletes the machine.</summary>
    Remove = 14,

    /// <summary>Asks a replica which commands of the request in the body it can read. It is no log entry.</summary>
    Validate = 15,

    /// <summary>
    /// Says that the system clocks show the number, in Unix milliseconds. Replicas derive it from a command of the queue machine.
    /// </summary>
    SetDate = 16,
}
