namespace Wetware.Capnp;

/// <summary>The capabilities of a message by index. The table owns one reference to each.</summary>
public sealed class CapabilityTable
{
    private readonly List<ICapability?> _entries = [];

    internal CapabilityTable() { }

    /// <summary>The number of entries, including free ones.</summary>
    public int Count => _entries.Count;

    /// <summary>
    /// The capability at an index. The table still owns it. Null if there is none: an index from an untrusted message can have any value.
    /// </summary>
    public ICapability? this[uint index] => index < (uint)_entries.Count ? _entries[(int)index] : null;

    /// <summary>Adds a capability.</summary>
    /// <param name="capability">The message takes ownership. Null reserves an index.</param>
    /// <returns>Its index.</returns>
    public uint Add(ICapability? capability)
    {
        if (_entries.Count >= Limits.CapabilitiesMax)
        {
            throw new InvalidOperationException("too many capabilities in one message");
        }

        _entries.Add(capability);
        return (uint)(_entries.Count - 1);
    }

    /// <summary>Removes a capability. Its entry stays empty.</summary>
    /// <param name="index">The index. One that is out of range is allowed, and gives null.</param>
    /// <returns>The capability, which the caller owns; null if there was none.</returns>
    public ICapability? Take(uint index)
    {
        var taken = this[index];
        if (taken is not null)
        {
            _entries[(int)index] = null;
        }

        return taken;
    }

    /// <summary>Replaces a capability and disposes the old one.</summary>
    /// <param name="index">Below <see cref="Count"/>.</param>
    /// <param name="capability">The message takes ownership.</param>
    public void Replace(uint index, ICapability? capability)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(index, (uint)_entries.Count);
        var before = _entries[(int)index];
        _entries[(int)index] = capability;
        before?.Dispose();
    }

    /// <summary>Disposes all capabilities and clears the table.</summary>
    public void Clear()
    {
        if (_entries.Count == 0)
        {
            return;
        }

        foreach (var entry in _entries)
        {
            entry?.Dispose();
        }

        _entries.Clear();
    }
}
