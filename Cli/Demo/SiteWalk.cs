using Wetware.Core;
using Wetware.Crawler;
using Wetware.Crawler.Fetch;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Demo;

/// <summary>
/// Determines the expected result of a crawl in a simple way: one process visits one page after another, with a set and a queue. The
/// cluster's result is compared with it.
/// </summary>
internal static class SiteWalk
{
    /// <summary>
    /// The fetch settings. They allow loopback and private addresses, because the demo's site is on this host or belongs to the user.
    /// </summary>
    public static FetchSettings Settings { get; } = new() { AllowedNetworks = ["loopback", "private"] };

    public static async Task<IReadOnlySet<string>> WalkAsync(Uri root, ulong pages, CancellationToken cancellationToken)
    {
        var seed = CanonicalUrl.TryParse(root.AbsoluteUri, out var url)
            ? url
            : throw new WetwareOptionsException($"{root} is not an http or https URL");
        using var fetcher = new HttpFetcher(new FetcherOptions { Settings = Settings });
        var known = new HashSet<string>(StringComparer.Ordinal) { seed.Text };
        var waiting = new Queue<CanonicalUrl>([seed]);
        var file = CanonicalUrl.TryResolve(seed, "/robots.txt", out var place)
            ? await VisitAsync(fetcher, place, RobotsRules.AllowAll, cancellationToken)
            : null;
        var rules = file is { IsPage: true } ? RobotsParser.Parse(file.Body.Span, Settings.ProductToken) : RobotsRules.AllowAll;
        while (waiting.TryDequeue(out var next))
        {
            var visit = await VisitAsync(fetcher, next, rules, cancellationToken);
            if (known.Count == 1 && visit is not { IsPage: true })
            {
                throw new CommandException($"{root} gives no page to crawl; check that the site runs and allows robots");
            }

            foreach (var found in visit is null ? [] : PageReader.Read(visit, Settings).Links)
            {
                if (found.Authority == seed.Authority && (ulong)known.Count < pages && known.Add(found.Text))
                {
                    waiting.Enqueue(found);
                }
            }
        }

        return known;
    }

    /// <summary>
    /// Follows redirects within the site, and retries after temporary failures. Returns null if that leads to no response.
    /// </summary>
    private static async Task<Visit?> VisitAsync(
        HttpFetcher fetcher,
        CanonicalUrl url,
        RobotsRules rules,
        CancellationToken cancellationToken
    )
    {
        var (redirects, attempts) = (0, 0);
        while (redirects <= FetcherOptions.Default.RedirectsMax && rules.Allows(url.PathAndQuery))
        {
            await Task.Delay((int)rules.CrawlDelayMilliseconds, cancellationToken);
            var response = await fetcher.FetchAsync(new(url), cancellationToken);
            var visit = Visit.Of(url, response, redirects);
            if (response.IsRedirect && CanonicalUrl.TryResolve(url, response.Location, out var next) && next.Authority == url.Authority)
            {
                (url, redirects) = (next, redirects + 1);
            }
            else if (!RetryPolicy.MayPass(visit) || ++attempts == RetryPolicy.Default.AttemptsMax)
            {
                return visit;
            }
        }

        return null;
    }
}
