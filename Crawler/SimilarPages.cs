using System.Numerics;
using Wetware.Core;

namespace Wetware.Crawler;

/// <summary>
/// Finds pages with nearly the same text by their simhash (Manku, Jain and Das Sarma, 2007). Two hashes that differ in at most three bits
/// agree in one of four blocks, so a page is listed under each block. A newer page can take its places. Safe for concurrent use.
/// </summary>
internal sealed class SimilarPages
{
    private const int Blocks = 4;

    /// <summary>Shorter texts say too little: such pages often differ only in their pictures and links.</summary>
    private const int WordsMin = 32;
    private readonly Page?[] _pages = new Page?[Blocks << 16];

    /// <summary>Returns the URL of a similar page of the same host. If there is none, remembers this page.</summary>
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

    /// <summary>The simhash of the distinct pairs of words outside tags.</summary>
    private static ulong? Hash(ReadOnlySpan<byte> html)
    {
        var pairs = new HashSet<ulong>();
        var (word, before, isTag) = (0UL, 0UL, false);
        foreach (var letter in html)
        {
            isTag = letter == '<' || (isTag && letter != '>');
            if (!isTag && (letter > 127 || char.IsAsciiLetterOrDigit((char)letter)))
            {
                word = (word + letter) * 0x9E3779B97F4A7C15;
            }
            else if (word != 0)
            {
                pairs.Add(Math.BigMul(word, before ^ 0xBB67AE8584CAA73B, out var low) ^ low);
                (before, word) = (word, 0);
            }
        }

        var hash = 0UL;
        for (var bit = 1UL; bit != 0; bit <<= 1)
        {
            hash |= 2 * pairs.Count(pair => (pair & bit) != 0) > pairs.Count ? bit : 0;
        }

        return pairs.Count < WordsMin ? null : hash;
    }

    private ref Page? Place(Page page, int block)
    {
        Invariant.Check(block < Blocks);
        return ref _pages[(block << 16) | (ushort)(page.Hash >> (16 * block))];
    }

    private sealed record Page(ulong Hash, string Url);
}
