namespace Wetware.Compiler.Layout;

/// <summary>
/// Assigns offsets in a struct's data and pointer sections. A data field takes the smallest gap that fits, or starts a new word.
/// </summary>
internal sealed class StructSpace : ISpace
{
    private readonly Padding _padding = new();

    public int DataWords { get; private set; }

    public int Pointers { get; private set; }

    public void AddVoid() { }

    public int AddData(int size)
    {
        if (_padding.Take(size) is { } gap)
        {
            return gap;
        }

        var offset = DataWords++ << (Padding.WordSize - size);
        _padding.FreeAfter(size, offset, Padding.WordSize);
        return offset;
    }

    public int AddPointer() => Pointers++;

    public bool TryGrow(int size, int offset, int doublings) => _padding.TryGrow(size, offset, doublings);
}
