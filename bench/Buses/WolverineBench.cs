using System.CommandLine;
using System.Text.Json;
using Wetware.Bench.Brokers;
using Wetware.Bench.Measurements;
using Wetware.Bench.Reports;
using Wetware.Bench.Start;
using Wetware.Measuring.Loops;
using static System.FormattableString;

namespace Wetware.Bench.Buses;

/// <summary>
/// One Wolverine application on three nodes of Wetware, and on a quorum queue of three RabbitMQ servers. Each send waits for its
/// confirmation, and each message is acked after its handler.
/// </summary>
internal static class WolverineBench
{
    private const int MessageBytes = 1_024;

    /// <summary>The heaviest load comes first, because its warm-up gets all code compiled in both applications and on the servers.</summary>
    private static readonly int[] s_inFlight = [1_024, 64, 1];
    private static readonly string s_project = Path.Combine(AppContext.BaseDirectory, "../../../Buses/App");

    public static Command Command()
    {
        var command = new Command("wolverine", "Messages through Wolverine, beside its transport for RabbitMQ. Needs rabbitmq-server.");
        var schedule = new ScheduleOptions(command);
        var isBuilt = new Option<bool>("--no-build") { Description = "Use the last build of the application, bench/Buses/App." };
        var inFlight = new Option<int[]>("--in-flight")
        {
            Description = "The numbers of callers, one for each load.",
            AllowMultipleArgumentsPerToken = true,
            DefaultValueFactory = static _ => s_inFlight,
        };
        inFlight.AcceptOnlyFromAmong([.. s_inFlight.Select(static callers => Invariant($"{callers}"))]);
        command.Add(isBuilt);
        command.Add(inFlight);
        return command.WithReport(
            (parsed, stop) => RunAsync(schedule.Read(parsed), parsed.GetValue(inFlight)!, parsed.GetValue(isBuilt), stop)
        );
    }

    private static async Task RunAsync(Schedule schedule, int[] inFlight, bool isBuilt, CancellationToken stop)
    {
        if (RabbitBroker.Program is null)
        {
            throw new FileNotFoundException("rabbitmq-server is not on the PATH");
        }

        await (isBuilt ? Task.CompletedTask : BuildAsync(stop));
        using var folder = new TemporaryFolder();
        await using var theirs = (RabbitBroker)await RabbitBroker.StartAsync(folder, MessageBytes, stop);
        await using var ours = await new WwBroker(folder, WwBuild.Own).StartAsync(stop);
        using var ourApp = App([WwBroker.Queue, .. ours.Addresses]);
        using var theirApp = App([RabbitBroker.Queue, theirs.LeaderAddress]);
        var comparison = new Comparison(schedule);
        foreach (var callers in inFlight)
        {
            await comparison.MeasureAsync(Cell(ours, ourApp, callers), Cell(theirs, theirApp, callers));
        }

        comparison.Print();

        Comparison.Cell Cell(IBroker broker, Child app, int callers) => new($"{callers:N0} in flight", broker.Name, async time =>
            {
                var before = app.Usage.Processor;
                var round = await broker.Servers.MeasureAsync(() => AskAsync(app, callers, time, stop));
                return round with { ClientTime = app.Usage.Processor - before, AllocatedBytes = null };
            });
    }

    private static async Task BuildAsync(CancellationToken stop)
    {
        using var build = new Child("dotnet", ["build", s_project, "-v", "q", "-nologo", "-nodeReuse:false"]);
        var output = await build.Output.ReadToEndAsync(stop);
        if (await build.EndedAsync(stop) != 0)
        {
            throw new InvalidOperationException($"the Wolverine application does not build:\n{output}");
        }
    }

    private static Child App(string[] arguments) =>
        new("dotnet", [Path.Combine(s_project, "bin/Release/net11.0/wolverine-app.dll"), .. arguments]);

    private static async Task<Round> AskAsync(Child app, int callers, TimeSpan time, CancellationToken stop)
    {
        await app.Input.WriteLineAsync(Invariant($"{callers} {time.TotalMilliseconds:0}"));
        return JsonSerializer.Deserialize<Round>(await app.LineAsync(stop).WaitAsync(TimeSpan.FromMinutes(2) + time, stop))!;
    }
}
