using System.Text;

namespace Wetware.Crawler.Encodings;

/// <summary>
/// Replaces an invalid sequence with U+FFFD, but keeps an ASCII byte at its end, as the Encoding standard does. Otherwise a stray lead byte
/// would swallow the quote or bracket after it, and with it the page's next link.
/// </summary>
/// <param name="lenient">
/// A code page with .NET's default fallback, which is tried on each invalid sequence first. Where an encoding has two codes for one
/// character, that fallback also decodes the alternative code.
/// </param>
internal sealed class KeepAsciiFallback(Encoding lenient) : DecoderFallback
{
    public override int MaxCharCount => 2;

    public override DecoderFallbackBuffer CreateFallbackBuffer() => new Replacement(lenient);

    private sealed class Replacement(Encoding lenient) : DecoderFallbackBuffer
    {
        private string _text = "";
        private int _at;

        public override int Remaining => _text.Length - _at;

        public override bool Fallback(byte[] bytesUnknown, int index)
        {
            // Code pages decode an unknown sequence as a question mark, a middle dot or a private-use character, so those results count as
            // invalid.
            _at = 0;
            _text =
                lenient.GetString(bytesUnknown) is [> '\u00FF' and not '\u30FB' and (< '\uE000' or > '\uF8FF')] known ? known
                : bytesUnknown is [>= 0x80, .., > 0 and < 0x80 and var last] ? $"\uFFFD{(char)last}"
                : "\uFFFD";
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
