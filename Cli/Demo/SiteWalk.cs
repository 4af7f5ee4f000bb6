using Wetware.Crawler;
using Wetware.Crawler.Fetch;
using Wetware.Protocol.Crawls;
using Wetware.Protocol.Queues;

namespace Wetware.Cli.Demo;

/// <summary>
/// Determines the expected result of a crawl in a simple way: one process visits one page after another, with a set and a queue. The
/// cluster's result is compared with it.
/// </summary>
internal static class SiteWalk
{
    /// <summary>The demo's site is on this machine, or is the user's own.</summary>
    public static FetchSettings Settings { get; } = new() { AllowedNetworks = ["loopback", "private"] };

    public static async Task<IReadOnlySet<string>> WalkAsync(Uri root, ulong pages, CancellationToken cancellationToken)
    {
        var seed = CanonicalUrl.TryParse(root.AbsoluteUri, out var url)
            ? url
            : throw new DemoException($"{root} is not an http or https URL");
        var options = new FetcherOptions { Settings = Settings };
        var plan = new CrawlPlan(new QueueId(1), new QueueId(2), new CrawlScope([seed]), RetryPolicy.Default, options.Settings);
        using var fetcher = new HttpFetcher(options);
        var visitor = new Visitor(fetcher, options);
        var known = new HashSet<string>(StringComparer.Ordinal) { seed.Text };
        var waiting = new Queue<UrlTask>([new UrlTask(seed, 0, "")]);
        while (waiting.TryDequeue(out var task))
        {
            foreach (var found in await FollowAsync(plan, visitor, task, cancellationToken))
            {
                if ((ulong)known.Count < pages && known.Add(found.Url.Text))
                {
                    waiting.Enqueue(found);
                }
            }
        }

        return known;
    }

    /// <summary>Visits a URL until it succeeds, and returns its links.</summary>
    private static async Task<IReadOnlyList<UrlTask>> FollowAsync(
        CrawlPlan plan,
        Visitor visitor,
        UrlTask task,
        CancellationToken cancellationToken
    )
    {
        for (uint attempt = 1; ; attempt++)
        {
            var visit = await visitor.VisitAsync(task, plan.Scope, cancellationToken);
            var decision = CrawlStep.Decide(plan, new LeasedMessage { Attempts = attempt }, task, visit);
            if (decision.Item is null)
            {
                continue;
            }

            var found = new List<UrlTask>();
            foreach (var operation in decision.Command.Operations)
            {
                if (
                    operation.Kind == OperationKind.Enqueue
                    && operation.Queue == plan.Urls
                    && CrawlCodec.TryDecodeTask(operation.Payload, out var next)
                )
                {
                    found.Add(next);
                }
            }

            return found;
        }
    }
}
