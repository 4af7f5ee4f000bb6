namespace Wetware.Compiler.Layout;

/// <summary>
/// The part of a union's slots (the data ranges that its members share) that one member uses: a prefix of each slot, with gaps.
/// </summary>
internal sealed class MemberSpace(UnionSpace union) : ISpace
{
    private readonly Dictionary<int, (int Size, Padding Padding)> _used = [];
    private int _pointers;
    private bool _joined;

    public void AddVoid()
    {
        Join();
        union.Outer.AddVoid();
    }

    public int AddPointer()
    {
        Join();
        if (_pointers == union.Pointers.Count)
        {
            union.Pointers.Add(union.Outer.AddPointer());
        }

        return union.Pointers[_pointers++];
    }

    /// <summary>
    /// Allocates a data field. Takes the tightest fit in any slot, or else grows the first slot that can grow, or else adds a slot.
    /// </summary>
    public int AddData(int size)
    {
        Join();
        var slots = Enumerable.Range(0, union.Slots.Count);
        var slot = slots.Where(i => Fit(i, size) is not null).OrderBy(i => Fit(i, size)).FirstOrDefault(-1);
        slot = slot >= 0 ? slot : slots.FirstOrDefault(i => union.TryGrow(i, PrefixWith(i, size)), union.Slots.Count);
        if (slot == union.Slots.Count)
        {
            union.Slots.Add((size, union.Outer.AddData(size)));
        }

        return StartOf(slot, size) + Take(slot, size);
    }

    /// <exception cref="NotSupportedException">
    /// Versions of the reference compiler (<c>capnp</c>) disagree about this layout, and so <c>capnp</c> itself refuses the schema.
    /// </exception>
    public bool TryGrow(int size, int offset, int doublings)
    {
        var slot = union.Slots.FindIndex(s => s.Size >= size && offset >> (s.Size - size) == s.Offset);
        var used = _used[slot];
        if (used.Size != size)
        {
            return used.Padding.TryGrow(size, offset - StartOf(slot, size), doublings);
        }

        return union.TryGrow(slot, size + doublings)
            ? throw new NotSupportedException(
                "compilers disagree about the offset of this field (capnproto issue 344); declare the union's largest field first"
            )
            : false;
    }

    private void Join()
    {
        if (!_joined)
        {
            _joined = true;
            union.AddMember();
        }
    }

    private int StartOf(int slot, int size) => union.Slots[slot].Offset << (union.Slots[slot].Size - size);

    // The size (as log2 of its bits) of the used prefix after it has grown for a field.
    private int PrefixWith(int slot, int size) => _used.TryGetValue(slot, out var used) ? Math.Max(used.Size, size) + 1 : size;

    // The size (as log2 of its bits) of the free part of a slot that a field would go into; null if the field does not fit.
    private int? Fit(int slot, int size)
    {
        var hasRoom = PrefixWith(slot, size) <= union.Slots[slot].Size;
        return _used.TryGetValue(slot, out var used) ? used.Padding.Fit(size) ?? (hasRoom ? Math.Max(used.Size, size) : null)
            : hasRoom ? union.Slots[slot].Size
            : null;
    }

    private int Take(int slot, int size)
    {
        if (!_used.TryGetValue(slot, out var used))
        {
            _used[slot] = (size, new Padding());
            return 0;
        }

        if (used.Padding.Fit(size) is null)
        {
            _used[slot] = (PrefixWith(slot, size), used.Padding);
            used.Padding.FreeAfter(used.Size, 0, _used[slot].Size);
        }

        return used.Padding.Take(size)!.Value;
    }
}
