using Wetware.Core;
using Wetware.Wasm.Binary;

namespace Wetware.Wasmtime;

/// <summary>A valid module with an empty loop at each of its <see cref="StopPoints"/>. Wasmtime checks for a stop there.</summary>
internal sealed class StopChecks
{
    private const byte CodeSection = 10;

    // A size is always written in its longest form, so that it can be filled in afterwards.
    private const int SizeBytes = 5;

    private readonly List<byte> _bytes = [];

    // Where each copied piece starts here, and where it started in the original.
    private readonly List<(int Here, int There)> _pieces = [];
    private int _copied;

    public StopChecks(ReadOnlySpan<byte> module)
    {
        var reader = new ByteReader(module, 0);
        ModuleDecoder.Preamble(ref reader);
        while (!reader.AtEnd)
        {
            if (reader.U8() != CodeSection)
            {
                reader.Take(reader.U32());
                continue;
            }

            var section = Open(module, ref reader, out var start);
            for (var count = section.U32(); count > 0; count--)
            {
                Function(module, ref section);
            }

            Close(module, start, reader.Offset);
        }

        Copy(module, module.Length);
    }

    public byte[] ToArray() => [.. _bytes];

    /// <summary>Returns a function that finds an instruction in the original. It does not keep the bytes alive.</summary>
    public Func<int, int> Origins()
    {
        var pieces = _pieces;
        return offset =>
        {
            var (here, there) = pieces.FindLast(piece => piece.Here <= offset);
            return offset - here + there;
        };
    }

    private void Function(ReadOnlySpan<byte> module, ref ByteReader section)
    {
        var body = Open(module, ref section, out var start);
        for (var locals = body.U32(); locals > 0; locals--)
        {
            body.U32();
            _ = body.U8() is 0x63 or 0x64 ? body.S33() : 0;
        }

        foreach (var point in new StopPoints(module[body.Offset..section.Offset], body.Offset).Find())
        {
            Copy(module, point);
            _bytes.AddRange<byte>(Op.Loop, 0x40, Op.End);
        }

        Close(module, start, section.Offset);
    }

    /// <summary>Begins a part that has its size before it.</summary>
    private ByteReader Open(ReadOnlySpan<byte> module, scoped ref ByteReader outer, out int start)
    {
        Copy(module, outer.Offset);
        var inner = outer.Sub(outer.U32());
        _bytes.AddRange<byte>(0x80, 0x80, 0x80, 0x80, 0);
        (start, _copied) = (_bytes.Count, inner.Offset);
        return inner;
    }

    private void Close(ReadOnlySpan<byte> module, int start, int end)
    {
        Copy(module, end);
        for (var i = 0; i < SizeBytes; i++)
        {
            _bytes[start - SizeBytes + i] |= (byte)(((_bytes.Count - start) >> (7 * i)) & 0x7f);
        }
    }

    private void Copy(ReadOnlySpan<byte> module, int end)
    {
        Invariant.Check(_copied <= end);
        _pieces.Add((_bytes.Count, _copied));
        _bytes.AddRange(module[_copied..end]);
        _copied = end;
    }
}
