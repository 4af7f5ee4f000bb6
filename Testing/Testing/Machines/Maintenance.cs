namespace Wetware.Testing.Machines;

/// <summary>What a node or an operator proposes to a machine besides the commands of clients.</summary>
internal enum Maintenance
{
    None,

    /// <summary>The clock reaches the next timer.</summary>
    FireTimer,

    /// <summary>The published messages have reached their queues.</summary>
    RelayMessages,

    /// <summary>The machine's Raft group switches to the next version of the state machine.</summary>
    SwitchVersion,
}
