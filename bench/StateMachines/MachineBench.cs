using System.CommandLine;
using System.Globalization;
using Wetware.Bench.Embedding;
using Wetware.Bench.Start;
using Wetware.Tooling;
using static System.FormattableString;

namespace Wetware.Bench.StateMachines;

/// <summary>
/// A replicated state machine of an application in three processes over loopback, with TLS and synced logs. Callers in the leader's process
/// execute commands of 16 bytes in a closed loop. Fails if Wetware's machine has not counted each command once, or if a command allocates.
/// </summary>
internal static class MachineBench
{
    private const string Ours = "wetware";
    private const string Rival = "dotnext";

    private static readonly int[] s_inFlight = [1, 64, 1_024];

    public static Command Command()
    {
        var (smoke, arguments) = (new SmokeOption(), new Argument<string[]>("arguments"));
        var member = new Command("member", "One of the three processes.") { arguments };
        member.Hidden = true;
        member.SetAction((parsed, _) => ServeAsync(parsed.GetValue(arguments)!));
        var command = new Command(
            "machine",
            "A replicated state machine in three processes, through the public API, beside DotNext.Net.Cluster."
        )
        {
            smoke,
            member,
        };
        command.SetAction((parsed, stop) => RunAsync(parsed.GetValue(smoke), stop));
        return command;
    }

    private static async Task<int> RunAsync(bool isSmoke, CancellationToken stop)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(TimeSpan.FromMinutes(6));
        using var folder = new TemporaryFolder();
        using var ours = new MemberGroup(Ours, folder.Take(), limit.Token);
        await ours.AddAsync();
        var isRight = await GateAsync(ours, 0, "a single node", isSmoke);
        await ours.CompleteAsync();
        isRight &= await GateAsync(ours, ours.Leader, "the leader", isSmoke);
        isRight &= await GateAsync(ours, (ours.Leader + 1) % MemberGroup.Size, "a follower", isSmoke);

        var rivalFolder = Directory.CreateDirectory(folder.Take()).FullName;
        DotNextMember.Prepare(rivalFolder);
        using var theirs = new MemberGroup(Rival, rivalFolder, limit.Token);
        await theirs.CompleteAsync();
        await CompareAsync([ours, theirs], rounds: isSmoke ? 1 : 3, milliseconds: isSmoke ? 50 : 1_000);
        return isRight ? 0 : 1;
    }

    private static async Task<bool> GateAsync(MemberGroup group, int member, string role, bool isSmoke)
    {
        var bytes = (await group.AskAsync(member, Invariant($"{MemberProcess.Gate} {(isSmoke ? AllocationMeter.SmokeWindows : 1)}")))[0];
        await Console.Error.WriteLineAsync(
            Invariant($"a command on {role} allocates {bytes:N1} B; the limit is {AllocationMeter.Amortized}")
        );
        return bytes < AllocationMeter.Amortized;
    }

    /// <summary>The systems take turns, and each cell is from the round with the median rate.</summary>
    private static async Task CompareAsync(MemberGroup[] groups, int rounds, int milliseconds)
    {
        // Young processes compile their code while they work.
        await RoundAsync(s_inFlight[1], 6 * milliseconds);
        Console.WriteLine("| in flight | Wetware | DotNext | Wetware / DotNext | Wetware allocates | DotNext allocates |");
        Console.WriteLine("| --- | --- | --- | --- | --- | --- |");
        foreach (var callers in s_inFlight)
        {
            await RoundAsync(callers, milliseconds);
            var all = new List<double[][]>();
            while (all.Count < rounds)
            {
                all.Add(await RoundAsync(callers, milliseconds));
            }

            var (one, other) = (Median(0), Median(1));
            Console.WriteLine(
                Invariant($"| {callers:N0} | {one[0]:N0}/s | {other[0]:N0}/s | {one[0] / other[0]:0.0} | {one[1]:N0} B | {other[1]:N0} B |")
            );

            double[] Median(int system) => all.Select(round => round[system]).OrderBy(static run => run[0]).ElementAt(rounds / 2);
        }

        async Task<double[][]> RoundAsync(int callers, int time)
        {
            var request = Invariant($"{MemberProcess.Load} {callers} {time}");
            return [await groups[0].AskAsync(groups[0].Leader, request), await groups[1].AskAsync(groups[1].Leader, request)];
        }
    }

    private static async Task ServeAsync(string[] arguments)
    {
        var (folder, index) = (arguments[1], int.Parse(arguments[2], CultureInfo.InvariantCulture));
        var ports = Array.ConvertAll(arguments[3..], static port => int.Parse(port, CultureInfo.InvariantCulture));
        await using var member = await (
            arguments[0] == Ours ? WetwareMember.StartAsync(folder, ports, index) : DotNextMember.StartAsync(folder, ports, index)
        );
        await MemberProcess.ServeAsync(member);
    }
}
