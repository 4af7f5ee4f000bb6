using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Wetware.Bench.Measurements;

namespace Wetware.Bench.Rpc;

/// <summary>
/// Runs the same loads on Wetware and on another RPC system. They take turns, and each round has new client and server processes.
/// </summary>
internal static class Compare
{
    private static readonly Row[] s_rows =
    [
        new("ping, one at a time, default options", ["ping"], 10_000) { Options = Driver.DefaultPrefix },
        new("ping, one at a time, inline", ["ping"], 10_000),
        new("64 outstanding, inline", ["conc", "64"], 80_000),
        new("1024 outstanding, inline", ["conc", "1024"], 80_000),
        new("ping over a Unix socket, inline", ["ping"], 10_000) { IsUnix = true },
        new("3-deep pipelined chain, inline", ["chain"], 5_000),
        new("MB in a stream of 64 KiB, inline", ["stream", "65536"], 500_000_000),
        new("MB in a stream of 1 KiB, inline", ["stream", "1024"], 50_000_000),
    ];

    /// <summary>Compares with C++, with all processes on one core.</summary>
    public static Task<int> WithCppAsync(Schedule schedule) =>
        RunAsync("C++", s_rows, Peer.BuildCpp()?.Pinned(), Peer.Ours.Pinned(), schedule);

    /// <summary>Compares with the calls of a grain. Orleans is made for several cores, so no process is pinned.</summary>
    public static async Task<int> WithOrleansAsync(Schedule schedule)
    {
        var folder = Directory.CreateTempSubdirectory("ww-orleans");
        try
        {
            // Must equal the warm-up of the Orleans client in PingGrain.cs.
            const int WarmUpSeconds = 10;
            var ours = Peer.Ours with { WarmUp = ["warm", $"{WarmUpSeconds}"] };
            return await RunAsync(
                "Orleans 10.4",
                s_rows[..3],
                Peer.BuildOrleans(folder.FullName),
                ours,
                schedule with
                {
                    WarmUp = TimeSpan.FromSeconds(WarmUpSeconds),
                }
            );
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static async Task<int> RunAsync(string rivalName, Row[] rows, Peer? rival, Peer ours, Schedule schedule)
    {
        var rates = new Samples("throughput", "/s");
        var latencies = new Samples("p50", " us");
        foreach (var row in rows)
        {
            List<(string Name, Peer Peer, Row Row)> sides = [("Wetware", ours, await FitAsync(ours, row, schedule.Time))];
            if (rival is not null)
            {
                sides.Add((rivalName, rival, await FitAsync(rival, row with { Options = "" }, schedule.Time)));
            }

            foreach (var side in Enumerable.Repeat(sides, schedule.Rounds).SelectMany(static round => round))
            {
                var figures = await OnceAsync(side.Peer, side.Row);
                rates.Add(row.Name, side.Name, figures.TryGetValue("MB/s", out var megabytes) ? megabytes : figures["rate"]);
                if (figures.TryGetValue("p50", out var median))
                {
                    latencies.Add(row.Name, side.Name, median);
                }
            }
        }

        schedule.Print();
        rates.PrintWithRatios(isMoreBetter: true);
        latencies.Print();
        return 0;
    }

    /// <summary>Finds the number of operations that an implementation completes in about the time of one round.</summary>
    private static async Task<Row> FitAsync(Peer peer, Row row, TimeSpan time)
    {
        var figures = await OnceAsync(peer, row);
        var rate = figures.TryGetValue("MB/s", out var megabytes) ? megabytes * 1e6 : figures["rate"];
        return row with { Count = (long)(rate * time.TotalSeconds) };
    }

    private static async Task<Dictionary<string, double>> OnceAsync(Peer peer, Row row)
    {
        var path = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName());
        try
        {
            // The client prints a line such as "rate=62123 p50=14.9 p99=19.7" or "MB/s=2708.4".
            var line = await peer.RunAsync(
                row.Options + (row.IsUnix ? "unix:" + path : $"127.0.0.1:{FreePort()}"),
                [.. row.Load, $"{row.Count}"]
            );
            return line.Split(' ')
                .Select(static part => part.Split('='))
                .ToDictionary(
                    static pair => pair[0],
                    static pair => double.Parse(pair[1], CultureInfo.InvariantCulture),
                    StringComparer.Ordinal
                );
        }
        finally
        {
            File.Delete(path);
        }
    }

    private static int FreePort()
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        return ((IPEndPoint)socket.LocalEndPoint!).Port;
    }

    private sealed record Row(string Name, string[] Load, long Count)
    {
        public bool IsUnix { get; init; }

        /// <summary>
        /// A prefix of the address that selects the RPC options: <c>default:</c> for the default ones, or empty for inline.
        /// </summary>
        public string Options { get; init; } = "";
    }
}
