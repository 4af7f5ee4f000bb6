using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace Wetware.Bench.Rpc;

/// <summary>
/// Compares the loads with the same in a rival. The two take turns, so that both run under the same conditions. Prints the medians of the
/// rounds as one table. Client and server are separate processes.
/// </summary>
internal static class Compare
{
    private static readonly Row[] s_rows =
    [
        new("ping, one at a time", "tcp", ["ping", "100000"], ["ping", "50000"], "rate"),
        new("ping over a Unix socket", "unix", ["ping", "100000"], ["ping", "60000"], "rate"),
        new("64 outstanding", "tcp", ["conc", "64", "800000"], ["conc", "64", "80000"], "rate"),
        new("1024 outstanding", "tcp", ["conc", "1024", "800000"], ["conc", "1024", "80000"], "rate"),
        new("3-deep pipelined chain", "tcp", ["chain", "40000"], ["chain", "15000"], "p50"),
        new("stream of 64 KiB", "tcp", ["stream", "65536", "3000000000"], ["stream", "65536", "2000000000"], "MB/s"),
        new("stream of 1 KiB", "tcp", ["stream", "1024", "400000000"], ["stream", "1024", "80000000"], "MB/s"),
    ];

    /// <summary>Compares with C++, with all processes on one core.</summary>
    public static Task<int> WithCppAsync(int rounds) =>
        RunAsync("C++ | Wetware | Wetware / C++", s_rows, Peer.BuildCpp()?.Pinned(), Peer.Ours.Pinned(), rounds);

    /// <summary>Compares with the calls of a grain. Orleans is made for several cores, so no process is pinned.</summary>
    public static async Task<int> WithOrleansAsync(int rounds)
    {
        var folder = Directory.CreateTempSubdirectory("ww-orleans");
        try
        {
            Row[] rows =
            [
                new("ping, one at a time", "tcp", ["ping", "50000"], ["ping", "20000"], "rate"),
                new("64 outstanding", "tcp", ["conc", "64", "800000"], ["conc", "64", "200000"], "rate"),
            ];
            return await RunAsync(
                "Orleans 10.4 | Wetware | Wetware / Orleans",
                rows,
                Peer.BuildOrleans(folder.FullName),
                Peer.Ours,
                rounds
            );
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static async Task<int> RunAsync(string headings, Row[] rows, Peer? rival, Peer ours, int rounds)
    {
        Console.WriteLine($"| load | {headings} |\n| --- |{string.Concat(headings.Split('|').Select(static _ => " --- |"))}");
        foreach (var row in rows)
        {
            var theirFigures = new List<Figures>();
            var ourFigures = new List<Figures>();
            for (var round = 0; round < rounds; round++)
            {
                if (rival is not null)
                {
                    theirFigures.Add(Parse(await OnceAsync(rival, row.Transport, row.RivalLoad)));
                }

                ourFigures.Add(Parse(await OnceAsync(ours, row.Transport, row.Load)));
            }

            Console.WriteLine(
                $"| {row.Name} | {Cell(row, theirFigures)} | {Cell(row, ourFigures)} | {Ratio(row, theirFigures, ourFigures)} |"
            );
        }

        return 0;
    }

    private static async Task<string> OnceAsync(Peer peer, string transport, string[] load)
    {
        if (transport == "tcp")
        {
            return await peer.RunAsync($"127.0.0.1:{FreePort()}", load);
        }

        var path = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName());
        try
        {
            return await peer.RunAsync("unix:" + path, load);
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

    // rate=62123 p50=14.9 p99=19.7, or MB/s=2708.4
    private static Figures Parse(string line)
    {
        var figures = new Dictionary<string, double>();
        foreach (var part in line.Split(' '))
        {
            var (name, value) = (
                part[..part.IndexOf('=', StringComparison.Ordinal)],
                part[(part.IndexOf('=', StringComparison.Ordinal) + 1)..]
            );
            figures[name] = double.Parse(value, CultureInfo.InvariantCulture);
        }

        return new Figures(figures);
    }

    private static string Cell(Row row, List<Figures> rounds)
    {
        if (rounds.Count == 0)
        {
            return "-";
        }

        var culture = CultureInfo.InvariantCulture;
        return row.Figure switch
        {
            "MB/s" => string.Format(culture, "{0:N0} MB/s", Median(rounds, "MB/s")),
            "p50" => string.Format(culture, "p50 {0:F1} us", Median(rounds, "p50")),
            _ when rounds[0].ByName.ContainsKey("p50") => string.Format(
                culture,
                "{0:F1}k/s, p50 {1:F1} us",
                Median(rounds, "rate") / 1000,
                Median(rounds, "p50")
            ),
            _ => string.Format(culture, "{0:F1}k/s", Median(rounds, "rate") / 1000),
        };
    }

    private static string Ratio(Row row, List<Figures> theirs, List<Figures> ours)
    {
        if (theirs.Count == 0)
        {
            return "-";
        }

        var ratio = Median(ours, row.Figure) / Median(theirs, row.Figure);
        return string.Format(CultureInfo.InvariantCulture, row.Figure == "p50" ? "{0:F2} (time)" : "{0:F2}", ratio);
    }

    private static double Median(List<Figures> rounds, string name)
    {
        var sorted = rounds.ConvertAll(round => round.ByName[name]);
        sorted.Sort();
        return sorted[sorted.Count / 2];
    }

    private sealed record Figures(Dictionary<string, double> ByName);

    private sealed record Row(string Name, string Transport, string[] Load, string[] RivalLoad, string Figure);
}
