namespace Wetware.Testing.Deterministic.Os;

/// <summary>
/// The file descriptors of all simulated processes. Their numbers are above those of real descriptors, so a hook can tell the two apart.
/// </summary>
internal sealed class DescriptorTable
{
    private const int First = 1 << 24;

    private readonly List<(IDescriptor? Open, OsProcess? Owner)> _slots = [];

    public IDescriptor? this[long number] => (ulong)(number - First) < (ulong)_slots.Count ? _slots[(int)(number - First)].Open : null;

    /// <summary>Registers a descriptor for the calling process, and returns its number: the lowest free one.</summary>
    public int Add(IDescriptor descriptor)
    {
        var at = _slots.FindIndex(static slot => slot.Open is null);
        if (at < 0)
        {
            at = _slots.Count;
            _slots.Add(default);
        }

        _slots[at] = (descriptor, OsProcess.Current);
        return First + at;
    }

    public bool TryClose(long number)
    {
        if (this[number] is not { } descriptor)
        {
            return false;
        }

        _slots[(int)(number - First)] = default;
        descriptor.Close();
        return true;
    }

    public int CountOpen(FileNode node) => _slots.Count(slot => slot.Open is OpenFile file && file.Node == node);

    public void Clear() => _slots.Clear();

    public void CloseAll(OsProcess process)
    {
        for (var at = 0; at < _slots.Count; at++)
        {
            if (_slots[at].Owner == process)
            {
                TryClose(First + at);
            }
        }
    }
}
