using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using Wetware.Bench.Brokers;
using Wetware.Tooling;

namespace Wetware.Bench.StateMachines;

/// <summary>
/// A replicated state machine of an application in three processes over loopback, with TLS and synced logs. Callers in the leader's process
/// execute commands of 16 bytes in a closed loop. Fails if Wetware's machine has not counted each command once.
/// </summary>
internal static class MachineBench
{
    private const string Ours = "wetware";
    private const string Rival = "dotnext";

    private static readonly int[] s_inFlight = [1, 64, 1_024];

    public static Command Command()
    {
        var command = SmokeOption.Command(
            "machine",
            "A replicated state machine in three processes, through the public API, beside DotNext.Net.Cluster.",
            isSmoke => RunAsync(isSmoke ? 0.2 : 5).GetAwaiter().GetResult()
        );
        var arguments = new Argument<string[]>("arguments");
        var member = new Command("member", "One of the three processes.") { arguments };
        member.Hidden = true;
        member.SetAction((parsed, _) => ServeAsync(parsed.GetValue(arguments)!));
        command.Add(member);
        return command;
    }

    private static async Task<int> RunAsync(double seconds)
    {
        var (ours, theirs) = (await MeasureAsync(Ours, seconds), await MeasureAsync(Rival, seconds));
        Console.WriteLine(
            $"three processes over loopback, mutual TLS 1.3, synced; commands of 16 B from the leader's process, {seconds} s each"
        );
        Console.WriteLine("| in flight | Wetware op/s | DotNext op/s | times as fast | Wetware B/op | DotNext B/op |");
        Console.WriteLine("| --- | --- | --- | --- | --- | --- |");
        foreach (var (callers, one, other) in s_inFlight.Zip(ours, theirs))
        {
            Console.WriteLine(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"| {callers} | {one.Rate:0} | {other.Rate:0} | {one.Rate / other.Rate:0.0} | {one.Bytes:0} | {other.Bytes:0} |"
                )
            );
        }

        return 0;
    }

    private static async Task<List<(double Rate, double Bytes)>> MeasureAsync(string system, double seconds)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(3));
        var (folder, ports, members) = (Directory.CreateTempSubdirectory("ww-bench-machine-"), Servers.FreePorts(3), new List<Child>());
        try
        {
            DotNextMember.Prepare(folder.FullName);
            for (var i = 0; i < ports.Length; i++)
            {
                members.Add(
                    new([
                        "machine",
                        "member",
                        system,
                        folder.FullName,
                        $"{i}",
                        seconds.ToString(CultureInfo.InvariantCulture),
                        .. ports.Select(static port => $"{port}"),
                    ])
                );
                await members[i].LineAsync(limit.Token);
            }

            var figures = await await Task.WhenAny(members.Select(member => member.LineAsync(limit.Token)));
            return
            [
                .. figures
                    .Split(' ')
                    .Select(static text => double.Parse(text, CultureInfo.InvariantCulture))
                    .Chunk(2)
                    .Select(static row => (row[0], row[1])),
            ];
        }
        finally
        {
            members.ForEach(static member => member.Dispose());
            folder.Delete(recursive: true);
        }
    }

    /// <summary>Prints a line when it has started. The leader then prints another, with the rate and the bytes of each row.</summary>
    private static async Task ServeAsync(string[] arguments)
    {
        var (folder, index) = (arguments[1], int.Parse(arguments[2], CultureInfo.InvariantCulture));
        var time = TimeSpan.FromSeconds(double.Parse(arguments[3], CultureInfo.InvariantCulture));
        var ports = Array.ConvertAll(arguments[4..], static port => int.Parse(port, CultureInfo.InvariantCulture));
        var orphaned = Task.Factory.StartNew(Console.In.ReadToEnd, TaskCreationOptions.LongRunning);
        await using var member = await (
            arguments[0] == Ours ? WetwareMember.StartAsync(folder, ports, index) : DotNextMember.StartAsync(folder, ports, index)
        );
        Console.WriteLine("started");
        await await Task.WhenAny(orphaned, LoadAsync(member, time));
        await orphaned;
    }

    private static async Task LoadAsync(IMember member, TimeSpan time)
    {
        await member.LeadAsync();
        var (figures, total) = (new List<double>(), 0L);
        foreach (var inFlight in s_inFlight)
        {
            var callers = Enumerable.Range(0, inFlight).Select(_ => member.NewCaller(new byte[16])).ToArray();
            total += await DriveAsync(callers, time / 2);
            var (allocated, clock) = (GC.GetTotalAllocatedBytes(precise: true), Stopwatch.StartNew());
            var count = await DriveAsync(callers, time);
            figures.AddRange(count / clock.Elapsed.TotalSeconds, (double)(GC.GetTotalAllocatedBytes(precise: true) - allocated) / count);
            total += count;
        }

        if (await member.CountAsync() is { } counted && counted != total)
        {
            throw new InvalidOperationException($"{total} commands have returned, but the machine has counted {counted}");
        }

        Console.WriteLine(string.Join(' ', figures.Select(static figure => figure.ToString(CultureInfo.InvariantCulture))));
    }

    private static async Task<long> DriveAsync(Func<ValueTask>[] callers, TimeSpan time)
    {
        var clock = Stopwatch.StartNew();
        return (await Task.WhenAll(callers.Select(CallAsync))).Sum();

        async Task<long> CallAsync(Func<ValueTask> execute)
        {
            var count = 0L;
            do
            {
                await execute();
                count++;
            } while (clock.Elapsed < time);
            return count;
        }
    }
}
