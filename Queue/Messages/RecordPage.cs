namespace Wetware.Queue.Messages;

/// <summary>Consecutive entries of a <see cref="RecordSet"/>. Invariant: they are in memory, on disk, or equal in both places.</summary>
internal sealed class RecordPage
{
    /// <summary>No entry of this page has a lower offset, and all entries of the previous page have.</summary>
    public ulong First;

    /// <summary>No entry of this page has a higher offset.</summary>
    public ulong Last;

    public int Count;

    /// <summary>The bytes that the entries take.</summary>
    public int Length;

    /// <summary>Null unless the page is in memory.</summary>
    public byte[]? Bytes;

    /// <summary>The page's block in the cold store; 0 for none.</summary>
    public uint Block;

    /// <summary>Whether a snapshot may be reading <see cref="Bytes"/>, so that a change needs a copy.</summary>
    public bool IsShared;

    public int LruHandle;
}
