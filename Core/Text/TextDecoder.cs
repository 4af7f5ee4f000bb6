using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using System.Text;

namespace Wetware.Core.Text;

/// <summary>
/// Decodes a text piece by piece, in UTF-8, UTF-16 or UTF-32, and turns each line end into LF. The first bytes tell the encoding: a byte
/// order mark, or else the zero bytes with which UTF-16 and UTF-32 pad an ASCII character at the start.
/// </summary>
/// <param name="name">The name of the text, for messages.</param>
internal sealed class TextDecoder(string name)
{
    private const int ByteOrderMark = 0xfeff;

    /// <summary>
    /// The bytes that are not decoded yet: an incomplete character, or the start of the text while it is too short to tell the encoding.
    /// </summary>
    private byte[] _begun = [];

    /// <summary>Bytes of a code unit: 1, 2 or 4; zero until the encoding is known.</summary>
    private int _width;
    private bool _isBigEndian;
    private int _last = '\n';
    private long _line = 1;

    /// <summary>Decodes a whole text.</summary>
    /// <exception cref="IOException">The bytes are no text. The message names the line.</exception>
    public static string Decode(ReadOnlySpan<byte> bytes, string name)
    {
        var text = new StringBuilder();
        new TextDecoder(name).Decode(bytes, isLast: true, text);
        return text.ToString();
    }

    /// <summary>
    /// Decodes the next piece and appends it to <c>text</c>. An incomplete character at its end is kept for the next call.
    /// </summary>
    /// <exception cref="IOException">The bytes are no text. The message names the line.</exception>
    public void Decode(ReadOnlySpan<byte> bytes, bool isLast, StringBuilder text)
    {
        bytes = _begun.Length == 0 ? bytes : (byte[])[.. _begun, .. bytes];
        if (_width == 0 && (bytes.Length >= 4 || isLast || bytes is [> 0 and < 0x80, > 0, ..]))
        {
            (_width, _isBigEndian) = bytes switch
            {
                [0xff, 0xfe, 0, 0, ..] or [> 0, 0, 0, 0, ..] => (4, false),
                [0, 0, 0xfe, 0xff, ..] or [0, 0, 0, > 0, ..] => (4, true),
                [0xff, 0xfe, ..] or [> 0, 0, ..] => (2, false),
                [0xfe, 0xff, ..] or [0, > 0, ..] => (2, true),
                _ => (1, false),
            };
        }

        Span<char> units = stackalloc char[2];
        while (_width > 0 && !bytes.IsEmpty)
        {
            var status = Next(bytes, out var rune, out var length);
            if (status == OperationStatus.NeedMoreData && !isLast)
            {
                break;
            }

            if (status != OperationStatus.Done || rune.Value == 0)
            {
                var what =
                    status == OperationStatus.Done ? "a zero byte is not text" : $"the byte 0x{bytes[0]:x2} is not valid UTF-{_width * 8}";
                throw new IOException(string.Create(CultureInfo.InvariantCulture, $"{name}:{_line}: {what}; save the file as UTF-8"));
            }

            // Normalize line ends. Also drop a byte order mark at the start of any line, which concatenated files have.
            if (rune.Value == '\r' || (rune.Value == '\n' && _last != '\r'))
            {
                text.Append('\n');
                _line++;
            }
            else if (rune.Value != '\n' && (rune.Value, _last) is not (ByteOrderMark, '\n' or '\r' or ByteOrderMark))
            {
                text.Append(units[..rune.EncodeToUtf16(units)]);
            }

            _last = rune.Value;
            bytes = bytes[length..];
        }

        _begun = bytes.ToArray();
    }

    private OperationStatus Next(ReadOnlySpan<byte> bytes, out Rune rune, out int length)
    {
        if (_width == 1)
        {
            return Rune.DecodeFromUtf8(bytes, out rune, out length);
        }

        if (_width == 4)
        {
            (rune, length) = (default, 4);
            return bytes.Length < 4 ? OperationStatus.NeedMoreData
                : Rune.TryCreate(
                    _isBigEndian ? BinaryPrimitives.ReadUInt32BigEndian(bytes) : BinaryPrimitives.ReadUInt32LittleEndian(bytes),
                    out rune
                )
                    ? OperationStatus.Done
                : OperationStatus.InvalidData;
        }

        Span<char> units = stackalloc char[2];
        var count = Math.Min(2, bytes.Length / 2);
        for (var i = 0; i < count; i++)
        {
            units[i] = (char)(
                _isBigEndian
                    ? BinaryPrimitives.ReadUInt16BigEndian(bytes[(2 * i)..])
                    : BinaryPrimitives.ReadUInt16LittleEndian(bytes[(2 * i)..])
            );
        }

        var status = Rune.DecodeFromUtf16(units[..count], out rune, out length);
        length *= 2;
        return status;
    }
}
