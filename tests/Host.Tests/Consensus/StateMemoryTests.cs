using Wetware.Core;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Platform.Budget;
using Wetware.Protocol.Health;

namespace Wetware.Host.Tests.Consensus;

/// <summary>The marks at which a node with 1,200 MiB stops clients, then consumers, and then its own commands.</summary>
public sealed class StateMemoryTests
{
    private const long MiB = 1 << 20;

    private static readonly MemoryBudget s_budget = new(1_200 * MiB);

    private readonly StateMemory _memory = new(s_budget);
    private MemoryUse _use;

    [Theory]
    [InlineData(300, "", "clients")]
    [InlineData(350, "clients", "clients consumers")]
    [InlineData(400, "clients consumers", "clients consumers all")]
    public void Keys_and_the_index_stop_one_kind_of_writer_after_another(long mark, string at, string above)
    {
        Assert.Equal(at, Stopped(new(Needed: mark * MiB, 0, 0, 0)));
        Assert.Equal(above, Stopped(_use with { Needed = _use.Needed + 1 }));
        Assert.Equal("", Stopped(default));
    }

    [Theory]
    [InlineData(0, "", "clients")]
    [InlineData(50, "clients", "clients consumers")]
    public void So_does_all_that_the_groups_hold(long beyond, string at, string above)
    {
        Assert.Equal(at, Stopped(new(0, 0, Held: s_budget.State + (beyond * MiB), 0)));
        Assert.Equal(above, Stopped(_use with { Held = _use.Held + 1 }));
    }

    [Theory]
    [InlineData(588, "", "clients")]
    [InlineData(672, "clients", "clients all")]
    public void Crawls_stop_the_clients_before_they_stop_themselves(long mark, string at, string above)
    {
        Assert.Equal(at, Stopped(new(Needed: MiB, Packed: (mark - 1) * MiB, 0, 0)));
        Assert.Equal(above, Stopped(_use with { Packed = _use.Packed + 1 }));
    }

    [Fact]
    public void A_refusal_names_its_cause_and_a_warning_precedes_it()
    {
        Assert.Null(_memory.Condition);
        _memory.RequireNone(MemoryAlarms.None);
        _ = Stopped(new(Needed: 290 * MiB, 0, 0, 0));
        Assert.Equal(ConditionKind.LimitNear, _memory.Condition?.Kind);
        Assert.Equal(StateMemory.OtherRefusal, RefusalOf(MemoryAlarms.Data));

        _ = Stopped(new(Needed: 301 * MiB, 0, 0, 0));
        Assert.Equal(ConditionKind.MemoryFull, _memory.Condition?.Kind);
        Assert.Contains("keys and the index", RefusalOf(MemoryAlarms.Data), StringComparison.Ordinal);
        _ = Stopped(new(0, 0, Held: 721 * MiB, 0));
        Assert.Contains("hold 721 MiB", RefusalOf(MemoryAlarms.Data), StringComparison.Ordinal);
        _ = Stopped(new(0, 0, 0, Replies: 1_000 * MiB));
        Assert.Contains("no more leases", RefusalOf(MemoryAlarms.Replies), StringComparison.Ordinal);
    }

    private string RefusalOf(MemoryAlarms alarms) => Assert.Throws<WetwareException>(() => _memory.RequireNone(alarms)).Message;

    private string Stopped(MemoryUse use)
    {
        _memory.Change(_use, use);
        _use = use;
        string?[] stopped =
        [
            _memory.IsShort ? "clients" : null,
            _memory.HasRoomForConsumers ? null : "consumers",
            _memory.IsFull ? "all" : null,
        ];
        return string.Join(' ', stopped.OfType<string>());
    }
}
