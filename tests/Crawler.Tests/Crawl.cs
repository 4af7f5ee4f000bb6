using Wetware.Crawler.Fetch;
using Wetware.Protocol.Crawls;

namespace Wetware.Crawler.Tests;

/// <summary>A whole crawl in one process: a <c>QueueMachine</c>, some workers, and a site.</summary>
internal sealed class Crawl : IAsyncDisposable
{
    private readonly List<(CancellationTokenSource Stop, Task Run)> _workers = [];
    private readonly HttpFetcher _fetcher;
    private readonly FetcherOptions _options;

    public Crawl(
        CanonicalUrl seed,
        FetcherOptions? options = null,
        uint depthMax = uint.MaxValue,
        ulong pagesMax = 0,
        RetryPolicy? retry = null,
        CrawlRequest? rules = null,
        Func<ulong>? now = null
    )
    {
        Queue = new(now);
        options ??= FetcherOptions.Default;
        _options = options with { Settings = options.Settings.AllowingLoopbackOf([seed.Text]) };
        _fetcher = LoopbackNetwork.Fetcher(_options);
        Observer = new Recorder();
        Plan = Queue.Plan((rules ?? new([])) with { DepthMax = depthMax, PagesMax = pagesMax, Fetch = _options.Settings }, seed, retry);
        Queue.Seed(Plan, seed);
    }

    public LocalQueue Queue { get; }

    public CrawlPlan Plan { get; }

    public Recorder Observer { get; }

    public void AddWorker(int parallelism = 4, TimeSpan? visibility = null, IItemProcessor? processor = null)
    {
        var stop = new CancellationTokenSource();
        var options = new CrawlWorkerOptions(parallelism, (uint)(visibility?.TotalMilliseconds ?? 15_000));
        var worker = new CrawlWorker(Plan, Queue, new Visitor(Plan, Queue, _fetcher, _options, processor), options, Observer);
        _workers.Add((stop, worker.RunAsync(stop.Token, stop.Token)));
    }

    /// <summary>Stops the first worker immediately. Its leases remain until they expire.</summary>
    public async Task StopWorkerAsync()
    {
        var (stop, run) = _workers[0];
        _workers.RemoveAt(0);
        await stop.CancelAsync();
        await run;
        stop.Dispose();
    }

    /// <summary>Runs the crawl to its end, and returns the results by path.</summary>
    public async Task<Dictionary<string, PageItem>> FinishAsync() =>
        // ToDictionary throws where a URL has two results.
        (await ListAsync()).ToDictionary(item => new Uri(item.Url).PathAndQuery, StringComparer.Ordinal);

    /// <summary>Runs the crawl to its end, and returns the results.</summary>
    public async Task<List<PageItem>> ListAsync()
    {
        var patience = TestContext.Current.CancellationToken;
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(5));
        var until = DateTimeOffset.UtcNow.AddSeconds(60);
        while (Queue.Stats(Plan.Partitions[0].Urls).Open > 0)
        {
            Assert.True(DateTimeOffset.UtcNow < until, $"the crawl hangs: {Queue.Stats(Plan.Partitions[0].Urls)}");
            // The exception of a failed worker ends the test.
            if (_workers.Find(w => w.Run.IsCompleted) is { Run: { } dead })
            {
                await dead;
            }

            Queue.Status(Plan);
            await timer.WaitForNextTickAsync(patience);
        }

        while (_workers.Count > 0)
        {
            await StopWorkerAsync();
        }

        return Queue.Results(Plan.Results);
    }

    public async ValueTask DisposeAsync()
    {
        while (_workers.Count > 0)
        {
            await StopWorkerAsync();
        }

        _fetcher.Dispose();
        Queue.Dispose();
    }

    internal sealed class Recorder : ICrawlObserver
    {
        private int _completed;
        private int _retried;
        private int _lost;

        public int CompletedCount => _completed;

        public int RetriedCount => _retried;

        public int LostCount => _lost;

        public void Completed(PageItem item) => Interlocked.Increment(ref _completed);

        public void Retried() => Interlocked.Increment(ref _retried);

        public void LeaseLost() => Interlocked.Increment(ref _lost);

        public Action<string?>? OnStall { get; set; }

        public void Stalled(string? reason) => OnStall?.Invoke(reason);

        public void QueueFull() => Assert.Fail("the queue is full");

        public void QueueUnavailable(string reason)
        {
            // Ignored: a test that makes the queue unavailable counts the failures itself.
        }
    }
}
