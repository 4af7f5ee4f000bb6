using Wetware.Core;
using Wetware.Crawler.Encodings;
using Wetware.Crawler.Urls;
using Wetware.Protocol.Crawls;

namespace Wetware.Crawler.Pages;

/// <summary>
/// Collects the links, title and robots directives from the headers and the body of one page. Invariant: the links are distinct, and within
/// the limits on their number and their total length.
/// </summary>
internal sealed class PageDraft(CanonicalUrl url, FetchSettings settings)
{
    private readonly List<CanonicalUrl> _links = [];
    private readonly HashSet<CanonicalUrl> _known = [];
    private readonly HashSet<CanonicalUrl> _signOuts = [];

    /// <summary>
    /// Caches resolved references that have a fragment, by their text before it. A manual or an index can have hundreds of references that
    /// differ only in their fragments.
    /// </summary>
    private readonly Dictionary<string, CanonicalUrl> _resolved = [with(StringComparer.Ordinal)];
    private HashSet<CanonicalUrl>? _assets;
    private int _room = Limits.LinkCharactersPerPageMax;
    private int _cut;
    private uint _invalid;
    private uint _unfollowed;
    private string? _canonical;
    private CanonicalUrl? _refresh;
    private bool _noIndex;
    private bool _noFollow;
    private bool _noArchive;

    public CanonicalUrl Url => url;

    public bool HasLogin { get; } = Login.IsGiven(settings);

    /// <summary>The base URL against which the following references are resolved.</summary>
    public WebUrl Base
    {
        get;
        set
        {
            field = value;
            _resolved.Clear();
        }
    } = url.Parts;

    public WebEncoding? Encoding
    {
        get;
        set
        {
            field = value;
            _resolved.Clear();
        }
    }

    public string? Title { get; set; }

    public string? Language { get; set; }

    public bool ListsSitemaps { get; set; }

    /// <summary>
    /// The nesting depth of srcdoc documents at the current element. Elements inside one add links, but do not set the page's own
    /// properties, such as its canonical URL.
    /// </summary>
    public int Frames { get; set; }

    public bool Follows(LinkKinds kind) => (settings.Follow & kind) != 0;

    /// <summary>
    /// Whether robots directives for this name apply to this crawler. As in robots.txt, a name is compared only up to its first digit, so
    /// "bot2" is read as "bot".
    /// </summary>
    public bool IsOurName(ReadOnlySpan<char> name) =>
        name.Equals("robots", StringComparison.OrdinalIgnoreCase)
        || name[..(name.IndexOfAnyInRange('0', '9') is > 0 and var digit ? digit : name.Length)]
            .Equals(settings.ProductToken, StringComparison.OrdinalIgnoreCase);

    public WebUrl? Resolve(string? reference) =>
        reference is { Length: <= Limits.ReferenceCharactersMax } ? UrlParser.Parse(reference, Base, Encoding) : null;

    public void Add(LinkKinds kind, string? reference)
    {
        if (reference is null || !Follows(kind))
        {
            return;
        }

        // Count each reference against the limit on the total length by its resolved length, so that short references to a long base URL
        // cannot multiply the page's cost. The charge is at least the length of the page's own URL, which is stored with each link.
        var link = _room > 0 ? LinkOf(reference) : null;
        var cost = link?.Text.Length ?? (Base.Path.Length + (Base.Query?.Length ?? 0));
        _room = Math.Max(_room - Math.Max(cost, url.Text.Length), 0);
        if (_room == 0 || (link is not null && _links.Count == settings.LinksMax && !_known.Contains(link)))
        {
            _cut++;
            return;
        }

        if (link is not null && _known.Add(link))
        {
            _links.Add(link);
        }

        if (link is not null && kind == LinkKinds.Assets)
        {
            (_assets ??= []).Add(link);
        }
    }

    /// <summary>Adds a link, unless its relations include nofollow.</summary>
    public void Add(LinkKinds kind, string? reference, string[] relations)
    {
        var isBarred = !settings.IgnoreRobotsTags && relations.Contains("nofollow");
        _unfollowed += isBarred && reference is not null && Follows(kind) ? 1u : 0;
        Add(isBarred ? LinkKinds.None : kind, reference);
    }

    /// <summary>
    /// Handles a link whose label says that it signs out. Its target is not followed, because that would end the crawl's login. This
    /// applies even if other links of the page lead there.
    /// </summary>
    public void AddSignOut(string? reference)
    {
        Add(LinkKinds.Pages, reference);

        // Do not exclude the page itself or the home page: a link that signs out by script often points there.
        if (_room > 0 && CanonicalUrl.Of(Resolve(reference)) is { PathAndQuery: not "/" } link && !link.Equals(url))
        {
            _signOuts.Add(link);
        }
    }

    /// <summary>Handles a meta refresh or a Refresh header.</summary>
    /// <param name="content">Its text.</param>
    /// <param name="target">The reference in it; empty for the page itself; null if it is invalid.</param>
    public void AddRefresh(string? content, string? target)
    {
        if (target is not null && Frames == 0 && _refresh is null && MetaRefresh.IsSoon(content))
        {
            _refresh = target.Length == 0 ? url : CanonicalUrl.Of(Resolve(target));
        }

        Add(LinkKinds.Pages, target is "" ? null : target);
    }

    /// <summary>Handles a link element or an entry of a Link header.</summary>
    public void AddRelated(string? relations, string? reference)
    {
        var words = HtmlText.Relations(relations);
        var kinds = words.Aggregate(LinkKinds.None, (all, word) => all | KindOf(word));
        if (Frames == 0 && words.Contains("canonical"))
        {
            _canonical ??= CanonicalUrl.Of(Resolve(reference))?.Text;
        }

        Add(kinds.HasFlag(LinkKinds.Assets) ? LinkKinds.Assets : kinds, reference, words);
    }

    /// <summary>Applies an X-Robots-Tag header or a robots meta element. "name:" limits the directives after it to one crawler.</summary>
    public void Obey(string? directives)
    {
        var isForUs = true;
        foreach (var item in HtmlText.Words(directives, ",;"))
        {
            var parts = item.ToLowerInvariant().Split(':', StringSplitOptions.TrimEntries);
            var namesCrawler =
                parts is [not ("unavailable_after" or ['m', 'a', 'x', '-', ..]) and var name, _, ..] && HeaderText.IsToken(name);
            isForUs = namesCrawler ? parts[0] == "*" || IsOurName(parts[0]) : isForUs;

            // After any further colon, skip the first word: it is a value, not a directive, as in "max-image-preview: none".
            var words = parts.Skip(namesCrawler ? 1 : 0).SelectMany(static (part, i) => HtmlText.Words(part).Skip(i == 0 ? 0 : 1));
            foreach (var word in isForUs && !settings.IgnoreRobotsTags ? words : [])
            {
                _noIndex |= word is "noindex" or "none";
                _noFollow |= word is "nofollow" or "none";
                _noArchive |= word is "noarchive";
            }
        }
    }

    public PageLinks Finish()
    {
        Invariant.Check(_links.Count == _known.Count && _links.Count <= settings.LinksMax);
        var signOuts = HasLogin ? _links.RemoveAll(link => _signOuts.Contains(link) || Login.IsSignOut(link)) : 0;
        var title = TextCut.At(string.Join(' ', HtmlText.Words(Title)), Limits.TitleCharactersMax);
        return new PageLinks(_noFollow ? [] : _links, title, _noIndex, _noFollow)
        {
            ListsSitemaps = ListsSitemaps,
            Assets = _assets,
            Refresh = _refresh,
            NoArchive = _noArchive,
            LinksCut = _noFollow ? 0 : _cut,
            Skipped = new()
            {
                Invalid = _invalid,
                NoFollow = _unfollowed,
                SignOut = (uint)signOuts,
            },
            Canonical = _canonical ?? "",
            Language = TextCut.At(Language?.Trim().ToLowerInvariant() ?? "", Limits.TextCharactersMax),
            Charset = Encoding?.Name ?? "",
        };
    }

    /// <summary>Resolves a reference to an http or https URL; null if it is not one. Invalid references are counted.</summary>
    private CanonicalUrl? LinkOf(string reference)
    {
        var stem = reference.AsSpan(0, reference.Length <= Limits.ReferenceCharactersMax ? reference.AsSpan().IndexOf('#') + 1 : 0);
        if (!stem.IsEmpty && _resolved.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(stem, out var known))
        {
            return known;
        }

        var parsed = Resolve(reference);
        var link = CanonicalUrl.Of(parsed);
        if (link is null)
        {
            _invalid += (parsed is null ? !IsData(reference) : parsed.Value.Scheme is "http" or "https") ? 1u : 0;
        }
        else if (!stem.IsEmpty && _resolved.Count < Limits.ResolvedReferencesMax)
        {
            _resolved[stem.ToString()] = link;
        }

        return link;
    }

    /// <summary>Whether a reference is a data: URL. These often exceed the length limit of URLs, but are not links to follow.</summary>
    private static bool IsData(string reference) => reference.AsSpan().TrimStart().StartsWith("data:", StringComparison.OrdinalIgnoreCase);

    private static LinkKinds KindOf(string relation) =>
        relation switch
        {
            "canonical" or "next" or "prev" or "previous" => LinkKinds.Pages,
            "alternate" or "feed" or "sitemap" => LinkKinds.Alternates,
            "stylesheet" or "icon" or "apple-touch-icon" or "manifest" or "preload" or "modulepreload" or "enclosure" => LinkKinds.Assets,
            _ => LinkKinds.None,
        };
}
