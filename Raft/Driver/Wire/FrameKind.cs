namespace Wetware.Raft.Driver.Wire;

/// <summary>What a frame contains. The numbers are part of the protocol.</summary>
internal enum FrameKind : byte
{
    /// <summary>Says which process is at an address, and whether it has a group.</summary>
    Hello = 1,

    /// <summary>A message of the Raft core.</summary>
    Message = 2,

    /// <summary>Commands for the leader.</summary>
    Proposals = 3,

    /// <summary>Asks for a chunk of the snapshot that a leader has offered.</summary>
    Fetch = 4,

    /// <summary>The answer to <see cref="Fetch"/>.</summary>
    Chunk = 5,

    /// <summary>Says why the sender's group must stop in favour of another one.</summary>
    Defeat = 6,
}
