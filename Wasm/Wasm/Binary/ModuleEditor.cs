using System.Runtime.InteropServices;
using Wetware.Core;

namespace Wetware.Wasm.Binary;

/// <summary>Copies a module from front to back while editing it, and keeps a map from the new offsets to the original ones.</summary>
/// <param name="original">The module.</param>
/// <param name="growthBytesMax">The most bytes that the edits may add, including the entries of the offset map.</param>
internal sealed class ModuleEditor(ReadOnlyMemory<byte> original, int growthBytesMax = int.MaxValue)
{
    // A blank is a placeholder for a number. It has the longest LEB128 form of 32 bits, so that any value can be filled in later.
    private const int BlankBytes = 5;

    private readonly List<byte> _bytes = [with(original.Length + (original.Length / 8))];

    // The offset map: from offset Here in the output on, the bytes correspond to those from offset There in the original.
    private readonly List<(int Here, int There)> _pieces = [(0, 0)];
    private int _copied;

    public ReadOnlySpan<byte> Original => original.Span;

    /// <summary>The number of bytes written.</summary>
    public int Position => _bytes.Count;

    /// <summary>Encodes a non-negative number as LEB128. Block types need the signed form.</summary>
    public static void Encode(List<byte> bytes, long number, bool isSigned = false)
    {
        Invariant.Check(number >= 0);
        for (; number >= (isSigned ? 0x40 : 0x80); number >>= 7)
        {
            bytes.Add((byte)(number | 0x80));
        }

        bytes.Add((byte)number);
    }

    public byte[] ToArray()
    {
        Invariant.Check(_copied == original.Length);
        return [.. _bytes];
    }

    /// <summary>
    /// Returns a function that maps an offset in the output to the offset in the original. The function does not keep the bytes alive.
    /// </summary>
    public Func<int, int> Origins()
    {
        var pieces = _pieces;
        return offset =>
        {
            var next = ~pieces.BinarySearch((offset, int.MaxValue));
            var (here, there) = pieces[next - 1];

            // An offset inside inserted code maps at most to the start of the next copied piece.
            return Math.Min(offset - here + there, next < pieces.Count ? pieces[next].There : int.MaxValue);
        };
    }

    /// <summary>Copies the original up to <paramref name="end"/>.</summary>
    public void Copy(int end)
    {
        Invariant.Check(_copied <= end);
        if (end > _copied && Position - _copied != _pieces[^1].Here - _pieces[^1].There)
        {
            _pieces.Add((Position, _copied));
        }

        if (Position - _copied + ((long)_pieces.Count * sizeof(long)) > growthBytesMax)
        {
            throw new ModuleException(ModuleFault.LimitExceeded, end, $"its translation adds more than {growthBytesMax >> 20} MiB");
        }

        _bytes.AddRange(Original[_copied..end]);
        _copied = end;
    }

    /// <summary>Copies the original up to <paramref name="start"/>, and skips the bytes from there to <paramref name="end"/>.</summary>
    public void Cut(int start, int end)
    {
        Copy(start);
        Invariant.Check(start <= end);
        _copied = end;
    }

    public void Add(params ReadOnlySpan<byte> bytes) => _bytes.AddRange(bytes);

    public void Number(long number, bool isSigned = false) => Encode(_bytes, number, isSigned);

    /// <summary>Writes a placeholder for a number, and returns the position after it.</summary>
    public int Blank()
    {
        Add(0x80, 0x80, 0x80, 0x80, 0);
        return Position;
    }

    public void Fill(int blank, long number)
    {
        for (var i = 0; i < BlankBytes; i++)
        {
            _bytes[blank - BlankBytes + i] |= (byte)((number >> (7 * i)) & 0x7f);
        }
    }

    /// <summary>
    /// Begins a size-prefixed part, such as a section. Replaces its size by a placeholder, and returns a reader of its content.
    /// </summary>
    public ByteReader Open(scoped ref ByteReader outer, out int blank)
    {
        var (at, size) = (outer.Offset, outer.U32());
        var start = outer.Offset;
        outer.Sub(size);
        Cut(at, start);
        blank = Blank();
        return new ByteReader(Original[start..outer.Offset], start);
    }

    public void Close(int blank, int end)
    {
        Copy(end);
        Fill(blank, Position - blank);
    }

    /// <summary>
    /// Inserts bytes at an earlier position. All placeholders after that position must have been filled, because they move.
    /// </summary>
    public void Insert(int position, List<byte> bytes)
    {
        _bytes.InsertRange(position, bytes);
        var next = _pieces.FindLastIndex(piece => piece.Here < position) + 1;
        if (next == _pieces.Count || _pieces[next].Here > position)
        {
            _pieces.Insert(next, (position, position - _pieces[next - 1].Here + _pieces[next - 1].There));
        }

        foreach (ref var piece in CollectionsMarshal.AsSpan(_pieces)[next..])
        {
            piece.Here += bytes.Count;
        }
    }
}
