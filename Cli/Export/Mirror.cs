using System.Text;
using Wetware.Crawler;
using Wetware.Crawler.Fetch;
using Wetware.Crawler.Pages;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Export;

/// <summary>
/// Saves the responses of a crawl as files that a browser can open from disk. Pass all crawl results to <c>Take</c> before writing any
/// response, so that each link can be pointed at the file of its target.
/// </summary>
internal sealed class Mirror(string folder, UrlNormalization normalization)
{
    private readonly Dictionary<string, (CanonicalUrl Url, string Type, string Charset)> _files = [with(StringComparer.Ordinal)];
    private readonly Redirects _redirects = new(normalization);

    /// <summary>
    /// Whether the mirror only adds files, and replaces none. Otherwise an incomplete run could overwrite pages with block or login pages,
    /// and point their links back at the site.
    /// </summary>
    public bool KeepsEarlier { get; set; }

    /// <summary>The number of existing files that were not replaced because of <c>KeepsEarlier</c>.</summary>
    public ulong Kept { get; private set; }

    /// <summary>The number of responses that were left out, because their bodies are truncated or cannot be decoded.</summary>
    public ulong Incomplete { get; private set; }

    /// <summary>The number of responses in <c>Incomplete</c> whose crawl results report no error.</summary>
    public ulong Unreadable { get; private set; }

    /// <summary>
    /// The number of links to styles, scripts and images that the mirror lacks. They are recognized by their file extensions.
    /// </summary>
    public ulong RemoteAssets { get; private set; }

    /// <summary>
    /// The file path of each URL. Names are assigned in sorted order, not in crawl order, so that a later mirror replaces the same files.
    /// </summary>
    private Dictionary<string, string> Paths
    {
        get
        {
            if (field is null)
            {
                var names = new MirrorNames();
                field = _files
                    .OrderBy(static one => one.Key, StringComparer.Ordinal)
                    .ToDictionary(static one => one.Key, one => names.NameOf(one.Value.Url, one.Value.Type), StringComparer.Ordinal);
            }

            return field;
        }
    }

    public void Take(PageItem item)
    {
        _redirects.Take(item);
        Incomplete += item.IsBodyCut ? 1u : 0;
        if (item is { Outcome: PageOutcome.Page, NoArchive: false, IsBodyCut: false } && CanonicalUrl.TryParse(item.FinalUrl, out var url))
        {
            _files[_redirects.KeyOf(url.Text)] = (url, item.ContentType, item.Charset);
        }
    }

    public async Task WriteAsync(ArchivedResponse response, CancellationToken cancellationToken)
    {
        var key = _redirects.KeyOf(response.Url);
        if (response.Status is < 200 or >= 300 || !_files.ContainsKey(key))
        {
            return;
        }

        if (await ArchivedBody.ReadAsync(response, cancellationToken).ConfigureAwait(false) is not { } body)
        {
            Incomplete++;
            Unreadable++;
            return;
        }

        var path = Path.Combine(folder, Paths[key]);
        if (KeepsEarlier && File.Exists(path))
        {
            Kept++;
            return;
        }

        Directory.CreateDirectory(Path.GetDirectoryName(path)!);

        // Write a hidden file and rename it: a rename replaces a symbolic link instead of following it. No mirrored name starts with a dot.
        var temporary = OutputFile.Hidden(path, "new");
        File.Delete(temporary);
        await File.WriteAllBytesAsync(temporary, Rewrite(key, body), CancellationToken.None).ConfigureAwait(false);
        File.Move(temporary, path, overwrite: true);
    }

    private static string Relative(string from, string to)
    {
        var (here, there) = (from.Split('/')[..^1], to.Split('/'));
        var common = here.Zip(there).TakeWhile(static pair => pair.First == pair.Second).Count();
        return string.Join('/', Enumerable.Repeat("..", here.Length - common).Concat(there[common..].Select(Uri.EscapeDataString)));
    }

    private string? LinkTo(CanonicalUrl target, string from)
    {
        if (Paths.TryGetValue(_redirects.EndOf(target.Text), out var to))
        {
            return Relative(from, to);
        }

        RemoteAssets += Path.GetExtension(target.Path) is ".css" or ".js" or ".png" or ".jpg" or ".jpeg" or ".gif" or ".svg" or ".webp"
            ? 1u
            : 0;
        return null;
    }

    private ReadOnlyMemory<byte> Rewrite(string key, ReadOnlyMemory<byte> body)
    {
        var (url, type, charset) = _files[key];
        if (!ContentType.IsHtml(type) && type is not ("text/css" or "image/svg+xml"))
        {
            return body;
        }

        var encoding = Charset.Detect(body.Span, charset, type == "text/html");
        var rewriter = new LinkRewriter(url, encoding, target => LinkTo(target, Paths[key]));
        var text = encoding.Decode(body.Span);
        text =
            type == "text/css" ? rewriter.RewriteStyle(text) : rewriter.RewritePage(text, type == "text/html" ? Markup.Html : Markup.Xml);

        // A file on disk has no Content-Type header, so non-ASCII text gets a byte order mark. Browsers let the mark override any encoding
        // that the text declares.
        return Encoding.UTF8.GetBytes(Ascii.IsValid(text) ? text : "\uFEFF" + text);
    }
}
