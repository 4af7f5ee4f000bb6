using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Crawler;
using Wetware.Crawler.Fetch;
using Wetware.Protocol.Crawls;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Crawling;

/// <summary>
/// This node's part in the crawls of the cluster. It watches the replicated specifications, runs workers for each running crawl, and stops
/// them when the crawl ends. All state is replicated, so nothing is lost if the node fails.
/// </summary>
/// <param name="book">Reads the replicated state of crawls.</param>
/// <param name="changed">Completes when the replica next changes.</param>
/// <param name="queue">The queues, for the workers.</param>
/// <param name="roms">The programs of crawls.</param>
/// <param name="logger">The logger for the start and end of crawls.</param>
internal sealed class CrawlRunner(CrawlBook book, Func<Task> changed, IQueueCommands queue, RomLoader roms, ILogger logger)
    : IAsyncDisposable
{
    /// <summary>The shortest interval between two checks.</summary>
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// How long the leases of a failed node block its URLs. Workers extend a lease each time a third of this has passed, so it can be
    /// short.
    /// </summary>
    private static readonly TimeSpan s_visibility = TimeSpan.FromSeconds(5);
    private readonly CancellationTokenSource _stop = new();
    private readonly Dictionary<ulong, Work> _works = [];
    private readonly Queue<(ulong Id, CrawlRequest Request)> _ended = new();
    private readonly CrawlBook _book = book;
    private readonly Func<Task> _changed = changed;
    private readonly IQueueCommands _queue = queue;
    private readonly RomLoader _roms = roms;
    private readonly ILogger _logger = logger;
    private ulong _next = 1;
    private Task _loop = Task.CompletedTask;

    public void Start()
    {
        Invariant.Check(_loop.IsCompleted && _works.Count == 0);
        _loop = Task.Run(RunAsync);
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _loop.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach (var work in _works.Values)
        {
            await work.DisposeAsync().ConfigureAwait(false);
        }

        _stop.Dispose();
    }

    private async Task RunAsync()
    {
        try
        {
            while (true)
            {
                var next = _changed();
                await LookAsync().ConfigureAwait(false);
                await next.WaitAsync(_stop.Token).ConfigureAwait(false);
                await Task.Delay(s_interval, _stop.Token).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException)
        {
            // The workers were asked to stop.
        }
        catch (WetwareException)
        {
            // The node is stopping.
        }
    }

    private async Task LookAsync()
    {
        foreach (var (id, request) in await _book.SpecsAsync(_next, isLinear: false).ConfigureAwait(false))
        {
            Invariant.Check(id >= _next && !_works.ContainsKey(id));
            _next = id + 1;
            if (CrawlRequests.Reject(request) is not null)
            {
                continue;
            }

            if ((await _book.StatusAsync(id, request, isLinear: false).ConfigureAwait(false)).State != CrawlState.Running)
            {
                _ended.Enqueue((id, request));
            }
            else
            {
                _works[id] = new Work(this, id, request);
                Log.CrawlStarted(_logger, id, (int)request.WorkersPerNode);
            }
        }

        foreach (var (id, work) in _works.ToArray())
        {
            // A replica may be behind, but it never sees a wrong state. If it sees that a crawl has ended, it has.
            if ((await _book.StatusAsync(id, work.Request, isLinear: false).ConfigureAwait(false)).State != CrawlState.Running)
            {
                Invariant.Check(id < _next && _works.Remove(id));
                await work.DisposeAsync().ConfigureAwait(false);
                Log.CrawlEnded(_logger, id);
                _ended.Enqueue((id, work.Request));
            }
        }

        await ReleaseAsync().ConfigureAwait(false);
    }

    /// <summary>
    /// Removes the programs of ended crawls, and the URLs that they did not fetch. The first node that does it does it for all.
    /// </summary>
    private async Task ReleaseAsync()
    {
        while (_ended.TryPeek(out var ended))
        {
            try
            {
                await _book.ReleaseRomAsync(ended.Request.RomKeys, _stop.Token).ConfigureAwait(false);
                await _book.DropUrlsAsync(ended.Id, _stop.Token).ConfigureAwait(false);
                Invariant.Check(_ended.Dequeue().Id == ended.Id);
            }
            catch (WetwareException failure)
            {
                Log.QueueUnavailable(_logger, failure.Message);
                return;
            }
        }
    }

    /// <summary>This node's workers for one crawl.</summary>
    private sealed class Work : IAsyncDisposable
    {
        private readonly CrawlRunner _runner;
        private readonly CancellationTokenSource _stop;
        private readonly Task _running;

        public Work(CrawlRunner runner, ulong id, CrawlRequest request)
        {
            _runner = runner;
            Request = request;
            _stop = CancellationTokenSource.CreateLinkedTokenSource(runner._stop.Token);
            _running = RunAsync(id);
        }

        public CrawlRequest Request { get; }

        public async ValueTask DisposeAsync()
        {
            await _stop.CancelAsync().ConfigureAwait(false);
            await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _stop.Dispose();
        }

        private async Task RunAsync(ulong id)
        {
            var options = new FetcherOptions
            {
                IgnoreRobots = Request.IgnoreRobots,
                DelayMilliseconds = (uint)Request.Delay.TotalMilliseconds,
                ConcurrencyPerHostMax = (int)Request.WorkersPerNode,
                Settings = Request.Fetch,
            };
            try
            {
                var plan = await PrepareAsync(id).ConfigureAwait(false);
                var processor = await _runner._roms.LoadAsync(Request).ConfigureAwait(false);
                using var owned = processor as IDisposable;
                using var fetcher = new HttpFetcher(options);
                var worker = new CrawlWorker(
                    plan,
                    _runner._queue,
                    new Visitor(fetcher, options),
                    CrawlWorkerOptions.Default with
                    {
                        Parallelism = (int)Request.WorkersPerNode,
                        Visibility = s_visibility,
                    },
                    new CrawlTelemetry(_runner._logger),
                    processor: processor
                );
                await worker.RunAsync(_stop.Token).ConfigureAwait(false);
            }
            catch (OperationCanceledException)
            {
                // The crawl or the node has ended.
            }
            catch (Exception failure)
            {
                Log.CrawlFailed(_runner._logger, id, failure);
            }
        }

        private async Task<CrawlPlan> PrepareAsync(ulong id)
        {
            while (true)
            {
                try
                {
                    return await _runner._book.PrepareAsync(id, Request, _stop.Token).ConfigureAwait(false);
                }
                catch (WetwareException failure)
                {
                    Log.QueueUnavailable(_runner._logger, failure.Message);
                    await Task.Delay(s_interval, _stop.Token).ConfigureAwait(false);
                }
            }
        }
    }
}
