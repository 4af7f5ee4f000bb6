using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Unicode;
using Wetware.Core;

namespace Wetware.Capnp.Dynamic;

/// <summary>
/// Collects the output for one message. Invariant: it never has more bytes than the limit. All the buffers that it allocates as it grows
/// together take at most about twice the limit.
/// </summary>
/// <param name="bytesMax">The limit. A write beyond it throws <see cref="SchemaException"/>.</param>
/// <param name="subject">What the error message calls the output, such as "the message".</param>
internal sealed class LimitedOutput(long bytesMax, string subject = CodecBudget.TextSubject) : IBufferWriter<byte>
{
    /// <summary>Extra buffer space beyond the limit, in bytes, for writers that request more than they use.</summary>
    private const int SpareBytes = 8 * 1024;

    private readonly long _bytesMax = CodecBudget.Checked(bytesMax);
    private byte[] _bytes = [];
    private int _length;

    public ReadOnlyMemory<byte> Written => _bytes.AsMemory(0, _length);

    public void Clear() => _length = 0;

    /// <summary>Throws if this many more bytes would exceed the limit.</summary>
    public void Require(long bytes)
    {
        if (_length + bytes > _bytesMax)
        {
            throw CodecBudget.TooLong(subject, _bytesMax);
        }
    }

    public void Advance(int count)
    {
        Invariant.Check(count >= 0 && count <= _bytes.Length - _length);
        Require(count);
        _length += count;
    }

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        Reserve(Math.Max(sizeHint, 1));
        return _bytes.AsMemory(_length);
    }

    public Span<byte> GetSpan(int sizeHint = 0)
    {
        Reserve(Math.Max(sizeHint, 1));
        return _bytes.AsSpan(_length);
    }

    public void Write(ReadOnlySpan<byte> bytes) => bytes.CopyTo(Take(bytes.Length));

    public void Write(string text) => Encoding.UTF8.GetBytes(text, Take(Encoding.UTF8.GetByteCount(text)));

    /// <summary>Writes a number with the fewest digits that parse back to the same value.</summary>
    public void WriteNumber<T>(T number)
        where T : IUtf8SpanFormattable
    {
        var fits = number.TryFormat(GetSpan(32), out var length, default, CultureInfo.InvariantCulture);
        Invariant.Check(fits);
        Advance(length);
    }

    /// <summary>Writes text, and replaces invalid UTF-8 by U+FFFD.</summary>
    public void WriteRepaired(ReadOnlySpan<byte> text)
    {
        if (Utf8.IsValid(text))
        {
            Write(text);
            return;
        }

        while (!text.IsEmpty)
        {
            _ = Rune.DecodeFromUtf8(text, out var rune, out var length);
            _ = rune.EncodeToUtf8(Take(rune.Utf8SequenceLength));
            text = text[length..];
        }
    }

    /// <summary>Begins a line with two spaces for each level.</summary>
    public void WriteLineBreak(int depth)
    {
        var line = Take(1 + (2 * depth));
        line.Fill((byte)' ');
        line[0] = (byte)'\n';
    }

    /// <summary>Appends the given number of bytes to the output, and returns them for the caller to fill.</summary>
    public Span<byte> Take(long count)
    {
        Require(count);
        Reserve((int)count);
        _length += (int)count;
        return _bytes.AsSpan(_length - (int)count, (int)count);
    }

    public override string ToString() => Encoding.UTF8.GetString(Written.Span);

    private void Reserve(int count)
    {
        if (count <= _bytes.Length - _length)
        {
            return;
        }

        Require(count - SpareBytes);
        var wanted = Math.Max(_length + (long)count, Math.Max(256, 2L * _bytes.Length));
        var grown = GC.AllocateUninitializedArray<byte>((int)(wanted > _bytesMax / 2 ? _bytesMax + SpareBytes : wanted));
        Written.CopyTo(grown);
        _bytes = grown;
    }
}
