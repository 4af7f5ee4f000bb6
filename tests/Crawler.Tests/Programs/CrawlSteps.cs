using Wetware.Testing;

namespace Wetware.Crawler.Tests.Programs;

/// <summary>An event in a crawl. The model is only the site, because the checks are the same after every step.</summary>
internal abstract class CrawlEvent : Step<CrawlRun, Site>
{
    public sealed override Site Run(Site site) => site;

    protected sealed override void Verify(CrawlRun actual, Site site)
    {
        Do(actual);
        actual.Verify();
    }

    protected abstract void Do(CrawlRun actual);
}

internal sealed class Seed : CrawlEvent
{
    public override string ToString() => "the start URL is added again";

    protected override void Do(CrawlRun actual) => actual.Seed();
}

internal sealed class Wait(int milliseconds) : CrawlEvent
{
    public override IEnumerable<Step<CrawlRun, Site>> Simpler => Shrinking.Number(milliseconds).Select(less => new Wait(less));

    public override string ToString() => $"{milliseconds} ms pass";

    protected override void Do(CrawlRun actual) => actual.Wait(milliseconds);
}

/// <summary>Drops the worker's previous lease, as after a restart.</summary>
internal sealed class Lease(int worker) : CrawlEvent
{
    public override IEnumerable<Step<CrawlRun, Site>> Simpler => Shrinking.Number(worker).Select(less => new Lease(less));

    public override string ToString() => $"worker {worker} leases a URL";

    protected override void Do(CrawlRun actual) => actual.Lease(worker);
}

internal sealed class Fetch(int worker, int commands) : CrawlEvent
{
    public override IEnumerable<Step<CrawlRun, Site>> Simpler => Shrinking.Number(worker).Select(less => new Fetch(less, commands));

    public override string ToString() =>
        $"worker {worker} fetches its URL" + (commands == int.MaxValue ? "" : $" and dies after {commands} commands");

    protected override void Do(CrawlRun actual) => actual.Fetch(worker, commands);
}

internal sealed class Repeat(int worker) : CrawlEvent
{
    public override IEnumerable<Step<CrawlRun, Site>> Simpler => Shrinking.Number(worker).Select(less => new Repeat(less));

    public override string ToString() => $"worker {worker} heard no answer and sends the same again";

    protected override void Do(CrawlRun actual) => actual.Repeat(worker);
}
