using System.Globalization;
using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Crawler.Fetch;
using Wetware.Host.Platform.Loops;
using Wetware.Host.Platform.Net;
using Wetware.Protocol.Crawls;

namespace Wetware.Host.Services.Crawling;

/// <summary>
/// This node's part in the crawls of the cluster. It watches their replicated state, and keeps a <see cref="CrawlWork"/> for each open
/// crawl: one that has not yet ended and been cleaned up.
/// </summary>
/// <param name="book">Reads the replicated state of crawls.</param>
/// <param name="changed">Returns a task that completes when this node's replica of that state next changes.</param>
/// <param name="version">Returns a number that changes whenever a key or the set of queues changes. Messages alone start no crawl.</param>
/// <param name="roms">Loads the WebAssembly programs of crawls.</param>
/// <param name="heap">Is told when a crawl's memory has become garbage.</param>
/// <param name="logger">The logger for the start and end of crawls.</param>
internal sealed class CrawlRunner(CrawlBook book, Func<Task> changed, Func<ulong> version, RomLoader roms, Heap heap, ILogger logger)
    : IAsyncDisposable
{
    /// <summary>
    /// New HTTP requests of crawls wait once this many eighths of the process's file descriptors are in use. The rest is for peers, clients
    /// and files.
    /// </summary>
    private const int DescriptorEighthsMax = 5;

    /// <summary>
    /// After this many checks in a row that find no crawl, checks use the longest interval. The runner is then evidently woken only by the
    /// application's own writes, which need no quick reaction.
    /// </summary>
    private const int VainChecksMax = 20;

    /// <summary>The shortest interval between two checks, unless this node has changed the state of a crawl.</summary>
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(50);

    /// <summary>The longest interval while a crawl is open, so that a step that has failed is repeated.</summary>
    private static readonly TimeSpan s_intervalMax = TimeSpan.FromSeconds(1);
    private readonly CancellationTokenSource _stop = new();
    private readonly Dictionary<ulong, CrawlWork> _works = [];
    private Task _loop = Task.CompletedTask;

    public Network Network { get; } = NewNetwork(book, logger);

    public void Start(JobSupervisor jobs)
    {
        Invariant.Check(_loop.IsCompleted && _works.Count == 0);
        _loop = jobs.WatchAsync("crawls", Task.Run(RunAsync), _stop.Token);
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

    private static Network NewNetwork(CrawlBook book, ILogger logger)
    {
        var throttle = new LogThrottle(linesAtOnce: 1, secondsEach: 60, book.Store.Time);
        return Network.Within(new(Descriptors.Max / 8 * DescriptorEighthsMax, Tell));

        void Tell()
        {
            Metrics.DescriptorWaits.Add(1);
            book.NoteDescriptorWait();
            if (throttle.TryTake(out _))
            {
                Log.DescriptorsScarce(logger, Descriptors.Max);
            }
        }
    }

    private async Task RunAsync()
    {
        var vain = 0L;
        var seen = ulong.MaxValue;
        while (!_stop.IsCancellationRequested)
        {
            var next = changed();
            var announced = book.Announced;
            try
            {
                if (version() is var current && (current != seen || _works.Count > 0))
                {
                    await LookAsync().ConfigureAwait(false);
                    seen = current;
                }
            }
            catch (WetwareException failure)
            {
                Log.QueueUnavailable(logger, failure.Message);
            }

            var interval = _works.Count == 0 && vain >= VainChecksMax ? s_intervalMax : s_interval;
            await announced.WaitAsync(interval, book.Store.Time, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            vain = _works.Count == 0 && next.IsCompleted && !announced.IsCompleted ? vain + 1 : 0;
            var patience = _works.Count == 0 ? Timeout.InfiniteTimeSpan : s_intervalMax;
            await next.WaitAsync(patience, book.Store.Time, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task LookAsync()
    {
        await OldCrawls.AdoptAsync(book.Store, isLinear: false, _stop.Token).ConfigureAwait(false);
        var gone = _works.Keys.ToHashSet();
        await foreach (var key in book.Store.ListAsync(CrawlNames.Opens, isLinear: false).ConfigureAwait(false))
        {
            var id = ulong.Parse(key.Key.Span[CrawlNames.Opens.Length..], CultureInfo.InvariantCulture);
            if (!gone.Remove(id))
            {
                _ = FetchWarmUp.BeginAsync();
                _works.Add(id, new CrawlWork(id, book, roms, Network, logger));
            }

            if (await book.Store.GetAsync(HostPermit.InUseKey, isLinear: false).ConfigureAwait(false) is not null)
            {
                book.Layouts.NotePrograms();
            }

            // Stale reads are safe here: a replica may be behind, but if it sees that a crawl has ended, the crawl has.
            var isAwaited = await book.Store.GetAsync(CrawlNames.Loading(id), isLinear: false).ConfigureAwait(false) is not null;
            var (status, _) = await book.FindAsync(id, isLinear: false).ConfigureAwait(false);
            var isAbandoned = status.State == CrawlState.Loading && !isAwaited;
            await _works[id]
                .FollowAsync(isAbandoned ? status with { State = CrawlState.Failed, Reason = "its start URLs stopped coming" } : status)
                .ConfigureAwait(false);
        }

        foreach (var id in gone)
        {
            Invariant.Check(_works.Remove(id, out var work));
            await work.DisposeAsync().ConfigureAwait(false);
            heap.ExpectLess();
            Log.CrawlEnded(logger, id);
        }
    }
}
