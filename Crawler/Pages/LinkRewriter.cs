using System.Collections.Immutable;
using System.Net;
using System.Text;
using Wetware.Crawler.Encodings;
using Wetware.Crawler.Urls;

namespace Wetware.Crawler.Pages;

/// <summary>
/// Points the references of a page or a style sheet at local copies, and makes references without a local copy absolute. The rest of the
/// text stays as it is.
/// </summary>
/// <param name="url">The URL of the text.</param>
/// <param name="encoding">The encoding of the text, in which the queries of its URLs are percent-encoded.</param>
/// <param name="locate">Returns the reference to the copy of a URL; null if it has none.</param>
internal sealed class LinkRewriter(CanonicalUrl url, WebEncoding encoding, Func<CanonicalUrl, string?> locate)
{
    private static readonly string[] s_attributes =
    [
        "href",
        "src",
        "xlink:href",
        "poster",
        "background",
        "action",
        "data",
        "srcset",
        "imagesrcset",
        "style",
        "content",
        "integrity",
        "crossorigin",
        .. SourceSet.LazySources,
        .. SourceSet.LazySets,
    ];

    private WebUrl _base = url.Parts;

    public string RewriteStyle(string css) => StyleLinks.Rewrite(css, Replace);

    public string RewritePage(string html, Markup markup)
    {
        _base = HtmlLinks.BaseOf(html, markup, url);
        var edits = new List<(int Start, int Length, string Text)>();
        for (var scanner = new HtmlScanner(html, markup); scanner.MoveNext(); )
        {
            foreach (var name in s_attributes)
            {
                if (
                    scanner.Tag.TryFind(name, out var whole, out var raw)
                    && HtmlText.Decode(raw, isAttribute: true) is var value
                    && ValueFor(scanner.Tag, name, value) is var changed
                    && changed != value
                    && html.AsSpan().Overlaps(whole, out var start)
                )
                {
                    edits.Add((start, whole.Length, changed is null ? "" : $"{name}=\"{WebUtility.HtmlEncode(changed)}\""));
                }
            }

            AddEager(scanner.Tag, "src", SourceSet.LazySources, html, edits);
            AddEager(scanner.Tag, "srcset", SourceSet.LazySets, html, edits);
            if (scanner.Tag.Is("style") && html.AsSpan().Overlaps(scanner.Style, out var at))
            {
                edits.Add((at, scanner.Style.Length, RewriteStyle(scanner.Style.ToString())));
            }
        }

        var (result, end) = (new StringBuilder(html.Length), 0);
        foreach (var (start, length, text) in edits.OrderBy(static edit => (edit.Start, edit.Length)))
        {
            result.Append(html.AsSpan(end..start)).Append(text);
            end = start + length;
        }

        return result.Append(html.AsSpan(end)).ToString();
    }

    private static bool IsImage(HtmlTag tag) => tag.Is("img") || tag.Is("source");

    /// <summary>The name of the first of the given lazy-loading attributes that an image has; null if it has none.</summary>
    private static string? LazyOf(HtmlTag tag, ImmutableArray<string> names)
    {
        foreach (var name in IsImage(tag) ? names : [])
        {
            if (!string.IsNullOrWhiteSpace(tag[name]))
            {
                return name;
            }
        }

        return null;
    }

    /// <summary>
    /// Adds the src or srcset attribute to a lazy-loaded image, because the script that would set it might not run in a page that is opened
    /// from disk.
    /// </summary>
    private void AddEager(HtmlTag tag, string name, ImmutableArray<string> lazy, string html, List<(int, int, string)> edits)
    {
        if (
            tag[name] is null
            && LazyOf(tag, lazy) is { } source
            && tag.TryFind(source, out var whole, out _)
            && html.AsSpan().Overlaps(whole, out var start)
        )
        {
            edits.Add((start, 0, $"{name}=\"{WebUtility.HtmlEncode(ValueFor(tag, name, ""))}\" "));
        }
    }

    /// <summary>The new value of an attribute; null removes it.</summary>
    private string? ValueFor(HtmlTag tag, string name, string value) =>
        name switch
        {
            // With these attributes, a browser refuses to load a local file, so they are removed.
            "integrity" or "crossorigin" => IsLocal(tag["src"] ?? tag["href"]) ? null : value,
            "href" when tag.Is("base") => null,
            "style" => RewriteStyle(value),
            ['d', 'a', 't', 'a', '-', ..] when !IsImage(tag) => value,
            "src" when LazyOf(tag, SourceSet.LazySources) is { } lazy => Replace(tag[lazy]!),
            "srcset" when LazyOf(tag, SourceSet.LazySets) is { } lazy => ValueFor(tag, lazy, tag[lazy]!),
            "srcset" or "imagesrcset" or "data-srcset" or "data-lazy-srcset" => ReplaceEach(value, SourceSet.References(value)),
            "content" => tag.Has("http-equiv", "refresh") && MetaRefresh.Target(value) is { Length: > 0 } target
                ? $"{HtmlText.Before(value.AsSpan().TrimStart(), HtmlText.White + ";,")}; url={Replace(target)}"
                : value,
            "data" when !tag.Is("object") => value,
            "action" when !tag.Is("form") => value,
            _ => Replace(value),
        };

    private string ReplaceEach(string text, List<string> references)
    {
        var (result, end) = (new StringBuilder(), 0);
        foreach (var reference in references)
        {
            var start = text.IndexOf(reference, end, StringComparison.Ordinal);
            result.Append(text.AsSpan(end..start)).Append(Replace(reference));
            end = start + reference.Length;
        }

        return result.Append(text.AsSpan(end)).ToString();
    }

    private bool IsLocal(string? reference) => CanonicalUrl.Of(Resolve(reference)) is { } target && locate(target) is not null;

    private WebUrl? Resolve(string? reference) =>
        reference is { Length: <= Limits.ReferenceCharactersMax } ? UrlParser.Parse(reference, _base, encoding) : null;

    private string Replace(string reference) =>
        reference.AsSpan().Trim() is not ([] or ['#', ..]) && Resolve(reference) is { } parsed && CanonicalUrl.Of(parsed) is { } target
            ? (locate(target) ?? target.Text) + (parsed.Fragment is { } fragment ? "#" + fragment : "")
            : reference;
}
