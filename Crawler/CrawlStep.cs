using System.Text;
using Wetware.Core;
using Wetware.Protocol.Crawls;
using Wetware.Protocol.Queues;

namespace Wetware.Crawler;

/// <summary>
/// Turns a visit into one transaction on the queue. It either acks the URL, enqueues the page's links and stores the result, or returns the
/// URL for a retry. The transaction is atomic: whenever a node dies, a URL is either still in the queue, or done with its links and its
/// result.
/// </summary>
public static class CrawlStep
{
    static CrawlStep()
    {
        // The largest page fits one command: its links with the ack and the result, in number and in bytes; and each URL fits a key.
        Invariant.Check(Limits.LinksPerPageMax + 2 <= QueueLimits.OperationsMax);
        Invariant.Check(Limits.LinkBytesPerPageMax + (2 * Limits.ItemBytesMax) < QueueLimits.CommandBytesMax);
        Invariant.Check(Limits.UrlCharactersMax <= QueueLimits.KeyBytesMax);
    }

    /// <summary>The command that starts a crawl: it enqueues the seeds that are in scope, at depth zero.</summary>
    public static QueueCommand Seed(CrawlPlan plan, IEnumerable<CanonicalUrl> seeds)
    {
        ArgumentNullException.ThrowIfNull(plan);
        ArgumentNullException.ThrowIfNull(seeds);
        var operations = new List<QueueOperation>();
        foreach (var seed in seeds.Distinct())
        {
            if (plan.Scope.Contains(seed, depth: 0))
            {
                operations.Add(Enqueue(plan, new UrlTask(seed, Depth: 0, Referrer: "")));
            }
        }

        return QueueCommand.Transact(operations);
    }

    /// <summary>The change to the queue after a visit.</summary>
    /// <param name="plan">The crawl.</param>
    /// <param name="lease">The leased message.</param>
    /// <param name="task">The decoded message.</param>
    /// <param name="visit">The outcome of the visit.</param>
    public static CrawlDecision Decide(CrawlPlan plan, in LeasedMessage lease, UrlTask task, Visit visit)
    {
        ArgumentNullException.ThrowIfNull(plan);
        ArgumentNullException.ThrowIfNull(task);
        ArgumentNullException.ThrowIfNull(visit);
        if (plan.Retry.ShouldRetry(visit, lease.Attempts, task.Url, out var delay))
        {
            return new CrawlDecision(QueueCommand.Transact(QueueOperation.Nack(plan.Urls, lease.Token, delay)), Item: null, Links: 0);
        }

        var page = PageReader.Read(visit, plan.Fetch);
        var wanted = page.Links.Where(link => !link.Equals(task.Url) && plan.Scope.Contains(link, task.Depth + 1)).ToList();
        var links = Choose(task, wanted);
        var item = PageReport.Describe(task, visit, page, lease.Attempts, links.Count, wanted.Count - links.Count);
        var operations = new List<QueueOperation>(links.Count + 2) { QueueOperation.Ack(plan.Urls, lease.Token) };
        operations.AddRange(links.Select(link => Enqueue(plan, new UrlTask(link, task.Depth + 1, task.Url.Text))));
        operations.Add(Append(plan, item));
        Invariant.Check(operations.Count == links.Count + 2);
        return new CrawlDecision(QueueCommand.Transact(operations), item, links.Count);
    }

    /// <summary>The change to the queue for a message that is not a URL task: it is acked, and its result says why.</summary>
    public static CrawlDecision Discard(CrawlPlan plan, in LeasedMessage lease)
    {
        ArgumentNullException.ThrowIfNull(plan);
        var name = string.Create(System.Globalization.CultureInfo.InvariantCulture, $"message {lease.Token.Offset}");
        var item = new PageItem
        {
            Url = name,
            FinalUrl = name,
            Outcome = PageOutcome.Refused,
            Attempts = lease.Attempts,
            Error = PageReport.Explain(FetchProblem.TaskBroken),
        };
        return new CrawlDecision(QueueCommand.Transact(QueueOperation.Ack(plan.Urls, lease.Token), Append(plan, item)), item, Links: 0);
    }

    /// <summary>As many links as fit one command.</summary>
    private static List<CanonicalUrl> Choose(UrlTask task, List<CanonicalUrl> found)
    {
        var links = new List<CanonicalUrl>(found.Count);
        var room = Limits.LinkBytesPerPageMax;
        foreach (var link in found)
        {
            // Canonical URLs are ASCII, so a character is a byte.
            var bytes = (link.Text.Length * 2) + task.Url.Text.Length + Limits.LinkOverheadBytes;
            if (bytes <= room && links.Count < Limits.LinksPerPageMax)
            {
                links.Add(link);
                room -= bytes;
            }
        }

        Invariant.Check(room >= 0 && links.Count <= Limits.LinksPerPageMax);
        return links;
    }

    private static QueueOperation Enqueue(CrawlPlan plan, UrlTask task) =>
        QueueOperation.Enqueue(plan.Urls, Encoding.UTF8.GetBytes(task.Url.Key(plan.Fetch.Normalize)), CrawlCodec.Encode(task));

    private static QueueOperation Append(CrawlPlan plan, PageItem item) =>
        QueueOperation.Enqueue(plan.Results, Encoding.UTF8.GetBytes(item.Url), PageItemCodec.Encode(item));
}
