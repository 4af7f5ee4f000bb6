using System.Numerics;
using System.Text;
using Wetware.Core;

namespace Wetware.Crawler;

/// <summary>
/// Finds pages with nearly the same text by their simhash (Manku, Jain and Das Sarma, 2007). Two hashes that differ in at most three bits
/// agree in at least one of their four 16-bit blocks, so a page is indexed by each block of its hash. The index holds one page for each
/// value of a block, so a newer page can displace an older one. Safe for concurrent use.
/// </summary>
internal sealed class SimilarPages
{
    private const int Blocks = 4;

    /// <summary>
    /// The minimum number of distinct pairs of adjacent words for a comparison. Pages with shorter texts often differ only in their
    /// pictures and links.
    /// </summary>
    private const int WordsMin = 32;

    /// <summary>
    /// The most distinct pairs of words that are hashed. Longer texts are not compared, because their pairs would take megabytes.
    /// </summary>
    private const int PairsMax = 100_000;
    private static readonly string[] s_common = ["script", "style", "nav", "footer", "aside", "select", "template"];
    private readonly Page?[] _pages = new Page?[Blocks << 16];

    /// <summary>Returns the URL of a similar page of the same host. If there is none, remembers this page and returns null.</summary>
    public string? FindOrAdd(CanonicalUrl url, ReadOnlySpan<byte> html)
    {
        if (Hash(html) is not { } text)
        {
            return null;
        }

        var page = new Page(text ^ Frontier.LaneOf(url), TextCut.At(url.Text, Limits.TextCharactersMax));
        for (var block = 0; block < Blocks; block++)
        {
            if (Place(page, block) is { } other && BitOperations.PopCount(other.Hash ^ page.Hash) < Blocks && other.Url != page.Url)
            {
                return other.Url;
            }
        }

        for (var block = 0; block < Blocks; block++)
        {
            Place(page, block) = page;
        }

        return null;
    }

    /// <summary>The simhash of the distinct pairs of words in the text of a page; null if it has too few or too many.</summary>
    private static ulong? Hash(ReadOnlySpan<byte> html)
    {
        var pairs = new HashSet<ulong>();
        Span<int> votes = stackalloc int[64];
        var (word, before) = (0UL, 0UL);
        for (var at = 0; at < html.Length && pairs.Count < PairsMax; at += html[at] == '<' ? MarkupLength(html[at..]) : 1)
        {
            if (html[at] > 127 || char.IsAsciiLetterOrDigit((char)html[at]))
            {
                word = (word + html[at]) * 0x9E3779B97F4A7C15;
            }
            else if (word != 0)
            {
                var pair = Math.BigMul(word, before ^ 0xBB67AE8584CAA73B, out var low) ^ low;
                for (var bits = pairs.Add(pair) ? pair : 0; bits != 0; bits &= bits - 1)
                {
                    votes[BitOperations.TrailingZeroCount(bits)]++;
                }

                (before, word) = (word, 0);
            }
        }

        var hash = 0UL;
        for (var bit = 0; bit < votes.Length; bit++)
        {
            hash |= 2 * votes[bit] > pairs.Count ? 1UL << bit : 0;
        }

        return pairs.Count is < WordsMin or PairsMax ? null : hash;
    }

    /// <summary>
    /// The length in bytes of the tag or comment at the start. For an element that is usually the same on all pages of a site, such as nav
    /// or script, returns the length of the whole element, so that its text is skipped.
    /// </summary>
    private static int MarkupLength(ReadOnlySpan<byte> html)
    {
        foreach (var name in s_common)
        {
            if (HasName(html[1..], name))
            {
                var at = 0;
                while (at < html.Length && !HasName(html[at..], name))
                {
                    at += Through(html[at..], "</"u8);
                }

                return at + Through(html[at..], ">"u8);
            }
        }

        return Through(html, html.StartsWith("<!--"u8) ? "-->"u8 : ">"u8);
    }

    private static bool HasName(ReadOnlySpan<byte> tag, string name) =>
        tag.Length > name.Length && tag[name.Length] is (byte)'>' or <= (byte)' ' && Ascii.EqualsIgnoreCase(tag[..name.Length], name);

    private static int Through(ReadOnlySpan<byte> html, ReadOnlySpan<byte> end) =>
        html.IndexOf(end) is >= 0 and var at ? at + end.Length : html.Length;

    private ref Page? Place(Page page, int block)
    {
        Invariant.Check(block < Blocks);
        return ref _pages[(block << 16) | (ushort)(page.Hash >> (16 * block))];
    }

    private sealed record Page(ulong Hash, string Url);
}
