namespace Wetware.Host.Consensus.StateMachines;

/// <summary>Whether a command adds or removes data. That decides whether a full disk still accepts it.</summary>
internal enum SpaceEffect
{
    /// <summary>It adds data.</summary>
    Fills,

    /// <summary>It adds data in order to remove a message that is larger, as a transaction with an ack and a result does.</summary>
    Consumes,

    /// <summary>It moves data, as a retry of dead letters does. That takes no memory, and disk space only until the next snapshot.</summary>
    Moves,

    /// <summary>It is a step towards the removal of a little data, such as a lease or an ack.</summary>
    Drains,

    /// <summary>It removes much data at once, as a purge does, or is needed for such a removal.</summary>
    Clears,
}
