namespace Wetware.Compiler.Layout;

/// <summary>
/// The slots (ranges of the struct) that a union has allocated from its enclosing struct or union member. All its members share them.
/// </summary>
internal sealed class UnionSpace(ISpace outer)
{
    private const int TagSize = 4;

    private int _members;

    public ISpace Outer => outer;

    public int? TagOffset { get; private set; }

    public List<(int Size, int Offset)> Slots { get; } = [];

    public List<int> Pointers { get; } = [];

    /// <summary>
    /// The union's tag is allocated when the second member is added, so that an existing field can move into a new union and keep its
    /// offset.
    /// </summary>
    public void AddMember()
    {
        if (++_members == 2)
        {
            AddTag();
        }
    }

    public void AddTag() => TagOffset ??= outer.AddData(TagSize);

    /// <summary>Tries to grow a slot in place to at least the wanted size, which is the binary logarithm of a number of bits.</summary>
    public bool TryGrow(int slot, int wanted)
    {
        var (size, offset) = Slots[slot];
        if (wanted > size && outer.TryGrow(size, offset, wanted - size))
        {
            Slots[slot] = (wanted, offset >> (wanted - size));
        }

        return Slots[slot].Size >= wanted;
    }
}
