using System.Text.Json;
using Wetware.Cli.ConsoleIO;
using Wetware.Cli.Export;
using Wetware.Crawler;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>
/// Collects the broken targets of a link check, with the pages that link to them. It reads the results in two passes, so that it need keep
/// only the broken links.
/// </summary>
internal sealed class LinkReport(CrawlRequest request)
{
    /// <summary>The placeholder target for all links that are not valid URLs. A result has only their count, not their texts.</summary>
    private const string Invalid = "(invalid)";

    /// <summary>The results of the URLs that have failed, or that redirect to a URL with its own result.</summary>
    private readonly Dictionary<string, PageItem> _suspects = [with(StringComparer.Ordinal)];

    private readonly Dictionary<string, HashSet<string>> _anchors = [with(StringComparer.Ordinal)];
    private readonly Redirects _redirects = new(request.Fetch.Normalize);

    public static string[] Columns => ["url", "status", "reason", "referrer"];

    /// <summary>The number of links whose fragments could not be checked. Valid after both passes.</summary>
    public ulong Unchecked { get; private set; }

    private Dictionary<string, Target> Broken => field ??= Resolve();

    /// <summary>The broken targets by their URLs. Valid after both passes.</summary>
    public IEnumerable<Target> Targets => Broken.Values.OrderBy(static one => one.Url, StringComparer.Ordinal);

    /// <summary>The first pass: records redirects, fragment names and failures. A missing robots.txt is not a broken link.</summary>
    public void TakeOutcome(PageItem item)
    {
        _redirects.Take(item);
        if (item.Anchors is { } anchors)
        {
            _anchors[KeyOf(item.FinalUrl)] = new(anchors, StringComparer.Ordinal);
        }

        if ((IsBroken(item) || IsRedirect(item)) && !(item.Depth == 0 && item.Url.EndsWith("/robots.txt", StringComparison.Ordinal)))
        {
            _suspects[KeyOf(item.Url)] = item;
        }
    }

    /// <summary>The second pass: records which pages link to broken targets or to missing fragments.</summary>
    public void TakeLinks(PageItem item)
    {
        if (item.Skipped.Invalid > 0)
        {
            Broken.TryAdd(Invalid, new(Invalid, 0, "not a valid URL, or too long", [with(StringComparer.Ordinal)]));
            Broken[Invalid].Referrers.Add(item.FinalUrl);
        }

        foreach (var url in item.FragmentTargets)
        {
            if (url.Split('#', 2) is not [var page, var fragment] || !_anchors.TryGetValue(_redirects.EndOf(page), out var anchors))
            {
                Unchecked++;
            }
            else if (!Has(anchors, fragment))
            {
                Broken.TryAdd(url, new(url, 200, "the page has no such fragment", [with(StringComparer.Ordinal)]));
                Broken[url].Referrers.Add(item.FinalUrl);
            }
        }

        foreach (var url in item.Targets)
        {
            Broken.GetValueOrDefault(KeyOf(url))?.Referrers.Add(item.FinalUrl);
        }
    }

    public static string Format(ResultFormat format, CsvMode csv, Target target) =>
        format switch
        {
            ResultFormat.Jsonl => JsonSerializer.Serialize(target, JsonSerializerOptions.Web) + "\n",
            ResultFormat.Csv => string.Concat(
                target.Referrers.DefaultIfEmpty("").Select(from => CsvText.Row([target.Url, $"{target.Status}", target.Reason, from], csv))
            ),
            _ =>
                $"{target.Url}  {Printable.Of(target.Reason)}\n{string.Concat(target.Referrers.Select(static from => $"    on {from}\n"))}",
        };

    public bool IsBroken(PageItem item) =>
        (item.Outcome == PageOutcome.Failed && !request.AcceptedStatuses.Contains((ushort)item.Status))
        || item.Error == PageReport.Explain(FetchProblem.RedirectsTooMany);

    private static bool IsRedirect(PageItem item) => item.Error == PageReport.Explain(FetchProblem.RedirectKnown);

    /// <summary>
    /// Whether a fragment resolves on a page. Also accepted are "top" and text directives, which browsers handle, routes for scripts ("#/"
    /// and "#!"), and ids with GitHub's prefix "user-content-".
    /// </summary>
    private static bool Has(HashSet<string> anchors, string fragment) =>
        fragment.Split(":~:")[0] is var name
        && (
            name is [] or ['/' or '!', ..]
            || name.Equals("top", StringComparison.OrdinalIgnoreCase)
            || anchors.Overlaps([name, Uri.UnescapeDataString(name), "user-content-" + Uri.UnescapeDataString(name)])
        );

    private string KeyOf(string url) => _redirects.KeyOf(url);

    private Dictionary<string, Target> Resolve()
    {
        var broken = new Dictionary<string, Target>(StringComparer.Ordinal);
        foreach (var (key, item) in _suspects)
        {
            var (last, seen) = (item, new HashSet<string>(StringComparer.Ordinal));
            while (last is not null && IsRedirect(last) && seen.Add(last.Url))
            {
                last = _suspects.GetValueOrDefault(KeyOf(last.FinalUrl));
            }

            if (last is not null)
            {
                var reason = IsRedirect(last) ? PageReport.Explain(FetchProblem.RedirectLoop) : last.Error;
                var target = broken[key] = new(
                    item.Url,
                    last.Status,
                    last.FinalUrl == item.Url ? reason : $"{reason}, at {last.FinalUrl}",
                    [with(StringComparer.Ordinal)]
                );
                // Record the referrer of a broken sitemap here. The second pass would miss it, because the result of a sitemap index does
                // not list its sitemaps as links.
                target.Referrers.UnionWith(item is { Depth: 0, Referrer.Length: > 0 } ? [item.Referrer] : []);
            }
        }

        return broken;
    }

    internal sealed record Target(string Url, int Status, string Reason, SortedSet<string> Referrers);
}
