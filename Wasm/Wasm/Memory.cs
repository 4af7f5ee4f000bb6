using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Wasm.Runtime;

namespace Wetware.Wasm;

/// <summary>
/// A linear memory: a reserved range of addresses whose first pages are usable. It never moves, so growing copies nothing. Must be used on
/// the store's thread. Its spans are valid until the store is disposed.
/// </summary>
internal sealed unsafe class Memory : IDisposable
{
    /// <summary>Bytes of a page.</summary>
    public const int PageBytes = 65_536;

    private readonly uint _pagesMax;
    private readonly List<InstanceContext> _users = [];
    private readonly PageRange _range;
    private uint _pages;

    internal Memory(SizeRange size, uint limit)
    {
        Size = size;
        _pagesMax = Math.Min(limit, size.Maximum ?? ModuleLimits.MemoryPagesCeiling);
        Invariant.Check(size.Minimum <= _pagesMax);
        _range = new PageRange((nuint)_pagesMax * PageBytes);
        _range.Commit((nuint)size.Minimum * PageBytes);
        _pages = size.Minimum;
    }

    /// <summary>Creates a memory that guests can import.</summary>
    public Memory(SizeRange size)
        : this(size, StoreOptions.Default.MemoryPagesMax) { }

    /// <summary>The declared minimum and maximum size in pages.</summary>
    public SizeRange Size { get; }

    /// <summary>The current size in pages.</summary>
    public uint Pages => _pages;

    /// <summary>The current size in bytes.</summary>
    public long Length => (long)_pages * PageBytes;

    internal byte* Base => _range.Base;

    /// <summary>Sets the initial content by mapping the module's data segments copy-on-write.</summary>
    internal void Place(MemoryImage image) => _range.Place(image);

    /// <summary>The bytes from <paramref name="address"/> on. The range is checked.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The range is not completely inside the memory.</exception>
    public Span<byte> Span(uint address, int count) =>
        TrySpan(address, (uint)count, out var span) ? span : throw new ArgumentOutOfRangeException(nameof(address));

    /// <summary>
    /// Like <see cref="Span"/>, for an address from a guest. Returns false if the range is not completely inside the memory.
    /// </summary>
    public bool TrySpan(uint address, uint count, out Span<byte> span)
    {
        var inside = (ulong)address + count <= (ulong)Length && count <= int.MaxValue;
        span = inside ? new Span<byte>(Base + address, (int)count) : default;
        return inside;
    }

    /// <summary>Releases the pages. For a guest that still refers to it, the memory is empty.</summary>
    public void Dispose()
    {
        _pages = 0;
        Publish();
        _range.Dispose();
    }

    /// <summary>
    /// Grows by <paramref name="delta"/> pages. Returns the previous size, or -1 if a limit or the operating system does not allow it.
    /// </summary>
    internal int Grow(uint delta)
    {
        var before = _pages;
        if (delta > _pagesMax - before)
        {
            return -1;
        }

        if (delta > 0)
        {
            if (!_range.TryCommit((nuint)(before + delta) * PageBytes))
            {
                return -1;
            }

            _pages = before + delta;
            Invariant.Check(_pages > before && _pages <= _pagesMax);
            Publish();
        }

        return (int)before;
    }

    internal void Attach(InstanceContext user)
    {
        _users.Add(user);
        Publish(user);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private void Publish()
    {
        foreach (var user in _users)
        {
            Publish(user);
        }
    }

    private void Publish(InstanceContext user)
    {
        Invariant.Check(_pages == 0 || Base != null);
        user.MemoryBase = Base;
        user.MemoryBias = ~(ulong)Length;
    }
}
