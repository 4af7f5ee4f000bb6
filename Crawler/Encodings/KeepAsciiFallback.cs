using System.Text;

namespace Wetware.Crawler.Encodings;

/// <summary>
/// Replaces an invalid sequence with U+FFFD, but keeps an ASCII byte at its end, as the Encoding standard does. Otherwise a stray lead byte
/// would swallow the quote or bracket after it, and with it the page's next link.
/// </summary>
internal sealed class KeepAsciiFallback : DecoderFallback
{
    public override int MaxCharCount => 2;

    public override DecoderFallbackBuffer CreateFallbackBuffer() => new Replacement();

    private sealed class Replacement : DecoderFallbackBuffer
    {
        private string _text = "";
        private int _at;

        public override int Remaining => _text.Length - _at;

        public override bool Fallback(byte[] bytesUnknown, int index)
        {
            (_text, _at) = (bytesUnknown is [>= 0x80, .., > 0 and < 0x80 and var last] ? $"\uFFFD{(char)last}" : "\uFFFD", 0);
            return true;
        }

        public override char GetNextChar() => Remaining > 0 ? _text[_at++] : '\0';

        public override bool MovePrevious()
        {
            var moves = _at > 0;
            _at -= moves ? 1 : 0;
            return moves;
        }
    }
}
