namespace Wetware.Testing.Disks;

/// <summary>
/// A sparse byte array of unlimited length. Pages that were never written take no memory, which covers most of a log segment.
/// </summary>
internal sealed class SparseBytes(int pageBytes)
{
    private byte[]?[] _pages = [];

    public SparseBytes Copy() => new(pageBytes) { _pages = Array.ConvertAll(_pages, static page => page?.ToArray()) };

    /// <summary>Returns a writable range, which must lie within one page.</summary>
    public Span<byte> At(long offset, int length)
    {
        var page = (int)(offset / pageBytes);
        if (page >= _pages.Length)
        {
            Array.Resize(ref _pages, Math.Max(page + 1, 2 * _pages.Length));
        }

        return (_pages[page] ??= new byte[pageBytes]).AsSpan((int)(offset % pageBytes), length);
    }

    public void Read(Span<byte> destination, long offset)
    {
        destination.Clear();
        for (var done = 0; done < destination.Length; done += RestOfPage(offset + done))
        {
            if (Has(offset + done))
            {
                At(offset + done, Math.Min(RestOfPage(offset + done), destination.Length - done)).CopyTo(destination[done..]);
            }
        }
    }

    public void Write(ReadOnlySpan<byte> source, long offset)
    {
        for (var done = 0; done < source.Length; done += RestOfPage(offset + done))
        {
            var part = source.Slice(done, Math.Min(RestOfPage(offset + done), source.Length - done));
            if (Has(offset + done) || part.ContainsAnyExcept((byte)0))
            {
                part.CopyTo(At(offset + done, part.Length));
            }
        }
    }

    /// <summary>Copies a range, which must lie within one page.</summary>
    public void CopyTo(SparseBytes other, long offset, int length)
    {
        if (Has(offset) || other.Has(offset))
        {
            At(offset, length).CopyTo(other.At(offset, length));
        }
    }

    public void ClearFrom(long offset)
    {
        if (Has(offset))
        {
            At(offset, RestOfPage(offset)).Clear();
        }

        _pages.AsSpan((int)Math.Min(_pages.Length, (offset / pageBytes) + 1)).Clear();
    }

    private bool Has(long offset) => offset / pageBytes is var page && page < _pages.Length && _pages[page] is not null;

    private int RestOfPage(long offset) => pageBytes - (int)(offset % pageBytes);
}
