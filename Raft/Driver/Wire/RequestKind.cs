namespace Wetware.Raft.Driver.Wire;

/// <summary>What a caller asks for. The numbers are stored in the log.</summary>
internal enum RequestKind : byte
{
    /// <summary>A linearizable read, which has no entry.</summary>
    Read = 0,

    /// <summary>A command of the state machine.</summary>
    Command = 1,

    /// <summary>The wish that an address be a member.</summary>
    AddMember = 2,

    /// <summary>The wish that an address be no member.</summary>
    RemoveMember = 3,

    /// <summary>Commands of one proposer with consecutive numbers, each behind its length. Only a leader makes such an entry.</summary>
    Commands = 4,
}
