using System.Text;
using Wetware.Core.Text;

namespace Wetware.Cli.Histories;

/// <summary>Reads a text of any length through a <see cref="TextDecoder"/>. It owns the stream.</summary>
internal sealed class DecodingReader(Stream input, string name) : TextReader
{
    private readonly TextDecoder _decoder = new(name);
    private readonly StringBuilder _text = new();
    private readonly byte[] _bytes = new byte[16 << 10];
    private int _at;
    private bool _hasEnded;

    public override int Peek() => Fill() ? _text[_at] : -1;

    public override int Read() => Fill() ? _text[_at++] : -1;

    public override int Read(Span<char> buffer)
    {
        var count = Fill() ? Math.Min(buffer.Length, _text.Length - _at) : 0;
        _text.CopyTo(_at, buffer, count);
        _at += count;
        return count;
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            input.Dispose();
        }

        base.Dispose(disposing);
    }

    /// <returns>False at the end.</returns>
    private bool Fill()
    {
        while (_at == _text.Length && !_hasEnded)
        {
            var count = input.Read(_bytes);
            (_at, _hasEnded) = (0, count == 0);
            _decoder.Decode(_bytes.AsSpan(0, count), _hasEnded, _text.Clear());
        }

        return _at < _text.Length;
    }
}
