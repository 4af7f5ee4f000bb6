using System.Globalization;
using System.Text;
using Wetware.Core;
using Wetware.Crawler.Tables;

namespace Wetware.Crawler.Encodings;

/// <summary>
/// An encoding of the WHATWG Encoding standard. Single-byte encodings, Big5 and EUC-JP are decoded by the standard's tables, and the others
/// by the code pages of .NET. Safe for concurrent use.
/// </summary>
internal sealed class WebEncoding
{
    private static readonly Dictionary<string, WebEncoding> Labels = ReadLabels();

    /// <summary>For a single-byte encoding, the characters for the bytes 0x80 to 0xFF; null for other encodings.</summary>
    private readonly string? _upperHalf;

    private WebEncoding(string name, string? upperHalf)
    {
        Invariant.Check(upperHalf is null or { Length: 0x80 });
        (Name, _upperHalf) = (name, upperHalf);
    }

    /// <summary>UTF-8.</summary>
    public static WebEncoding Utf8 { get; } = Labels["utf-8"];

    /// <summary>The standard's name of the encoding, in lower case.</summary>
    public string Name { get; }

    private MultiByteTable Index => field ??= new(Name);

    private Encoding Codec =>
        field ??= Name switch
        {
            "utf-16le" => Encoding.Unicode,
            "utf-16be" => Encoding.BigEndianUnicode,
            "gbk" => CodePage(936),
            "gb18030" => CodePage(54936),
            "big5" => CodePage(950),
            "euc-jp" => CodePage(51932),
            "iso-2022-jp" => CodePage(50220),
            "shift_jis" => CodePage(932),
            "euc-kr" => CodePage(949),
            _ => Encoding.UTF8,
        };

    /// <summary>The encoding of a label, such as "cp1251" (section 4.2); null if the label is unknown.</summary>
    public static WebEncoding? Find(ReadOnlySpan<char> label) =>
        Labels.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(label.Trim(" \t\r\n\f"), out var encoding) ? encoding : null;

    /// <summary>Decodes a text, without its byte order mark. Invalid bytes become U+FFFD.</summary>
    public string Decode(ReadOnlySpan<byte> bytes)
    {
        using var text = new PooledText(bytes.Length);
        return Decode(bytes, text.Room).ToString();
    }

    /// <summary>Decodes into a buffer that has at least as many characters as there are bytes. No encoding needs more.</summary>
    internal ReadOnlySpan<char> Decode(ReadOnlySpan<byte> bytes, Span<char> room) =>
        Name switch
        {
            _ when _upperHalf is not null => Widen(room[..bytes.Length], bytes),
            "replacement" => bytes.IsEmpty ? "" : "\uFFFD",
            "big5" or "euc-jp" => room[..Index.Decode(bytes, room)],
            "gbk" => Labels["gb18030"].Decode(bytes, room),
            _ => room[..Codec.GetChars(bytes.StartsWith(Codec.Preamble) ? bytes[Codec.Preamble.Length..] : bytes, room)],
        };

    /// <summary>
    /// Encodes a text and escapes its bytes. A character that the encoding lacks becomes an escaped character reference (WHATWG URL,
    /// "percent-encode after encoding").
    /// </summary>
    internal string EncodeForUrl(ReadOnlySpan<char> text, Func<byte[], string> escape)
    {
        if (Name is "utf-8" or "utf-16le" or "utf-16be" or "replacement")
        {
            return escape(Encoding.UTF8.GetBytes(text.ToArray()));
        }

        var (result, run) = (new StringBuilder(), new StringBuilder());
        foreach (var rune in text.EnumerateRunes())
        {
            if (rune.IsAscii || (rune != Rune.ReplacementChar && Decode(Encode(rune.ToString())) == rune.ToString()))
            {
                run.Append(rune);
            }
            else
            {
                result.Append(escape(Encode(run.ToString()))).Append(CultureInfo.InvariantCulture, $"%26%23{rune.Value}%3B");
                run.Clear();
            }
        }

        return result.Append(escape(Encode(run.ToString()))).ToString();
    }

    private static Encoding CodePage(int number) =>
        CodePagesEncodingProvider.Instance.GetEncoding(
            number,
            EncoderFallback.ReplacementFallback,
            new KeepAsciiFallback(CodePagesEncodingProvider.Instance.GetEncoding(number == 54936 ? 936 : number)!)
        )!;

    private static Dictionary<string, WebEncoding> ReadLabels()
    {
        var halves = Table.Rows("single-byte").ToDictionary(row => row[0], Table.Text);
        var labels =
            from row in Table.Rows("labels")
            let encoding = new WebEncoding(row[0], halves.GetValueOrDefault(row[0]))
            from label in row
            select (label, encoding);
        return labels.ToDictionary(StringComparer.OrdinalIgnoreCase);
    }

    private ReadOnlySpan<char> Widen(Span<char> text, ReadOnlySpan<byte> bytes)
    {
        Ascii.ToUtf16(bytes, text, out var plain);
        for (var at = plain; at < bytes.Length; at++)
        {
            text[at] = bytes[at] < 0x80 ? (char)bytes[at] : _upperHalf![bytes[at] - 0x80];
        }

        return text;
    }

    private byte[] Encode(string text) =>
        _upperHalf is null
            ? Codec.GetBytes(text)
            : [.. text.Select(one => (byte)(one < 0x80 ? one : 0x80 + _upperHalf.IndexOf(one, StringComparison.Ordinal)))];
}
