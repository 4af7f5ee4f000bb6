namespace Wetware.Protocol.Machines;

/// <summary>The kinds of <see cref="MachineRequest"/>, and what their fields mean.</summary>
internal enum MachineRequestKind
{
    /// <summary>
    /// Advances the clock, which fires timers. From cluster level 8 on, the Account field holds
    /// that level.
    /// </summary>
    Tick = 0,

    /// <summary>
    /// Opens a command session, by which the machine recognizes retries. The Number field is random. The reply is the session's id in eight
    /// bytes, little-endian.
    /// </summary>
    OpenSession = 1,

    /// <summary>
    /// Applies the commands in the body, once for each pair of Session and Number. The reply has a result for each command that was
    /// applied.
    /// </summary>
    Execute = 2,

    /// <summary>
    /// Starts the machine whose name is the body, or switches it to the higher version in the Number field. The Account field holds the
    /// cluster level.
    /// </summary>
    Switch = 3,

    /// <summary>
    /// Records that the machine's published messages numbered below the Number field have been passed on to their queues.
    /// </summary>
    Published = 4,

    /// <summary>
    /// Compares the replica's last digest (a hash of the state) with the proposer's, and takes a new one. The Session field holds the log
    /// index of the proposer's digest, and Number its value.
    /// </summary>
    Compare = 5,

    /// <summary>Answers the query in the body. It does not enter the log.</summary>
    Query = 6,

    /// <summary>Asks a replica for its status. It does not enter the log.</summary>
    Status = 7,

    /// <summary>
    /// Like <see cref="Execute"/>, for commands with a version or an idempotency key. It enters the log as <see cref="Admitted"/>.
    /// </summary>
    ExecuteTagged = 8,

    /// <summary>
    /// Like <see cref="Execute"/>, and each command carries the result of the validation that a replica made before proposing it.
    /// </summary>
    Admitted = 9,

    /// <summary>
    /// Makes each replica record its checksum and its digest. The Number field holds the number of voters, and Account is as in a tick.
    /// </summary>
    Checkpoint = 10,

    /// <summary>
    /// What a voter has recorded at a checkpoint. The Session field holds the checkpoint's log index, and Number identifies the voter.
    /// </summary>
    Report = 11,

    /// <summary>
    /// Records that an operator accepts the differences between the replicas. It resets their checksums, and then acts like a
    /// <see cref="Checkpoint"/>.
    /// </summary>
    Accept = 12,

    /// <summary>Gives the machine the names in the body: the current one, and optionally a space and the former one.</summary>
    Rename = 13,

    /// <summary>Deletes the machine.</summary>
    Remove = 14,

    /// <summary>Asks a replica which commands of the request in the body it can read. It does not enter the log.</summary>
    Validate = 15,

    /// <summary>
    /// Records that the system clocks show the time in the Number field, in Unix milliseconds. Replicas derive it from the SetDate command
    /// for the queue state.
    /// </summary>
    SetDate = 16,

    /// <summary>
    /// Has the state of a JSON machine before its first command, so that a build with other initial values replays to the same state. The
    /// Session field holds the machine's version, and Number its checksum.
    /// </summary>
    InitialState = 17,

    /// <summary>Asks the member in the Number field for its replica's state at this entry, which all replicas will adopt.</summary>
    Adopt = 18,

    /// <summary>
    /// Has a part of that state. The Session field holds the log index of the <see cref="Adopt"/> entry, Number the offset of the part,
    /// and Account 1 for the last part.
    /// </summary>
    AdoptedPart = 19,
}
