using Wetware.Core;

namespace Wetware.Wasm;

/// <summary>A table of references. Must be used on the store's thread.</summary>
internal sealed class Table
{
    /// <summary>
    /// The elements. Emitted code reads this field for each access, because growing replaces the array. Invariant: in a table of functions,
    /// each element is a FuncRef or null.
    /// </summary>
    internal object?[] Elements;

    private readonly uint _limit;

    internal Table(TableType type, uint limit)
    {
        Type = type;
        _limit = Math.Min(limit, type.Size.Maximum ?? uint.MaxValue);
        Invariant.Check(type.Size.Minimum <= _limit);
        Elements = new object?[type.Size.Minimum];
    }

    /// <summary>Creates a table that guests can import.</summary>
    public Table(TableType type)
        : this(type, StoreOptions.Default.TableElementsMax) { }

    /// <summary>The declared type.</summary>
    public TableType Type { get; }

    /// <summary>The number of elements.</summary>
    public uint Size => (uint)Elements.Length;

    /// <summary>
    /// Grows by <paramref name="delta"/> elements, which are set to <paramref name="initial"/>. Returns the previous size, or -1 if a limit
    /// does not allow it.
    /// </summary>
    internal int Grow(object? initial, uint delta)
    {
        var before = Elements.Length;
        if (delta > _limit - (uint)before)
        {
            return -1;
        }

        if (delta > 0)
        {
            var grown = new object?[before + delta];
            Elements.CopyTo(grown, 0);
            grown.AsSpan(before).Fill(initial);
            Invariant.Check((uint)grown.Length <= _limit);
            Elements = grown;
        }

        return before;
    }
}
