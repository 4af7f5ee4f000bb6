using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using Wetware.Bench.Start;
using Wetware.Fuzz.Processes;
using Wetware.Tooling;

namespace Wetware.Bench.Footprint;

/// <summary>Measures what an idle node costs the web application that embeds it, beside the same application without one.</summary>
internal sealed class FootprintBench(string program, TemporaryFolder folder, bool isSmoke)
{
    private readonly int _starts = isSmoke ? 1 : 5;

    /// <summary>
    /// How long the processes idle before a measurement, so that tiered compilation ends. The measurement lasts equally long.
    /// </summary>
    private readonly TimeSpan _quiet = TimeSpan.FromSeconds(isSmoke ? 0.5 : 30);

    public static Command Command()
    {
        var smoke = new SmokeOption();
        var program = new Option<string>("--app")
        {
            Description = "The assembly of bench/Footprint/App, for example one that was published with ReadyToRun.",
            HelpName = "file",
            DefaultValueFactory = _ => WebApp.Built,
        };
        var native = new Option<string?>("--native")
        {
            Description =
                "Measure bench/Footprint/QueueApp with Native AOT instead. Without a file, it is published first, which needs a C compiler.",
            HelpName = "file",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var command = new Command("footprint", "What an idle embedded node costs a web application.") { program, native, smoke };
        command.SetAction(
            async (parsed, stop) =>
            {
                using var folder = new TemporaryFolder();
                using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
                limit.CancelAfter(TimeSpan.FromMinutes(10));
                if (parsed.GetResult(native) is not null)
                {
                    var built = parsed.GetValue(native) ?? await NativeFootprint.PublishAsync(folder.Take(), limit.Token);
                    await NativeFootprint.MeasureAsync(built, folder, parsed.GetValue(smoke), limit.Token);
                    return 0;
                }

                await new FootprintBench(parsed.GetValue(program)!, folder, parsed.GetValue(smoke)).RunAsync(limit.Token);
                return 0;
            }
        );
        return command;
    }

    private static void Row(string what, double empty, double measured, string unit) =>
        Console.WriteLine(
            string.Create(
                CultureInfo.InvariantCulture,
                $"| {what} | {empty:0.##} {unit} | {measured:0.##} {unit} | {measured - empty:+0.##;-0.##;0} {unit} |"
            )
        );

    private static double Median(IEnumerable<double> values) => Percentile([.. values], 0.5);

    private static double Percentile(double[] values, double rank)
    {
        Array.Sort(values);
        return values[(int)(values.Length * rank)];
    }

    private async Task RunAsync(CancellationToken stop)
    {
        Console.WriteLine("| cost | empty web app | with a node | difference |");
        Console.WriteLine("| --- | --- | --- | --- |");
        var bare = await TimeStartsAsync(static () => [], stop);
        Row("start to first publish", bare, await TimeStartsAsync(() => [NewFolder()], stop), "s");
        var onPort = await TimeStartsAsync(() => [NewFolder(), $"Listen:0=/ip4/127.0.0.1/tcp/{Ports.Take()}"], stop);
        Row("the same on a fixed port of loopback", bare, onPort, "s");

        var data = folder.Take();
        using var empty = await WebApp.StartAsync(program, [], stop);
        using var single = await WebApp.StartAsync(program, [$"DataFolder={data}"], stop);
        await MeasureIdleAsync("", empty, [single], stop);
        var bytes = new DirectoryInfo(data).EnumerateFiles("*", SearchOption.AllDirectories).Sum(static file => file.Length);
        Row("disk", 0, bytes / 1e6, "MB");

        using (var first = await WebApp.StartAsync(program, [NewFolder()], stop))
        using (var second = await WebApp.StartAsync(program, [NewFolder(), $"Join:0={first.Address}"], stop))
        using (var third = await WebApp.StartAsync(program, [NewFolder(), $"Join:0={first.Address}"], stop))
        {
            await MeasureIdleAsync(", mean of three nodes", empty, [first, second, third], stop);
        }

        await MeasureRequestsAsync([empty, single], stop);
    }

    private string NewFolder() => $"DataFolder={folder.Take()}";

    /// <returns>The median, in seconds.</returns>
    private async Task<double> TimeStartsAsync(Func<string[]> options, CancellationToken stop)
    {
        var seconds = new List<double>();
        while (seconds.Count < _starts)
        {
            using var app = await WebApp.StartAsync(program, options(), stop);
            seconds.Add(app.Start.TotalSeconds);
        }

        return Median(seconds);
    }

    private async Task MeasureIdleAsync(string suffix, WebApp empty, WebApp[] nodes, CancellationToken stop)
    {
        WebApp[] apps = [empty, .. nodes];
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        foreach (var app in apps)
        {
            // An application loads much of the framework with its first request. That must not count for the node, which needs it too.
            await http.GetByteArrayAsync(app.Url, stop);
        }

        await Task.Delay(_quiet, stop);
        var (before, started) = (Array.ConvertAll(apps, static app => app.Usage.Processor), Stopwatch.GetTimestamp());
        await Task.Delay(_quiet, stop);
        var used = apps.Select((app, i) => (app.Usage.Processor - before[i]) / Stopwatch.GetElapsedTime(started) * 100).ToArray();
        Row("idle CPU, of one core" + suffix, used[0], used[1..].Average(), "%");
        Row("resident memory" + suffix, empty.Usage.ResidentBytes / 1e6, nodes.Average(static app => app.Usage.ResidentBytes / 1e6), "MB");
    }

    /// <summary>
    /// The applications take turns, so that a change of the host's speed affects both. The first third of the requests is a warm-up, and
    /// does not count.
    /// </summary>
    private async Task MeasureRequestsAsync(WebApp[] apps, CancellationToken stop)
    {
        const int RequestsPerTurn = 1_000;
        var turns = isSmoke ? 1 : 150;
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        var times = Array.ConvertAll(apps, static _ => new List<double>());
        for (var turn = 0; turn < turns * apps.Length; turn++)
        {
            for (var i = 0; i < RequestsPerTurn; i++)
            {
                var started = Stopwatch.GetTimestamp();
                await http.GetByteArrayAsync(apps[turn % apps.Length].Url, stop);
                times[turn % apps.Length].Add(Stopwatch.GetElapsedTime(started).TotalMicroseconds);
            }
        }

        var tails = Array.ConvertAll(times, static all => Percentile([.. all.Skip(all.Count / 3)], 0.99));
        Row("p99 of the application's own requests, Server GC", tails[0], tails[1], "us");
    }
}
