using System.Text;
using Wetware.Core;
using Wetware.Protocol.Crawls;
using Wetware.Protocol.Queues;

namespace Wetware.Crawler;

/// <summary>
/// Turns the outcome of a URL's lease (a worker's exclusive hold on it) into one transaction. The transaction ends the lease, sets the
/// host's rate limit, and stores the links and the result. So whenever a node dies, a URL is either still in the frontier (the queue of
/// URLs to fetch), or done with its links and its result. Safe for concurrent use.
/// </summary>
internal sealed class CrawlStep(CrawlPlan plan)
{
    private readonly KnownUrls _known = new();
    private readonly SimilarPages? _similar = plan.Request.SkipSimilar ? new() : null;

    /// <summary>Decides how a lease ends after the URL has got a response, or its request has failed.</summary>
    /// <param name="leased">The URL.</param>
    /// <param name="visit">The response.</param>
    /// <param name="page">The links and directives found in the response.</param>
    /// <param name="rules">The robots.txt of its host.</param>
    public CrawlDecision Decide(LeasedUrl leased, Visit visit, PageLinks page, RobotsRules rules)
    {
        var pace = PaceAfter(leased, visit, rules);
        if (
            !plan.Accepts(visit)
            && !plan.IsTooLong(AskedRest(visit))
            && plan.Retry.ShouldRetry(visit, leased.Lease.Attempts, leased.Task.Url, out var delay)
        )
        {
            return Retry(
                leased,
                pace,
                delay,
                [.. Rest(visit), .. WaitNote.Put(plan, leased, visit, Math.Max(delay, pace.RestMilliseconds))]
            );
        }

        var twin = visit.IsPage && !leased.Task.IsSitemap ? _similar?.FindOrAdd(visit.FinalUrl, visit.Body.Span) : null;
        var refusal =
            twin is not null ? $"trap: nearly the same as {twin}"
            : leased.Task.IsSitemap || plan.Scope.Wants(page.Language) ? null
            : "language not wanted";
        // The links of a start page are followed even if its language is not wanted, because they may lead to pages in the wanted one.
        var found = (visit.Extract.Links ?? []).Concat(page.Links.Select(static url => new ScoredLink(url, null)));
        var follows = !page.NoFollow && (refusal is null || leased.Task.Depth == 0);
        var (links, skipped) = Sort(
            leased.Task,
            visit.FinalUrl,
            follows ? found : [],
            RequisitesOf(leased.Task, visit, page),
            page.Skipped
        );
        var batches = Batch(leased, links, pace);
        var item = PageReport.Describe(
            leased.Task,
            visit,
            page with
            {
                Skipped = skipped,
            },
            leased.Lease.Attempts,
            links.Count + page.Sitemaps
        );
        item = plan.Request.CheckLinks ? WithTargets(item, links) : item;
        item = refusal is null ? item : item with { Outcome = PageOutcome.Refused, Error = refusal, Extracted = "", Items = [] };
        Count(pace, item, isTrap: twin is not null);
        var (archive, early) = page.NoArchive || refusal is not null ? ([], []) : VisitArchive.Of(leased, visit);
        QueueOperation[] end =
        [
            Pace(pace),
            Ack(leased),
            .. batches[^1],
            .. archive.Select(Archive),
            Append(item),
            .. Rest(visit),
            .. WaitNote.Put(plan, leased, visit, pace.RestMilliseconds),
        ];
        return new CrawlDecision(QueueCommand.Transact(end))
        {
            EarlyParts = early,
            Item = item,
            Before = [.. batches.SkipLast(1).Select(static batch => QueueCommand.Transact(batch))],
        };
    }

    /// <summary>
    /// Decides how a lease ends for a URL that was not requested, and stores its result. Because no request was made, the host's next
    /// request need not wait for the crawl delay.
    /// </summary>
    /// <param name="leased">The URL.</param>
    /// <param name="visit">The reason why the URL was not requested.</param>
    /// <param name="rules">The robots.txt of its host.</param>
    /// <param name="trap">Why the URL looks like a crawler trap; null if it is skipped for another reason.</param>
    public CrawlDecision Skip(LeasedUrl leased, Visit visit, RobotsRules rules, string? trap = null)
    {
        Invariant.Check(!visit.IsPage);
        var item = PageReport.Describe(leased.Task, visit, PageLinks.None, leased.Lease.Attempts, 0);
        item = trap is null ? item : item with { Outcome = PageOutcome.Refused, Error = trap };
        var pace = PaceAfter(leased, visit, rules);
        Count(pace, item, trap is not null);
        var none = new LaneRateLimit(leased.Lane, pace.LeasesMax, DelayMilliseconds: 0);
        return new CrawlDecision(QueueCommand.Transact(Pace(none), Ack(leased), Pace(pace), Append(item))) { Item = item };
    }

    /// <summary>Ends a lease without a result, because another queued task stores the result for the same URL.</summary>
    public CrawlDecision Drop(LeasedUrl leased, RobotsRules rules)
    {
        var pace = PaceAfter(leased, new Visit { FinalUrl = leased.Task.Url }, rules);
        return new(
            QueueCommand.Transact(Pace(new LaneRateLimit(leased.Lane, pace.LeasesMax, DelayMilliseconds: 0)), Ack(leased), Pace(pace))
        );
    }

    /// <summary>Ends a lease at a redirect. The task is queued again, and waits for a lease on the host of the redirect's target.</summary>
    public CrawlDecision Redirect(LeasedUrl leased, Visit visit, RobotsRules rules, UrlTask next)
    {
        Invariant.Check(next.Url.Equals(leased.Task.Url) && next.Hops.Count > leased.Task.Hops.Count);
        var (archive, early) = VisitArchive.Of(leased, visit);
        QueueOperation[] end = [Pace(PaceAfter(leased, visit, rules)), .. plan.Continue(leased, next), .. archive.Select(Archive)];
        return new(QueueCommand.Transact(end)) { EarlyParts = early };
    }

    /// <summary>
    /// If a decision would end a task without a result for the page that it has claimed, queues the task at that page instead.
    /// </summary>
    /// <remarks>
    /// Say A redirects to B, and A's visit claims B and dies. Tasks that reach B by links leave it to A. If A's next visit is redirected to
    /// C or fails, A must still report B, because no other task will.
    /// </remarks>
    public CrawlDecision KeepClaim(LeasedUrl leased, CrawlDecision decision)
    {
        var operations = decision.Command.Operations;
        if (
            leased.Claimed is not { } claimed
            || decision.Item?.FinalUrl == claimed.Target.Text
            || !operations.Any(static one => one.Kind == OperationKind.Ack)
        )
        {
            return decision;
        }

        // The host's rate limit and the archived redirects stay. The result, its counts and its links go.
        var kept =
            from one in operations
            where one.Kind != OperationKind.Enqueue || one.Queue == plan.Archive
            select one.NewPace is { } pace ? Pace(pace with { Counts = null }) : one;
        return new(QueueCommand.Transact([.. kept, plan.Resume(claimed)])) { EarlyParts = decision.EarlyParts };
    }

    /// <summary>
    /// Returns the URL to the frontier without using up one of its attempts, for example because the lease was used to fetch robots.txt.
    /// </summary>
    public CrawlDecision Yield(LeasedUrl leased, LaneRateLimit pace, params QueueOperation[] more) =>
        new(QueueCommand.Transact([Pace(pace), QueueOperation.Nack(plan.UrlsOf(leased), leased.Lease.Token, givesBack: true), .. more]));

    /// <summary>
    /// Returns the URL to the frontier because its host is down. The host is paused, and the URL does not use up an attempt.
    /// </summary>
    public CrawlDecision Postpone(LeasedUrl leased, Visit visit, RobotsRules rules, uint rest, params QueueOperation[] more)
    {
        var pace = PaceAfter(leased, visit, rules);
        pace = pace with { LeasesMax = 1, RestMilliseconds = Math.Max(rest, pace.RestMilliseconds) };
        pace.Counts![(int)HostCounter.Retries]++;
        return Yield(leased, pace, [.. more, .. WaitNote.Put(plan, leased, visit, pace.RestMilliseconds)]) with { IsRetry = true };
    }

    /// <summary>Ends the lease of a failed request, which is retried after a delay.</summary>
    public CrawlDecision Retry(LeasedUrl leased, LaneRateLimit pace, uint delay, params QueueOperation[] more)
    {
        pace.Counts![(int)HostCounter.Retries]++;
        return new(QueueCommand.Transact([Pace(pace), QueueOperation.Nack(plan.UrlsOf(leased), leased.Lease.Token, delay), .. more]))
        {
            IsRetry = true,
        };
    }

    /// <summary>Removes a message that cannot be processed, and stores a result that says why.</summary>
    public CrawlDecision Discard(QueueId urls, in LeasedMessage lease, UrlTask? task, string error)
    {
        var name = task?.Url.Text ?? string.Create(System.Globalization.CultureInfo.InvariantCulture, $"message {lease.Token.Offset}");
        var item = new PageItem
        {
            Url = name,
            FinalUrl = name,
            Outcome = PageOutcome.Failed,
            Depth = task?.Depth ?? 0,
            Referrer = task?.Referrer ?? "",
            Attempts = lease.Attempts,
            Error = error,
        };
        var pace = new LaneRateLimit(task is null ? 0 : plan.LaneOf(task.Next), 0, 0, Counts: new ulong[QueueLimits.LaneCounters]);
        Count(pace, item, isTrap: false);
        return new(QueueCommand.Transact(QueueOperation.Pace(urls, pace), QueueOperation.Ack(urls, lease.Token), Append(item)))
        {
            Item = item,
        };
    }

    /// <summary>
    /// The rate limit of a host after a response. A host that reports overload is paused, and then restarts with one request at a time.
    /// </summary>
    public LaneRateLimit PaceAfter(LeasedUrl leased, Visit visit, RobotsRules rules)
    {
        var rest =
            plan.Accepts(visit) || plan.IsTooLong(AskedRest(visit)) ? 0
            : AskedRest(visit) is > 0 and var asked ? asked
            : visit.Status == 429 ? plan.Retry.PauseAfter(leased.Lease.Attempts, leased.Task.Url)
            : 0;
        // With ByDomain, all hosts of a domain share one rate-limited subqueue (a lane), but can have different delays. Those delays are
        // obeyed only if requests do not overlap, so allow one at a time.
        var leases = rest > 0 || visit.Problem == FetchProblem.Timeout || plan.Request.ByDomain ? 1 : plan.Request.HostRequestsMax;
        var delay = plan.DelayAfter(rules, visit.ElapsedMilliseconds);
        Invariant.Check(leases > 0 && delay <= QueueLimits.DelayMillisecondsMax);
        return new LaneRateLimit(leased.Lane, leases, delay, rest, new ulong[QueueLimits.LaneCounters]);
    }

    /// <summary>
    /// Caches the links of a committed transaction that are likely to recur, so that this node does not send them again. Those are the
    /// links that the frontier already had, and those to another partition (shard) of the frontier.
    /// </summary>
    public void Learn(QueueCommand command, QueueReply reply)
    {
        Invariant.Check(reply.Outcomes.Count == command.Operations.Count);
        var home = command.Group;
        for (var i = 0; i < reply.Outcomes.Count; i++)
        {
            var one = command.Operations[i];
            if ((reply.Outcomes[i].Outcome == OperationOutcome.Duplicate || one.Queue.Group != home) && one.Key is { } key)
            {
                _known.Add(Encoding.UTF8.GetString(key.Span));
            }
        }
    }

    /// <summary>The operations that store a response's Retry-After, so that later crawls obey it too.</summary>
    public QueueOperation[] Rest(Visit visit) => plan.Accepts(visit) ? [] : ShareRest(visit);

    /// <inheritdoc cref="Rest"/>
    public static QueueOperation[] ShareRest(Visit visit) =>
        AskedRest(visit) is > 0 and var rest ? [QueueOperation.Put(Frontier.RestKeyOf(visit.FinalUrl), default, rest)] : [];

    /// <summary>
    /// The Retry-After of a 429 or 503 response in milliseconds, which applies to the whole host; 0 for any other status.
    /// </summary>
    public static uint AskedRest(Visit visit) =>
        visit.Status is 429 or 503 ? (uint)Math.Min(visit.RetryAfterMilliseconds, CrawlLimits.WaitMillisecondsMax) : 0;

    private static void Count(LaneRateLimit pace, PageItem item, bool isTrap)
    {
        var counter = item.Outcome switch
        {
            PageOutcome.Refused => HostCounter.Refused,
            PageOutcome.Failed => HostCounter.Failed,
            _ => HostCounter.Pages,
        };
        Invariant.Check(pace.Counts is not null);
        pace.Counts[(int)counter]++;
        pace.Counts[(int)HostCounter.Traps] += isTrap ? 1u : 0;
        pace.Counts[(int)HostCounter.Bytes] += item.Length;
    }

    private static PageItem WithTargets(PageItem item, List<ScoredLink> links)
    {
        // Count at least 32 characters per URL, because the message's reader also charges an overhead for each text in a list.
        var room = CrawlLimits.TargetCharactersMax;
        string[] targets = [.. links.Select(static link => link.Url.Text).TakeWhile(url => (room -= Math.Max(url.Length, 32)) >= 0)];
        return item with { Targets = targets, LinksCut = item.LinksCut + (uint)(links.Count - targets.Length) };
    }

    /// <summary>
    /// The assets of a page that are fetched regardless of the depth limit and the include patterns; null for none. An HTML page that was
    /// served in place of an asset has none, because its relative references could lead on forever.
    /// </summary>
    private IReadOnlySet<CanonicalUrl>? RequisitesOf(UrlTask task, Visit visit, PageLinks page) =>
        plan.Request is { PageRequisites: true, CheckLinks: false } && !(plan.IsOnlyRequisite(task) && ContentType.IsHtml(visit.MediaType))
            ? page.Assets
            : null;

    /// <summary>
    /// Returns the links to follow, and counts the skipped ones by reason. A link check (a crawl that reports broken links) requests all
    /// links that no rule excludes, even those outside its scope.
    /// </summary>
    private (List<ScoredLink> Links, SkippedLinks Skipped) Sort(
        UrlTask task,
        CanonicalUrl page,
        IEnumerable<ScoredLink> found,
        IReadOnlySet<CanonicalUrl>? requisites,
        SkippedLinks skipped
    )
    {
        var links = new List<ScoredLink>();
        foreach (var link in found)
        {
            if (link.Url.Equals(task.Url) || link.Url.Equals(page))
            {
                continue;
            }

            switch (
                requisites?.Contains(link.Url) == true ? plan.Scope.JudgeRequisite(link.Url, page.Authority)
                : !plan.Request.CheckLinks ? plan.Scope.Judge(link.Url, task.Depth + 1, page.Authority)
                : plan.Scope.Excludes(link.Url) ? LinkVerdict.Filtered
                : LinkVerdict.Follow
            )
            {
                case LinkVerdict.OutOfScope:
                    skipped = skipped with { OutOfScope = skipped.OutOfScope + 1 };
                    break;
                case LinkVerdict.Filtered:
                    skipped = skipped with { Filtered = skipped.Filtered + 1 };
                    break;
                case LinkVerdict.TooDeep:
                    skipped = skipped with { TooDeep = skipped.TooDeep + 1 };
                    break;
                default:
                    links.Add(link);
                    break;
            }
        }

        return (links, skipped);
    }

    /// <summary>The operations for the links that may be new, in batches that fit a command.</summary>
    private List<List<QueueOperation>> Batch(LeasedUrl leased, List<ScoredLink> links, LaneRateLimit pace)
    {
        List<List<QueueOperation>> batches =
        [
            [],
        ];
        var (task, bytes) = (leased.Task, 0);

        // In a breadth-first crawl, links are held back until all pages of smaller depths are done. Links to the last depth are not held
        // back, because the pages there add no links. In a link check those pages do add links, so the exception applies one level deeper.
        var isHeld = plan.HasRounds && task.Depth + (plan.Request.CheckLinks ? 0 : 1) < plan.Request.DepthMax;
        foreach (var (url, score) in links)
        {
            var key = Frontier.KeyOf(plan.Request, url);
            if (_known.Contains(key))
            {
                pace.Counts![(int)HostCounter.Known]++;
                continue;
            }

            if (batches[^1].Count == CrawlLimits.CommandLinksMax || bytes > CrawlLimits.CommandLinkBytesMax)
            {
                batches.Add([]);
                bytes = 0;
            }

            var lane = url.Origin == task.Target.Origin ? leased.Lane : plan.LaneOf(url);
            var add = Frontier.Add(plan.UrlsOf(lane), key, new(url, task.Depth + 1, task.Url.Text), lane, score ?? plan.Scope.ScoreOf(url));
            batches[^1].Add(add with { IsHeld = isHeld });
            bytes += key.Length + add.Payload.Length;
        }

        Invariant.Check(bytes < QueueLimits.CommandBytesMax / 2);
        return batches;
    }

    private QueueOperation Archive(byte[] part) => QueueOperation.Enqueue(plan.Archive, part);

    private QueueOperation Pace(LaneRateLimit pace) => plan.Pace(pace);

    private QueueOperation Ack(LeasedUrl leased) => QueueOperation.Ack(plan.UrlsOf(leased), leased.Lease.Token);

    private QueueOperation Append(PageItem item) => QueueOperation.Enqueue(plan.Results, PageItemCodec.Encode(item));
}
