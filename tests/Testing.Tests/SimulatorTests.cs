using System.Buffers;
using FsCheck.Fluent;
using Wetware.Fuzz.Raft;
using Wetware.Linearizability;
using Wetware.Protocol.Machines;

namespace Wetware.Testing.Tests;

public sealed class SimulatorTests(ITestOutputHelper output)
{
    private static readonly SimulatorOptions Small = new()
    {
        Seed = 1,
        ClientsMax = 2,
        CallsMax = 3,
        ReportFolder = null,
    };

    public enum Bug
    {
        SharedState,
        SharedStateInEvent,
        WrongSum,
        Throws,
        QueryWrites,
        CaptureIsNoCopy,
        LoadThrows,
        Rejects,
        RejectsCommands,
        QueryThrows,
    }

    [Fact]
    [Long]
    public void The_ledger_conserves_money_through_every_kind_of_event()
    {
        var summary = LedgerScenario.Run(
            new()
            {
                Seed = 1,
                Scenarios = 20,
                FaultsMax = 20,
            }
        );
        output.WriteLine($"{summary}");
        Assert.DoesNotContain(
            0,
            new[] { summary.Crashes, summary.SnapshotsLoaded, summary.MemberChanges, summary.VersionSwitches, summary.Published }
        );
    }

    [Fact]
    [Medium]
    public void The_same_seed_gives_the_same_run()
    {
        var options = Small with { Scenarios = 3 };
        Assert.Equal(LedgerScenario.Run(options), LedgerScenario.Run(options));
        Assert.NotEqual(LedgerScenario.Run(options).Hash, LedgerScenario.Run(options with { Seed = 2 }).Hash);
    }

    [Theory]
    [InlineData(Bug.SharedState, SimulationProblem.NondeterministicApply, "replied to 'add")]
    [InlineData(Bug.SharedStateInEvent, SimulationProblem.NondeterministicApply, "other published messages")]
    [InlineData(Bug.WrongSum, SimulationProblem.NotLinearizable, "the model returns")]
    [InlineData(Bug.Throws, SimulationProblem.MachineFailed, "the machine threw at 'add")]
    [InlineData(Bug.QueryWrites, SimulationProblem.QueryChangesState, "a query changes the state")]
    [InlineData(Bug.CaptureIsNoCopy, SimulationProblem.IncompleteSnapshot, "Capture")]
    [InlineData(Bug.LoadThrows, SimulationProblem.IncompleteSnapshot, "EndOfStreamException")]
    [InlineData(Bug.Rejects, SimulationProblem.MachineFailed, "rejected every call")]
    [InlineData(Bug.RejectsCommands, SimulationProblem.MachineFailed, "rejected every command")]
    [InlineData(Bug.QueryThrows, SimulationProblem.MachineFailed, "rejected every query")]
    [Medium]
    public void Each_bug_is_told_apart(Bug bug, SimulationProblem problem, string text)
    {
        var shared = new int[1];
        var machine = new SimulatedMachine<CounterCall, long?>(
            new("counter", () => new Counter(bug, shared)),
            call => [(byte)call.Amount],
            (_, reply) => BitConverter.ToInt64(reply)
        );
        var calls = Gen.Choose(bug == Bug.Rejects ? 1 : 0, 3).Select(amount => amount == 0 ? CounterCall.Read() : CounterCall.Add(amount));
        var failure = Assert.Throws<SimulationException>(() =>
            Model.Counter().Simulate(calls.ToArbitrary(), machine, Small with { Scenarios = 5 })
        );
        output.WriteLine(failure.Message);
        Assert.Equal((problem, 0), (failure.Problem, failure.Faults));
        Assert.Contains(text, failure.Message, StringComparison.Ordinal);
        Assert.InRange(failure.Calls, 0, 3);
    }

    private sealed class Counter(Bug bug, int[] shared) : IReplicatedMachine
    {
        private long _sum;

        public void Apply(MachineContext context, ReadOnlySpan<byte> command, IBufferWriter<byte> reply)
        {
            if (bug is Bug.Rejects or Bug.RejectsCommands)
            {
                context.Reject("closed");
                return;
            }

            _sum += bug == Bug.Throws ? throw new IOException("no") : command[0] + (bug == Bug.WrongSum ? 1 : 0);
            context.Publish("sums", BitConverter.GetBytes(bug == Bug.SharedStateInEvent ? shared[0]++ : 0));
            reply.Write(BitConverter.GetBytes(bug == Bug.SharedState ? shared[0]++ : _sum));
        }

        public void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer) =>
            answer.Write(
                bug == Bug.QueryThrows ? throw new KeyNotFoundException() : BitConverter.GetBytes(bug == Bug.QueryWrites ? _sum++ : _sum)
            );

        public Action<Stream>? Capture(int version) => bug == Bug.CaptureIsNoCopy ? stream => Save(stream, version) : null;

        public void Save(Stream output, int version) => output.Write(BitConverter.GetBytes(_sum));

        public void Load(Stream input, int version)
        {
            var bytes = new byte[bug == Bug.LoadThrows ? 9 : 8];
            input.ReadExactly(bytes);
            _sum = BitConverter.ToInt64(bytes);
        }
    }
}
