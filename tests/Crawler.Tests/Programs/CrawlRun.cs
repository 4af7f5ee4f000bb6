using Wetware.Protocol.Crawls;
using Wetware.Protocol.Queues;

namespace Wetware.Crawler.Tests.Programs;

/// <summary>A crawl of a site over a real queue. Its workers do one step at a time.</summary>
internal class CrawlRun : IDisposable
{
    private readonly Site _site;
    private readonly LocalQueue _queue;
    private readonly CrawlPlan _plan;
    private readonly LeasedMessage?[] _leases = new LeasedMessage?[CrawlPrograms.Workers];
    private readonly QueueCommand[]?[] _sent = new QueueCommand[]?[CrawlPrograms.Workers];
    private readonly CrawlStep _step;
    private readonly int[] _visits;
    private ulong _now = 1_000;

    public CrawlRun(Site site)
    {
        _site = site;
        _visits = new int[site.Links.Length];
        _queue = new LocalQueue(() => _now);
        _plan = _queue.Plan(new CrawlRequest([]), Site.Url(0));
        _step = new CrawlStep(_plan);
        Seed();
    }

    /// <summary>A list of start URLs can name one again.</summary>
    public void Seed() => _queue.Seed(_plan, Site.Url(0));

    public void Wait(int milliseconds) => _now += (ulong)milliseconds;

    public bool Lease(int worker)
    {
        var leased = _queue.Execute(QueueCommand.Lease(_plan.Partitions[0].Urls, 1, CrawlPrograms.Visibility)).Messages;
        _leases[worker] = leased.Count == 0 ? null : leased[0];
        return leased.Count > 0;
    }

    /// <summary>Fetches the leased page and sends the resulting commands. The worker dies after the given number of them.</summary>
    public void Fetch(int worker, int commands)
    {
        if (_leases[worker] is not { } lease)
        {
            return;
        }

        Assert.True(CrawlCodec.TryDecodeTask(lease.Payload, out var task));
        var page = Site.Page(task.Url.Text);
        var visit = _site.Visit(page, _visits[page]++);
        var decision = _step.Decide(_plan.UrlOf(lease, task), visit, PageReader.Read(visit, _plan.Request.Fetch), RobotsRules.AllowAll);
        _sent[worker] = Commands(decision);
        _leases[worker] = null;
        Send(_sent[worker]!.Take(commands));
    }

    /// <summary>The worker received no answer, and sends the commands again.</summary>
    public void Repeat(int worker) => Send(_sent[worker] ?? []);

    /// <summary>Checks that every found page is waiting, or is done with one result.</summary>
    public void Verify()
    {
        var urls = _queue.Stats(_plan.Partitions[0].Urls);
        var results = _queue.Results(_plan.Results).ConvertAll(item => item.Url);
        Assert.Equal((ulong)results.Count, _queue.Status(_plan).Results);
        Assert.Equal(results.Distinct(), results);
        Assert.Equal((urls.Accepted, 0UL), (urls.Open + (ulong)results.Count, urls.Dead));
    }

    /// <summary>One living worker finishes the crawl. Every linked page has one result, and no other page has any.</summary>
    public void Finish()
    {
        while (_queue.Stats(_plan.Partitions[0].Urls).Open > 0)
        {
            Wait(CrawlPrograms.Visibility);
            while (Lease(0))
            {
                Fetch(0, int.MaxValue);
            }
        }

        var results = _queue.Results(_plan.Results).ToDictionary(item => Site.Page(item.Url));
        var linked = results.Values.Where(item => item.Outcome == PageOutcome.Page).SelectMany(item => _site.Links[Site.Page(item.Url)]);
        Assert.Equal(linked.Append(0).Distinct().Order(), results.Keys.Order());
    }

    public void Dispose()
    {
        _queue.Dispose();
        GC.SuppressFinalize(this);
    }

    /// <summary>The commands after a visit: one atomic command.</summary>
    protected virtual QueueCommand[] Commands(CrawlDecision decision) => [decision.Command];

    private void Send(IEnumerable<QueueCommand> commands)
    {
        foreach (var command in commands)
        {
            Assert.True(_queue.Execute(command).Status is QueueStatus.Ok or QueueStatus.LeaseLost);
        }
    }
}
