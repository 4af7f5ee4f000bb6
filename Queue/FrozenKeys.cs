namespace Wetware.Queue;

/// <summary>A copy of some keys that any thread can read until it is released.</summary>
/// <param name="keys">The keys.</param>
internal sealed class FrozenKeys(KeySet keys)
{
    /// <summary>The number of keys.</summary>
    public readonly uint Count = (uint)keys.Count;

    /// <summary>The keys in any order, with zeros between them.</summary>
    public readonly PagedArray<UInt128>[] All = keys.Freeze();

    /// <summary>Ends the use of this copy.</summary>
    public void Release() => keys.Release();
}
