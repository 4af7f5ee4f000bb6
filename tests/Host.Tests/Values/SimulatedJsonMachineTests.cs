using FsCheck.Fluent;
using Wetware.Client;
using Wetware.Linearizability;
using Wetware.Testing;

namespace Wetware.Host.Tests.Values;

/// <summary>A machine with values that plain JSON would damage stays linearizable through crashes and snapshots.</summary>
[Long]
public sealed class SimulatedJsonMachineTests
{
    [Fact]
    public void Each_command_returns_the_one_before_it()
    {
        var machine = new SimulatedMachine<int, int>(
            new("history", static () => new History()),
            Encode: static size => Replica.Write<Notice>(new Text("ann", size)),
            Decode: static (_, reply) => (int)Replica.Read<Money>(reply).Amount
        );
        Model
            .Create<int, int, int>(0, static (last, next) => (next, last))
            .Simulate(Gen.Choose(1, 99).ToArbitrary(), machine, new() { Scenarios = 20, Seed = Property.Seed() });
    }

    private sealed class History : JsonMachine<Stack<Notice>, Notice, int, Money>
    {
        public override Money Query(int query) => new(State.TryPeek(out var last) ? ((Text)last).Size : 0);

        protected override Money Apply(Notice command)
        {
            var before = Query(0);

            // Twice, so that the state has a shared reference.
            State.Push(command);
            State.Push(command);
            return before;
        }
    }
}
