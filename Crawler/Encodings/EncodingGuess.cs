using UtfUnknown;

namespace Wetware.Crawler.Encodings;

/// <summary>Guesses a legacy encoding from the frequencies of characters (WHATWG HTML, section 13.2.3.2, step 8).</summary>
internal static class EncodingGuess
{
    /// <summary>The bytes of text that are sampled for the guess. The rest of a page is not examined.</summary>
    private const int SampleBytesMax = 2048;

    /// <summary>
    /// The most bytes of ASCII text that are sampled before a non-ASCII character. The detector needs this context, because it tells Latin
    /// encodings apart by pairs of adjacent characters.
    /// </summary>
    private const int ContextBytesMax = 40;

    /// <summary>
    /// The minimum number of non-ASCII bytes. With fewer, a guess is less reliable than the default encoding, windows-1252.
    /// </summary>
    private const int EvidenceBytesMin = 8;

    /// <summary>The detector's confidence, from 0 to 1, below which a guess is ignored.</summary>
    private const float ConfidenceMin = 0.3f;

    /// <summary>The minimum confidence for Latin encodings. It is higher because they resemble windows-1252.</summary>
    private const float LatinConfidenceMin = 0.7f;

    /// <summary>Guesses the encoding of a page. Returns null if there is too little evidence.</summary>
    public static WebEncoding? Of(ReadOnlySpan<byte> html)
    {
        var sample = Sample(html);
        if (sample.Count(static one => one >= 0x80) < EvidenceBytesMin)
        {
            return sample.Length == 0 && html.IndexOf("\e$B"u8) >= 0 ? WebEncoding.Find("iso-2022-jp") : null;
        }

        var guesses =
            from guess in CharsetDetector.DetectFromBytes(sample).Details ?? []
            let encoding = WebEncoding.Find(Usual(guess.EncodingName))
            where encoding is not null && guess.Confidence >= ConfidenceMin
            select guess.Confidence < LatinConfidenceMin && encoding.Decode([0xE9]) == "\u00E9" ? null : encoding;
        return guesses.FirstOrDefault();
    }

    /// <summary>Maps the detector's name to the encoding that the web uses for nearly the same characters.</summary>
    private static string Usual(string name) =>
        name switch
        {
            "iso-8859-13" => "windows-1257",
            "iso-8859-8" => "windows-1255",
            "x-mac-cyrillic" => "windows-1251",
            "cp949" => "euc-kr",
            _ => name,
        };

    /// <summary>The passages that are not ASCII, without the markup between them.</summary>
    private static byte[] Sample(ReadOnlySpan<byte> html)
    {
        var sample = new List<byte>();
        while (sample.Count < SampleBytesMax && html.IndexOfAnyInRange<byte>(0x80, 0xFF) is >= 0 and var first)
        {
            html = html[Math.Max(first - ContextBytesMax, html[..first].LastIndexOfAny("<>\"\n"u8) + 1)..];
            var length = (int)Math.Min((uint)html.IndexOfAny("<>\"\n"u8), Math.Min(html.Length, SampleBytesMax));
            sample.AddRange(html[..length]);
            sample.Add((byte)' ');
            html = html[length..];
        }

        // Drop the final separator. The last passage can end inside a character, and a space after it would make that sequence invalid.
        return [.. sample.SkipLast(1)];
    }
}
