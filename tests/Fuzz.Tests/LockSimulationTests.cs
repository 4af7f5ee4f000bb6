using Wetware.Core;
using Wetware.Fuzz.Programs;
using Wetware.Fuzz.Raft;
using Wetware.Testing;

namespace Wetware.Fuzz.Tests;

/// <summary>A lock on simulated clusters with crashes, partitions, pauses, snapshots and changes of members.</summary>
[Long]
public sealed class LockSimulationTests
{
    private const int Clients = 3;
    private const int Calls = 200;

    [Fact]
    public void No_holder_writes_after_a_later_one_has_the_lock()
    {
        var random = new Prng(Property.Seed());
        for (var i = 0; i < 4; i++)
        {
            var seed = random.Next();
            Assert.Null(ProgramRun.Live(seed, Clients, new LockWorkload(seed, Calls)));
        }
    }

    [Fact]
    public void A_second_holder_is_found() =>
        Assert.Contains(Enumerable.Range(1, 20), static seed =>
            ProgramRun
                .Live((ulong)seed, Clients, new LockWorkload((ulong)seed, Calls, permits: 2))
                ?.Contains("wrote under it", StringComparison.Ordinal) == true
        );
}
