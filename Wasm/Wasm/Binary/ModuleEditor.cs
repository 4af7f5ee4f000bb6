using System.Runtime.InteropServices;
using Wetware.Core;

namespace Wetware.Wasm.Binary;

/// <summary>Copies a module from front to back with changes, and remembers where its bytes came from.</summary>
/// <param name="original">The module.</param>
/// <param name="growthBytesMax">What the changes may add, together with the notes of their places.</param>
internal sealed class ModuleEditor(ReadOnlyMemory<byte> original, int growthBytesMax = int.MaxValue)
{
    // A blank has the longest form of a number, so that it can be filled in afterwards.
    private const int BlankBytes = 5;

    private readonly List<byte> _bytes = new(original.Length + (original.Length / 8));

    // From each of these places on, the bytes here have another distance to those of the original.
    private readonly List<(int Here, int There)> _pieces = [(0, 0)];
    private int _copied;

    public ReadOnlySpan<byte> Original => original.Span;

    /// <summary>The number of bytes written.</summary>
    public int Position => _bytes.Count;

    /// <summary>Encodes a number that is not negative. The type of a block is signed.</summary>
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

    /// <summary>Returns a function that finds an instruction in the original. It does not keep the bytes alive.</summary>
    public Func<int, int> Origins()
    {
        var pieces = _pieces;
        return offset =>
        {
            var next = ~pieces.BinarySearch((offset, int.MaxValue));
            var (here, there) = pieces[next - 1];

            // Added code belongs to the place where it was added.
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

    /// <summary>Copies the original up to <paramref name="start"/>, and leaves it out from there to <paramref name="end"/>.</summary>
    public void Cut(int start, int end)
    {
        Copy(start);
        Invariant.Check(start <= end);
        _copied = end;
    }

    public void Add(params ReadOnlySpan<byte> bytes) => _bytes.AddRange(bytes);

    public void Number(long number, bool isSigned = false) => Encode(_bytes, number, isSigned);

    /// <summary>Leaves room for a number, and returns the position after it.</summary>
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

    /// <summary>Begins a part that has its size before it.</summary>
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

    /// <summary>Adds bytes at an earlier position. Later blanks must have been filled.</summary>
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
