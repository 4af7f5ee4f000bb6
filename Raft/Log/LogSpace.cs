namespace Wetware.Raft.Log;

/// <summary>Whether the disk has room for the next segment.</summary>
public enum LogSpace
{
    /// <summary>The next segment is ready, or not needed yet.</summary>
    Enough,

    /// <summary>There is no room for the next segment. The rest of the current one is reserved for essential writes.</summary>
    Short,

    /// <summary>The current segment is nearly full too. Only votes, terms and commands that free space are written.</summary>
    Full,
}
