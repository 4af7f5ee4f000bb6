using Wetware.Core;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Platform.Budget;

namespace Wetware.Host.Tests.Hosting;

/// <summary>Each node has a budget of its own, and its parts fit into it.</summary>
public sealed class MemoryBudgetTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-budget-").FullName;

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData(MemoryBudget.BytesMin)]
    [InlineData(999_999_999)]
    [InlineData(1L << 42)]
    public void The_parts_add_up_to_the_budget(long total)
    {
        var budget = new MemoryBudget(total);
        Assert.InRange(budget.Parts.Sum(), total - 1000, total);
        Assert.InRange(budget.ClientIndex, 1, budget.Index);
        Assert.InRange(budget.Index + budget.PayloadCache + budget.KeyHistory, 1, budget.State);
    }

    [Fact]
    public void The_heap_limit_bounds_the_option_and_a_tiny_one_is_refused()
    {
        Assert.Equal([MemoryBudget.Process, MemoryBudget.Process], [MemoryBudget.Of(0), MemoryBudget.Of(long.MaxValue)]);
        var tiny = WetwareOptions.Default with { MemoryBudgetBytes = MemoryBudget.BytesMin - 1 };
        Assert.Contains("at least 128MiB", Assert.Throws<WetwareOptionsException>(tiny.Validate).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_that_is_full_leaves_another_one_in_the_process_alone()
    {
        await using var full = await StartAsync("full");
        await using var other = await StartAsync("other");
        var value = new byte[1_000_000];
        using var channel = await full.Session.Channels.MakeAsync(items: 8, cancellationToken: Limit);
        await channel.SendAsync(value, Limit);
        var refused = await Assert.ThrowsAnyAsync<WetwareException>(async () =>
        {
            await channel.SendAsync(value, Limit);
            await channel.SendAsync(value, Limit);
        });
        Assert.Equal(FailureReason.Exhausted, refused.Reason);
        using var unaffected = await other.Session.Channels.MakeAsync(items: 8, cancellationToken: Limit);
        await unaffected.SendAsync(value, Limit);

        await full.Session.Keys.PutAsync("before", new byte[1], cancellationToken: Limit);
        full.Consensus.States.Memory.Change(default, new MemoryUse(Needed: full.Options.Budget.ClientIndex + 1, 0, 0, 0));
        refused = await Assert.ThrowsAnyAsync<WetwareException>(() =>
            full.Session.Keys.PutAsync("k", new byte[1], cancellationToken: Limit)
        );
        Assert.Contains("a quarter of its memory (32 MiB)", refused.Message, StringComparison.Ordinal);
        await other.Session.Keys.PutAsync("k", new byte[1], cancellationToken: Limit);
    }

    private Task<WetwareNode> StartAsync(string name) =>
        WetwareNode.StartAsync(
            WetwareOptions.Default with
            {
                DataFolder = Path.Combine(_folder, name),
                MemoryBudgetBytes = MemoryBudget.BytesMin,
            },
            cancellationToken: Limit
        );
}
