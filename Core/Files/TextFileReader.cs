using System.Globalization;
using System.Text;

namespace Wetware.Core.Files;

/// <summary>
/// Reads UTF-8, or the encoding that a byte order mark names, and turns each line end into LF. It owns the stream. A read throws an
/// <see cref="IOException"/> with the name and the line if the bytes are no text.
/// </summary>
internal sealed class TextFileReader(Stream input, string name) : TextReader
{
    /// <summary>
    /// Stands for invalid UTF-8, and is no character. A decoder that throws would do so a buffer ahead of the reader, at an unknown line.
    /// </summary>
    private const char Invalid = '\uFFFF';
    private const int Unread = -2;

    private static readonly Encoding s_utf8 = Encoding.GetEncoding(
        "utf-8",
        EncoderFallback.ExceptionFallback,
        new DecoderReplacementFallback($"{Invalid}")
    );

    private readonly StreamReader _reader = new(input, s_utf8, detectEncodingFromByteOrderMarks: true, bufferSize: 16 << 10);
    private int _next = Unread;
    private int _last = '\n';

    /// <summary>The number of the line after the last line end that was read or peeked.</summary>
    public long Line { get; private set; } = 1;

    public override int Peek()
    {
        if (_next == Unread)
        {
            _next = Decode();
        }

        return _next;
    }

    public override int Read()
    {
        var next = Peek();
        _next = Unread;
        return next;
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _reader.Dispose();
        }

        base.Dispose(disposing);
    }

    private int Decode()
    {
        var next = _reader.Read();

        // Concatenated files have a byte order mark at the start of a line.
        while ((next, _last) is ('\n', '\r') or ('\uFEFF', '\r' or '\n'))
        {
            _last = '\n';
            next = _reader.Read();
        }

        // The decoders that StreamReader picks for UTF-16 and UTF-32 put U+FFFD for invalid bytes.
        if (next is 0 or Invalid || (next == '\uFFFD' && _reader.CurrentEncoding is not UTF8Encoding))
        {
            var what =
                next == 0 ? "a zero byte is not text" : $"the line is not valid {_reader.CurrentEncoding.WebName.ToUpperInvariant()}";
            throw new IOException(string.Create(CultureInfo.InvariantCulture, $"{name}:{Line}: {what}; save the file as UTF-8"));
        }

        _last = next;
        if (next is '\r' or '\n')
        {
            Line++;
            return '\n';
        }

        return next;
    }
}
