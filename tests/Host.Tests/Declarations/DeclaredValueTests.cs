using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Tests.Values;
using static Wetware.Host.Tests.Declarations.Copies;

namespace Wetware.Host.Tests.Declarations;

/// <summary>How a host refuses and reports the values that JSON would damage.</summary>
[Simulated]
public sealed class DeclaredValueTests
{
    [Fact]
    public async Task A_state_that_would_be_lost_is_reported_at_once_and_the_machine_goes_on()
    {
        await using var copies = new Copies();
        var host = await copies.StartReadyAsync(static wetware => wetware.AddMachine<Tally>("tally"));
        var tally = host.Services.GetRequiredService<IRemoteMachine<PrivateSet, int, decimal>>();
        Assert.Equal(40, await tally.ExecuteAsync(PrivateSet.Of(40), Stop));
        await UntilAsync(host, HealthStatus.Degraded, "Box.Value would come back");
        Assert.Equal(47, await tally.ExecuteAsync(PrivateSet.Of(7), Stop));
    }

    [Fact]
    public async Task The_start_lists_each_type_that_breaks_the_rule_and_a_damaged_value_fails_its_call()
    {
        await using var copies = new Copies();
        var start = copies.StartAsync(static wetware =>
        {
            wetware.AddQueue<Cents>("cents");
            wetware.AddMachineClient<Box<object>, int, int>("boxes");
        });
        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => start);
        Assert.Matches(@"\n- Cents._cents is not stored.*\n- Box.Value has the type Object", failure.Message);

        var host = await copies.StartReadyAsync(static wetware => wetware.AddQueue<Notice>("q"));
        var queue = host.Services.GetRequiredService<IMessageQueue<Notice>>();
        var unlisted = new Generic<int>(1);
        await queue.PublishAsync(new("ann"), default, Stop);
        var refusal = await Assert.ThrowsAsync<WetwareException>(async () => await queue.PublishAsync(unlisted, default, Stop));
        Assert.StartsWith("Notice is a Generic<Int32>", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(1UL, (await copies.Queues.DescribeAsync("q", Stop)).Stats.Accepted);

        var recurring = copies.StartAsync(wetware => wetware.AddQueue<Notice>("q").AddRecurring("r", "@daily", unlisted));
        Assert.Equal(refusal.Message, (await Assert.ThrowsAsync<WetwareException>(() => recurring)).Message);
    }

    [Fact]
    public async Task A_dropped_member_is_logged_and_a_message_that_looks_renamed_keeps_its_data()
    {
        await using var copies = new Copies();
        using var log = new Warnings();
        await copies.StartReadyAsync(wetware =>
        {
            wetware.Services.AddSingleton<ILoggerFactory>(log);
            wetware.AddQueue<Bill>("q", new() { AttemptsMax = 1, DeadLetters = "dead" }).AddHandler<BillHandler>();
        });
        var queue = await copies.Queues.FindAsync("q", Stop);
        var renamed = """{"Id":"a","Amount":40}"""u8.ToArray();
        await queue.PublishAsync("""{"Id":"a","Total":1,"Note":"x"}"""u8.ToArray(), default, Stop);
        await queue.PublishAsync(renamed, default, Stop);

        var dead = await (await copies.Queues.FindAsync("dead", Stop))
            .ConsumeAsync(null, Stop)
            .Select(static one => one.Payload.ToArray())
            .FirstAsync(Stop);
        Assert.Equal(renamed, dead);
        await Eventually.TrueAsync(async () => (await copies.Queues.DescribeAsync("q", Stop)).Stats is { Open: 0, Acked: 1 });
        Assert.Equal(1, log.Lines.Count(static line => line.Contains("no place for the stored Bill.Note", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Each_command_of_a_burst_with_large_replies_is_applied_once_and_answered()
    {
        await using var copies = new Copies();
        var host = await copies.StartReadyAsync(static wetware => wetware.AddMachine<Printer>("printer"));
        var printer = host.Services.GetRequiredService<IRemoteMachine<int, int, Bill>>();
        var bills = new List<Bill>();

        // The proposer expects small replies in the second round, and cuts the batches of the third.
        foreach (var chars in new[] { 1, 20_000, 20_000 })
        {
            var round = await Task.WhenAll(Enumerable.Range(0, 200).Select(async _ => await printer.ExecuteAsync(chars, Stop)));
            Assert.All(round, bill => Assert.Equal(chars, bill.Id.Length));
            bills.AddRange(round);
        }

        Assert.Equal(Enumerable.Range(1, 600), bills.Select(static bill => bill.Total).Order());
    }

    private sealed class Printer : JsonMachine<Box<int>, int, int, Bill>
    {
        public override Bill Query(int query) => new("", State.Value);

        protected override Bill Apply(int command) => new(new('a', command), ++State.Value);
    }

    private sealed record Bill(string Id, int Total);

    private sealed class BillHandler : IMessageHandler<Bill>
    {
        public ValueTask HandleAsync(QueueMessage<Bill> message, CancellationToken cancellationToken) => default;
    }

    private sealed class Tally : JsonMachine<Box<SortedSet<decimal>>, PrivateSet, int, decimal>
    {
        public override decimal Query(int query) => State.Value?.Sum() ?? 0;

        protected override decimal Apply(PrivateSet command)
        {
            State.Value ??= [with(Comparer<decimal>.Create(static (a, b) => b.CompareTo(a)))];
            State.Value.Add(command.Amount);
            return Query(0);
        }
    }
}
