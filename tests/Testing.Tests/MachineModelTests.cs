using System.Collections.Immutable;
using System.Text;
using FsCheck.Fluent;
using Wetware.Linearizability;
using Wetware.Protocol.Machines;

namespace Wetware.Testing.Tests;

/// <summary>Bugs that need time, timers, messages, another process or an earlier build to show.</summary>
public sealed class MachineModelTests(ITestOutputHelper output)
{
    private static readonly SimulatorOptions Small = new()
    {
        Seed = 1,
        Scenarios = 4,
        ClientsMax = 2,
        CallsMax = 3,
        FaultsMax = 2,
        ReportFolder = null,
    };

    private static readonly MachineModel<ImmutableHashSet<string>, string, int> Leases = new([], Step)
    {
        IsReadOnly = call => call == "count",
        OnTimer = (held, name, context) =>
        {
            context.Publish("expired", Encoding.UTF8.GetBytes(name));
            return held.Remove(name);
        },
    };

    [Theory]
    [InlineData(LeaseBug.WallClock, SimulationProblem.NondeterministicApply, "depends on the wall clock")]
    [InlineData(LeaseBug.StringHash, SimulationProblem.NondeterministicApply, "depends on hash codes")]
    [InlineData(LeaseBug.HashOrder, SimulationProblem.NondeterministicApply, "depends on hash codes")]
    [InlineData(LeaseBug.SpinningTimer, SimulationProblem.EndlessTimer, "has already come")]
    [InlineData(LeaseBug.RepeatingTimer, SimulationProblem.EndlessTimer, "every 1000 ms")]
    [InlineData(LeaseBug.LateTimer, SimulationProblem.NotLinearizable, "none instead of")]
    [InlineData(LeaseBug.NoTimer, SimulationProblem.NotLinearizable, "none instead of")]
    [InlineData(LeaseBug.WrongQueue, SimulationProblem.NotLinearizable, "to other instead of")]
    [Long]
    public void Each_bug_is_named(LeaseBug bug, SimulationProblem problem, string text)
    {
        var failure = Assert.Throws<SimulationException>(() =>
            Run(bug, Small, timersMustEnd: bug == LeaseBug.RepeatingTimer ? true : null)
        );
        output.WriteLine(failure.Message);
        Assert.Equal(problem, failure.Problem);
        Assert.Contains(text, failure.Message, StringComparison.Ordinal);
        Assert.InRange(failure.Calls, 1, 2);
    }

    [Fact]
    public void A_periodic_timer_can_be_allowed() => Assert.Null(Run(LeaseBug.RepeatingTimer, Small, timersMustEnd: false).Unchecked);

    [Fact]
    [Long]
    public void A_slow_timer_must_not_outlive_those_of_the_model() =>
        Assert.Contains(
            "the model has none",
            Assert.Throws<SimulationException>(() => Run(LeaseBug.RepeatingTimer, Small)).Message,
            StringComparison.Ordinal
        );

    [Fact]
    [Long]
    public void Without_timers_in_the_model_one_for_each_key_is_a_leak_and_a_periodic_job_is_none()
    {
        var model = Model.Create(0, (int state, string _) => (state, 0));
        var machine = new SimulatedMachine<string, int>(
            new("leases", () => new LeaseMachine(LeaseBug.RepeatingTimer)),
            Encoding.UTF8.GetBytes,
            (_, _) => 0
        );
        model.Simulate(Gen.Constant("sweep").ToArbitrary(), machine, Small);
        var failure = Assert.Throws<SimulationException>(() =>
            model.Simulate(Gen.Elements("a", "b", "c", "d").ToArbitrary(), machine, Small with { Scenarios = 30 })
        );
        Assert.Equal((SimulationProblem.EndlessTimer, 3), (failure.Problem, failure.Calls));
    }

    [Fact]
    [Long]
    public void A_build_must_behave_like_a_recorded_one()
    {
        var folder = Directory.CreateTempSubdirectory();
        try
        {
            var path = Path.Combine(folder.FullName, "1.0.json.gz");
            var later = Small with { EarlierBuilds = [path], Scenarios = 1 };
            Run(LeaseBug.None, Small with { RecordTo = path }, timersMustEnd: true);
            Run(LeaseBug.None, later);
            Run(LeaseBug.LongerSnapshot, later with { AllowsOtherSnapshotBytes = true });
            Refused(LeaseBug.OtherReply, Small with { RecordTo = path }, "replied to");
            Refused(LeaseBug.OtherSnapshot, later, "loaded the recorded snapshot");
            Refused(LeaseBug.LongerSnapshot, later, "saved the snapshot of version 1");
            File.WriteAllBytes(path, File.ReadAllBytes(path)[..100]);
            Assert.Throws<InvalidDataException>(() => Run(LeaseBug.None, later));
        }
        finally
        {
            folder.Delete(recursive: true);
        }

        static void Refused(LeaseBug bug, SimulatorOptions options, string text)
        {
            var failure = Assert.Throws<SimulationException>(() => Run(bug, options));
            Assert.Equal(SimulationProblem.IncompatibleBuild, failure.Problem);
            Assert.Contains(text, failure.Message, StringComparison.Ordinal);
        }
    }

    private static (ImmutableHashSet<string>, int) Step(ImmutableHashSet<string> held, string call, MachineContext context)
    {
        if (call != "count")
        {
            context.SetTimer(call, context.Time.AddMinutes(1));
            held = held.Add(call);
        }

        return (held, held.Count);
    }

    private static SimulationSummary Run(LeaseBug bug, SimulatorOptions options, bool? timersMustEnd = null)
    {
        var machine = new SimulatedMachine<string, int>(new("leases", () => new LeaseMachine(bug)), Encoding.UTF8.GetBytes, (_, reply) =>
            reply[0]
        )
        {
            TimersMustEnd = timersMustEnd,
        };
        return Leases.Simulate(Gen.Elements("a", "b", "c", "count").ToArbitrary(), machine, options);
    }
}
