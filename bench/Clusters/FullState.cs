using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using Wetware.Bench.Start;
using Wetware.Client;
using Wetware.Fuzz.Processes;
using Wetware.Host;

namespace Wetware.Bench.Clusters;

/// <summary>Fills a queue, and measures the space on disk at rest, how fast a new member gets the state, and restarts.</summary>
internal sealed class FullState(Cluster cluster)
{
    private const string Queue = "bulk";
    private const int PayloadBytes = 64 << 10;
    private const int Callers = 16;

    /// <summary>
    /// The nodes count as at rest once their size on disk has not changed for this time. It exceeds the ten seconds that a node may wait
    /// before it tidies up.
    /// </summary>
    private static readonly TimeSpan s_rest = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(20);

    public async Task RunAsync(long bytes, int rounds, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(s_patience);
        var started = Stopwatch.GetTimestamp();
        await FillAsync(bytes, limit.Token);
        Row("publish until the state is full", bytes / 1e6 / Stopwatch.GetElapsedTime(started).TotalSeconds, "MB/s");
        var used = await RestAsync(limit.Token);
        Report.Row("bytes on disk per live byte, at rest, median / worst", used.Select(size => (double)size / bytes), "times");
        var rate = await CatchUpAsync(bytes, limit.Token);
        Row("rate at which a new member gets the state, of the configured one", rate * 100, "%");
        var times = new double[rounds];
        for (var i = 0; i < rounds; i++)
        {
            times[i] = (await RestartAsync([cluster.Hosts[i % cluster.Hosts.Count]], limit.Token)).TotalSeconds;
        }

        Report.Row("SIGKILL and restart of one node, until it is ready, median / worst", times, "s");
        Row("SIGKILL and restart of all nodes", (await RestartAsync(cluster.Hosts, limit.Token)).TotalSeconds, "s");
    }

    private async Task FillAsync(long bytes, CancellationToken cancellationToken)
    {
        await using var client = await WetwareClient.ConnectAsync(cluster.Addresses, WetwareClientOptions.Default, cancellationToken);
        var queue = await client.Session.Queues.OpenAsync(Queue, cancellationToken: cancellationToken);
        var left = bytes / PayloadBytes;
        await Task.WhenAll(
            Enumerable
                .Range(0, Callers)
                .Select(async _ =>
                {
                    var payload = RandomNumberGenerator.GetBytes(PayloadBytes);
                    while (Interlocked.Decrement(ref left) >= 0)
                    {
                        await queue.PublishPooledAsync(payload, cancellationToken: cancellationToken);
                    }
                })
        );
    }

    /// <summary>Waits until the nodes have tidied up.</summary>
    /// <returns>The size of each data folder.</returns>
    private async Task<long[]> RestAsync(CancellationToken cancellationToken)
    {
        var sizes = cluster.Hosts.Select(static host => SizeOf(host.Data)).ToArray();
        for (var since = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(since) < s_rest; )
        {
            await Task.Delay(TimeSpan.FromSeconds(1), cancellationToken);
            var now = cluster.Hosts.Select(static host => SizeOf(host.Data)).ToArray();
            if (!now.SequenceEqual(sizes))
            {
                (sizes, since) = (now, Stopwatch.GetTimestamp());
            }
        }

        return sizes;
    }

    /// <returns>The rate at which a new member gets the state, as a fraction of the default <c>SnapshotBytesPerSecond</c>.</returns>
    private async Task<double> CatchUpAsync(long bytes, CancellationToken cancellationToken)
    {
        var added = cluster.Add();
        var started = 0L;
        while (started == 0)
        {
            await Task.Delay(s_interval, cancellationToken);
            started = SizeOf(added.Data, "*snapshot*") > bytes / 100 ? Stopwatch.GetTimestamp() : 0;
        }

        await cluster.AgreedAsync(cancellationToken);
        return bytes / Stopwatch.GetElapsedTime(started).TotalSeconds / WetwareOptions.Default.SnapshotBytesPerSecond;
    }

    private async Task<TimeSpan> RestartAsync(IReadOnlyList<RealHost> hosts, CancellationToken cancellationToken)
    {
        foreach (var host in hosts)
        {
            host.Kill();
        }

        var started = Stopwatch.GetTimestamp();
        foreach (var host in hosts)
        {
            cluster.Start(host);
        }

        await cluster.SettledAsync(cancellationToken);
        return Stopwatch.GetElapsedTime(started);
    }

    private static long SizeOf(string folder, string files = "*") =>
        Directory.Exists(folder)
            ? new DirectoryInfo(folder).EnumerateFiles(files, SearchOption.AllDirectories).Sum(static file => file.Exists ? file.Length : 0)
            : 0;

    private static void Row(string what, double measured, string unit) =>
        Report.Row(what, string.Create(CultureInfo.InvariantCulture, $"{measured:0.##} {unit}"));
}
