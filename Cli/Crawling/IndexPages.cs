using System.Runtime.InteropServices;
using Wetware.Cli.Export;

namespace Wetware.Cli.Crawling;

/// <summary>
/// The pages through which a complete run has found its rows, such as categories and sitemaps. The rows do not say that, so it is kept in a
/// hidden file beside them: a signature, and for each page the 64-bit digests of its URL and its title.
/// </summary>
/// <param name="titles">The digest of each page's title, by the digest of its URL.</param>
internal sealed class IndexPages(Dictionary<long, long> titles)
{
    private static ReadOnlySpan<byte> Signature => "wetware index 1\n"u8;

    /// <summary>The digests of the URLs.</summary>
    public IEnumerable<long> Urls => titles.Keys;

    public static string PathOf(string output) => OutputFile.Hidden(output, "index");

    /// <summary>Returns null if the output has no such file, or a damaged one.</summary>
    public static IndexPages? Read(string output)
    {
        ReadOnlySpan<byte> bytes = File.Exists(PathOf(output)) ? File.ReadAllBytes(PathOf(output)) : [];
        if (!bytes.StartsWith(Signature) || (bytes.Length - Signature.Length) % (2 * sizeof(long)) != 0)
        {
            return null;
        }

        var pairs = MemoryMarshal.Cast<byte, long>(bytes[Signature.Length..]).ToArray().Chunk(2);
        return new(pairs.DistinctBy(static pair => pair[0]).ToDictionary(static pair => pair[0], static pair => pair[1]));
    }

    /// <summary>Digits are left out, because the title of a list may count its items or pages.</summary>
    public static long DigestOfTitle(string title) => Row.DigestOf(string.Concat(title.Where(static one => !char.IsAsciiDigit(one))));

    public bool Contains(string url) => titles.ContainsKey(Row.DigestOf(url));

    /// <summary>Whether a page still has its title, as a category does that has become empty. A wall has its own.</summary>
    public bool KeepsTitle(MissingUrl page) =>
        titles.TryGetValue(Row.DigestOf(page.Url), out var title) && title == DigestOfTitle(page.Title);

    public void Write(string output)
    {
        using var file = new OutputFile(PathOf(output), model: output);
        long[] digests = [.. titles.SelectMany(static one => (long[])[one.Key, one.Value])];
        file.Write(Signature);
        file.Write(MemoryMarshal.AsBytes(digests.AsSpan()));
        file.Commit();
    }
}
