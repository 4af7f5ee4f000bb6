using System.IO.Compression;
using System.Text;
using System.Text.RegularExpressions;
using Wetware.Cli.Export;
using Wetware.Crawler;
using Wetware.Crawler.Fetch;

namespace Wetware.Cli.Crawling;

/// <summary>The HTML pages of the earlier archive or mirror that a run would replace, for comparison with the new pages.</summary>
internal sealed partial class EarlierBodies
{
    private const RegexOptions Options = RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase | RegexOptions.NonBacktracking;

    private readonly Dictionary<long, Page> _archived = [];
    private readonly string? _mirror;

    private EarlierBodies(string? mirror) => _mirror = mirror;

    /// <summary>
    /// The number of URLs for which the earlier archive has content. It is 0 for a mirror, which cannot shrink because a run deletes
    /// nothing from it.
    /// </summary>
    public ulong Count { get; private set; }

    [GeneratedRegex("<[^>]*>", Options, Timeout.Infinite)]
    private static partial Regex Tag { get; }

    [GeneratedRegex("<title[^>]*>[^<]*", Options, Timeout.Infinite)]
    private static partial Regex Title { get; }

    [GeneratedRegex(@"<a\s[^>]*href", Options, Timeout.Infinite)]
    private static partial Regex Link { get; }

    public static EarlierBodies OfMirror(string folder) => new(folder);

    /// <summary>Reads the pages of an earlier archive. Returns null if the file is not a WARC file.</summary>
    public static async Task<EarlierBodies?> ReadArchiveAsync(string path, CancellationToken stop)
    {
        var (bodies, urls) = (new EarlierBodies(mirror: null), new HashSet<long>());
        await using var file = File.OpenRead(path);
        var isPacked = file.ReadByte() == 0x1F;
        file.Position = 0;
        await using var records = new BufferedStream(isPacked ? new GZipStream(file, CompressionMode.Decompress) : file);
        try
        {
            await foreach (var (url, html) in WarcReader.ReadPagesAsync(records, stop).ConfigureAwait(false))
            {
                urls.Add(Row.DigestOf(url));
                if (html is { } body)
                {
                    bodies._archived[Row.DigestOf(url)] = PageOf(body.Span);
                }
            }
        }
        catch (Exception failure) when (failure is InvalidDataException or EndOfStreamException)
        {
            return null;
        }

        bodies.Count = (ulong)urls.Count;
        return bodies;
    }

    /// <summary>
    /// The key under which a URL's page is stored: the URL itself in an archive, or the file path in a mirror. Two URLs can map to the same
    /// path.
    /// </summary>
    public string PlaceOf(string url) =>
        _mirror is not null && CanonicalUrl.TryParse(url, out var parsed) ? new MirrorNames().NameOf(parsed, "text/html") : url;

    /// <summary>The earlier page with a key from <c>PlaceOf</c>; null if no HTML page is stored under that key.</summary>
    public Page? At(string place) =>
        _mirror is null ? _archived.GetValueOrDefault(Row.DigestOf(place))
        : new FileInfo(Path.Join(_mirror, place)) is { Exists: true, LinkTarget: null, Length: > 0 and <= Limits.BodyBytesMax } file
            ? PageOf(File.ReadAllBytes(file.FullName))
        : null;

    /// <summary>Summarizes a page. Its digest covers only the text between the tags, because a mirror rewrites the links.</summary>
    private static Page PageOf(ReadOnlySpan<byte> body)
    {
        var html = Encoding.Latin1.GetString(body);
        return new((ulong)body.Length, Link.IsMatch(html), Row.DigestOf(Tag.Replace(html, "")), Row.DigestOf(Title.Match(html).Value));
    }

    /// <summary>A summary of a page: its size in bytes, whether it has links, and the digests of its text and its title.</summary>
    internal sealed record Page(ulong Length, bool HasLinks, long Text, long Title);
}
