using System.Diagnostics;
using System.Globalization;
using Wetware.Client;
using Wetware.Core;
using Wetware.Fuzz.Processes;

namespace Wetware.Fuzz.Hostile;

/// <summary>Observes one node as its operator and another client would: its memory, and how long it takes to answer.</summary>
internal sealed class Watch(RealHost host)
{
    private const int MegabyteShift = 20;
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(20);
    private static readonly WetwareClientOptions s_options = WetwareClientOptions.Default with { Timeout = s_patience };

    /// <summary>
    /// A latency up to this many milliseconds always passes. The attackers run on the same host, and take most of its processor time.
    /// </summary>
    private const double SlowMillisecondsMin = 500;

    /// <summary>
    /// The memory that a node may need in addition to its budget for peers, in MB: answers, and garbage between two collections.
    /// </summary>
    private const long MegabytesBesides = 64;

    /// <summary>The memory that a node may keep after all attacks, in MB: compiled code and buffers.</summary>
    private const long MegabytesKept = 48;

    /// <summary>What attackers may store for good, in MB, by the limits of a node with this heap: bytecode, anchors and paths.</summary>
    private const long MegabytesStored = 32 + 16 + 8;

    /// <summary>The minimum number of answers for a meaningful p99.</summary>
    private const int TimesMin = 200;

    private readonly List<double> _times = [];
    private (long Megabytes, double Milliseconds) _quiet;
    private long _before;

    /// <summary>The most memory that the node took since <see cref="Begin"/>, in MB.</summary>
    public long PeakMegabytes { get; private set; }

    /// <summary>The p99 latency since <see cref="Begin"/>, in milliseconds.</summary>
    public double SlowMilliseconds => Percentile(99);

    /// <summary>The current p99 latency divided by the p99 before all attacks.</summary>
    public double Slowdown => SlowMilliseconds / _quiet.Milliseconds;

    private double[] Times
    {
        get
        {
            lock (_times)
            {
                return [.. _times.Order()];
            }
        }
    }

    /// <summary>Resets the peak memory and the latencies, and notes the node's current memory.</summary>
    public void Begin()
    {
        _before = host.MemoryBytes >> MegabyteShift;
        lock (_times)
        {
            PeakMegabytes = 0;
            _times.Clear();
        }
    }

    /// <summary>Takes the figures so far as those of a node that is not attacked.</summary>
    public void IsQuiet() => _quiet = (PeakMegabytes, SlowMilliseconds);

    /// <summary>
    /// Compares the peak memory with the memory before the attack. That baseline is capped, so a node that has kept too much memory from
    /// earlier attacks is allowed less growth in this one.
    /// </summary>
    /// <param name="quotaBytes">The memory that attackers may take.</param>
    /// <returns>What is wrong if the node takes more; null otherwise.</returns>
    public string? ExcessMemory(long quotaBytes)
    {
        var before = Math.Min(_before, _quiet.Megabytes + MegabytesKept + MegabytesStored);
        var megabytes = before + (quotaBytes >> MegabyteShift) + MegabytesBesides;
        return PeakMegabytes > megabytes
            ? $"node {host.Number} takes {PeakMegabytes} MB, and may take {megabytes}; "
                + $"it took {_before} MB before this attack, and {_quiet.Megabytes} MB before the first"
            : null;
    }

    /// <summary>Compares the times of an attacked node with those before, and with those of nodes that are not attacked.</summary>
    /// <returns>What is wrong if the node answers other clients too slowly; null otherwise.</returns>
    public string? ExcessTime(IEnumerable<Watch> others)
    {
        // With few answers, the p99 would be a single sample. A starved node gives few answers and must still be judged, so use the median.
        var rank = Times.Length < TimesMin ? 50 : 99;
        var usual = others.Select(static other => other.SlowMilliseconds).Append(_quiet.Milliseconds).Max();
        return Percentile(rank) is var time && time > Math.Max(2 * usual, SlowMillisecondsMin)
            ? string.Create(
                CultureInfo.InvariantCulture,
                $"node {host.Number} answers an honest client after {time:0} ms (p{rank}), others after {usual:0} ms"
            )
            : null;
    }

    /// <summary>Asks and measures until it is cancelled.</summary>
    /// <exception cref="ProcessFailure">The node ended, or has not answered for 20 seconds.</exception>
    public async Task RunAsync(CancellationToken end)
    {
        WetwareClient? client = null;
        for (var since = Stopwatch.StartNew(); !end.IsCancellationRequested; )
        {
            host.RequireAlive();
            var megabytes = host.MemoryBytes >> MegabyteShift;
            lock (_times)
            {
                PeakMegabytes = Math.Max(PeakMegabytes, megabytes);
            }

            using var limit = new CancellationTokenSource(s_patience);
            try
            {
                client ??= await WetwareClient.ConnectAsync([host.Address], s_options, limit.Token).ConfigureAwait(false);
                await client.Session.StatusAsync(limit.Token).ConfigureAwait(false);
                lock (_times)
                {
                    _times.Add(since.Elapsed.TotalMilliseconds);
                }
            }
            catch (Exception failure) when (failure is WetwareException or OperationCanceledException)
            {
                // A client leaves a node that has no leader, and its status request fails. A later request must succeed in time.
                if (since.Elapsed > s_patience)
                {
                    throw new ProcessFailure($"node {host.Number} does not answer an honest client: {failure.Message}");
                }

                await CloseAsync(client).ConfigureAwait(false);
                client = null;
                await Task.Delay(s_pause, CancellationToken.None).ConfigureAwait(false);
                continue;
            }

            await Task.Delay(s_pause, CancellationToken.None).ConfigureAwait(false);
            since.Restart();
        }

        await CloseAsync(client).ConfigureAwait(false);
    }

    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"node {host.Number}: {PeakMegabytes} MB, p99 {SlowMilliseconds:0.0} ms");

    private double Percentile(int rank) => Times is [_, ..] times ? times[times.Length * rank / 100] : double.NaN;

    private static ValueTask CloseAsync(WetwareClient? client) => client?.DisposeAsync() ?? default;
}
