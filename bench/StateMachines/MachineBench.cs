using System.CommandLine;
using System.Globalization;
using Wetware.Bench.Embedding;
using Wetware.Bench.Measurements;
using Wetware.Bench.Reports;
using Wetware.Bench.Start;
using static System.FormattableString;

namespace Wetware.Bench.StateMachines;

/// <summary>
/// A replicated state machine of an application in three processes over loopback, with TLS and logs on disk. Callers in the leader's process
/// execute commands of 16 bytes in a closed loop. Fails if a system has not counted each command once, or if a command allocates.
/// </summary>
internal static class MachineBench
{
    private const string Ours = "Wetware";
    private const string Driver = "Raft driver";
    private const string Rival = "DotNext";

    private static readonly int[] s_inFlight = [1, 64, 1_024];

    public static Command Command()
    {
        var arguments = new Argument<string[]>("arguments");
        var member = new Command("member", "One of the three processes.") { arguments };
        member.Hidden = true;
        member.SetAction((parsed, _) => ServeAsync(parsed.GetValue(arguments)!));
        var allocations = new Option<bool>("--allocations") { Description = "Only checks that a command does not allocate." };
        var command = new Command(
            "machine",
            "A replicated state machine in three processes, on nodes and on the Raft driver, beside DotNext.Net.Cluster."
        )
        {
            member,
            allocations,
        };
        var schedule = new ScheduleOptions(command);
        return command.WithReport(
            (parsed, stop) => RunAsync(schedule.Read(parsed), schedule.IsSmoke(parsed), compares: !parsed.GetValue(allocations), stop)
        );
    }

    private static async Task RunAsync(Schedule schedule, bool isSmoke, bool compares, CancellationToken stop)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(TimeSpan.FromMinutes(6) + (3 * s_inFlight.Length * (schedule.WarmUp + (schedule.Rounds * schedule.Time))));
        using var folder = new TemporaryFolder();
        using var ours = new MemberGroup(Ours, folder.Take(), limit.Token);
        await ours.AddAsync();
        var isRight = await GateAsync(ours, 0, "a single node", isSmoke);
        await ours.CompleteAsync();
        isRight &= await GateAsync(ours, ours.Leader, "the leader", isSmoke);
        isRight &= await GateAsync(ours, (ours.Leader + 1) % MemberGroup.Size, "a follower", isSmoke);
        using (var driver = await StartAsync(Driver, folder, limit.Token))
        {
            isRight &= await GateAsync(driver, driver.Leader, "the driver's leader", isSmoke);
            isRight &= await GateAsync(driver, (driver.Leader + 1) % MemberGroup.Size, "the driver's follower", isSmoke);
        }

        if (compares)
        {
            await CompareAsync(ours, folder, schedule, isSmoke, limit.Token);
        }

        if (!isRight)
        {
            throw new InvalidDataException("a command allocates");
        }
    }

    private static async Task CompareAsync(
        MemberGroup ours,
        TemporaryFolder folder,
        Schedule schedule,
        bool isSmoke,
        CancellationToken stop
    )
    {
        // The allocation checks have warmed up these members. For a fair comparison, start new ones.
        using var fresh = isSmoke ? null : new MemberGroup(Ours, folder.Take(), stop);
        if (fresh is not null)
        {
            ours.Dispose();
            await fresh.CompleteAsync();
        }

        using var driver = await StartAsync(Driver, folder, stop);
        using var theirs = await StartAsync(Rival, folder, stop);
        var comparison = new Comparison(schedule);
        foreach (var callers in s_inFlight)
        {
            await comparison.MeasureAsync((fresh ?? ours).Load(callers), driver.Load(callers), theirs.Load(callers));
        }

        Console.WriteLine(
            "Wetware and the Raft driver answer after a majority has synced. DotNext's syncs are unchecked in this run: "
                + "by its code, it waits only for the leader's."
        );
        comparison.Print();
    }

    /// <summary>Starts all members of a system whose members share one certificate.</summary>
    private static async Task<MemberGroup> StartAsync(string system, TemporaryFolder folder, CancellationToken stop)
    {
        var own = Directory.CreateDirectory(folder.Take()).FullName;
        SharedCertificate.Write(own);
        var group = new MemberGroup(system, own, stop);
        try
        {
            await group.CompleteAsync();
            return group;
        }
        catch
        {
            group.Dispose();
            throw;
        }
    }

    private static async Task<bool> GateAsync(MemberGroup group, int member, string role, bool isSmoke)
    {
        var bytes = await group.AskAsync<double>(member, $"{MemberProcess.Gate} {isSmoke}");
        await Console.Error.WriteLineAsync(
            Invariant($"a command on {role} allocates {bytes:N1} B; the limit is {AllocationMeter.Amortized}")
        );
        return bytes < AllocationMeter.Amortized;
    }

    private static async Task ServeAsync(string[] arguments)
    {
        var (folder, index) = (arguments[1], int.Parse(arguments[2], CultureInfo.InvariantCulture));
        var ports = Array.ConvertAll(arguments[3..], static port => int.Parse(port, CultureInfo.InvariantCulture));
        await using var member = await (
            arguments[0] switch
            {
                Ours => WetwareMember.StartAsync(folder, ports, index),
                Driver => DriverMember.StartAsync(folder, ports, index),
                _ => DotNextMember.StartAsync(folder, ports, index),
            }
        );
        await MemberProcess.ServeAsync(member);
    }
}
