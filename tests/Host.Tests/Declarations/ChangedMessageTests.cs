using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Tests.Values;
using static Wetware.Host.Tests.Declarations.Copies;
using static Wetware.Host.Tests.Values.ChangeTableTests;

namespace Wetware.Host.Tests.Declarations;

/// <summary>Two builds with different types on one queue.</summary>
[Simulated]
public sealed class ChangedMessageTests
{
    private const string PaidJson = """{"Value":1}""";

    [Fact]
    public async Task An_enum_keeps_its_meaning_and_its_payload_through_each_entrance_and_as_a_dead_letter()
    {
        var paid = new Box<Before.Status> { Value = Before.Status.Paid };
        await using var copies = new Copies();
        var old = await copies.StartReadyAsync(wetware =>
        {
            wetware.AddQueue<Box<Before.Status>>("q", new() { AttemptsMax = 1, DeadLetters = "dead" }).AddRecurring("r", "@yearly", paid);
            wetware.AddMachine<Payer>("payer");
        });
        var next = await copies.StartReadyAsync(static wetware =>
        {
            wetware.AddQueue<Box<Inserts.Status>>("q");
            wetware.AddQueue<Box<Swaps.Status>>("dead");
        });

        var queue = QueueOf<Box<Before.Status>>(old);
        await queue.PublishAsync(paid, default, Stop);
        await queue.PublishAsync(
            paid,
            new()
            {
                IdempotencyKey = "k",
                Headers = new Dictionary<string, string> { ["a"] = "b" },
            },
            Stop
        );
        await queue.PublishBatchAsync([paid, paid], cancellationToken: Stop);
        await ((IQueueTransaction)copies.Queues.Transaction()).Publish(queue, paid).CommitAsync(Stop);
        await copies.Node.Session.Recurring.TriggerAsync("r", cancellationToken: Stop);
        Assert.Equal(PaidJson, Encoding.UTF8.GetString(await copies.Node.Session.Machines.Get("payer").ExecuteAsync("0"u8, Stop)));

        await foreach (var lease in QueueOf<Box<Inserts.Status>>(next).ConsumeAsync(cancellationToken: Stop).Take(7))
        {
            Assert.Equal((Inserts.Status.Paid, PaidJson), (lease.Value.Value, Encoding.UTF8.GetString(lease.Message.Payload.Span)));
            await lease.Message.FailAsync("no", default, Stop);
        }

        await foreach (var lease in QueueOf<Box<Swaps.Status>>(next).ConsumeAsync(cancellationToken: Stop).Take(7))
        {
            Assert.Equal(Swaps.Status.Paid, lease.Value.Value);
            await lease.Message.AckAsync(Stop);
        }
    }

    [Fact]
    public async Task A_keyed_publish_is_a_retry_in_a_build_with_another_type_unless_a_value_differs()
    {
        await using var copies = new Copies();
        var old = QueueOf<First>(await copies.StartReadyAsync(static wetware => wetware.AddQueue<First>("q")));
        var next = QueueOf<AddsEnum>(await copies.StartReadyAsync(static wetware => wetware.AddQueue<AddsEnum>("q")));

        // Concurrent publishes share a batch.
        var first = await Task.WhenAll(Enumerable.Range(0, 8).Select(i => old.PublishAsync(new("a", i), Key(i), Stop).AsTask()));
        var again = await Task.WhenAll(
            Enumerable.Range(0, 8).Select(i => next.PublishAsync(new("a", i, Color.Red), Key(i), Stop).AsTask())
        );
        Assert.Equal(first.Select(static one => one.Offset), again.Select(static one => one.Offset));
        await ConflictsAsync(old.PublishAsync(new("a", 2), Key(1), Stop));
        await ConflictsAsync(next.PublishAsync(new("a", 2, Color.Red), Key(1), Stop));
        await ConflictsAsync(next.PublishAsync(new("a", 1, Color.Red), Key(1) with { Priority = 1 }, Stop));

        // Release 0.7.0 sends these bytes, without a header or a summary.
        var bytes = """{"Name":"a","Count":1,"Color":2}"""u8.ToArray();
        var untyped = await copies.Queues.FindAsync("q", Stop);
        await untyped.PublishAsync(bytes, Key(8), Stop);
        await next.PublishAsync(new("a", 1, Color.Blue), Key(8), Stop);
        await next.PublishAsync(new("a", 1, Color.Blue), Key(9), Stop);
        await untyped.PublishAsync(bytes, Key(9), Stop);
        await old.PublishAsync(new("a", 1), Key(9), Stop);
        await ConflictsAsync(next.PublishAsync(new("a", 1, Color.Red), Key(8), Stop));
        Assert.Equal(10UL, (await untyped.StatsAsync(Stop)).Accepted);

        static PublishOptions Key(int number) => new() { IdempotencyKey = $"{number}" };

        static async Task ConflictsAsync(ValueTask<PublishResult> publish) =>
            Assert.Equal(FailureReason.Conflict, (await Assert.ThrowsAnyAsync<WetwareException>(publish.AsTask)).Reason);
    }

    private static IMessageQueue<T> QueueOf<T>(IHost host) => host.Services.GetRequiredService<IMessageQueue<T>>();

    private sealed class Payer : JsonMachine<Box<int>, int, int, Box<Before.Status>>
    {
        public override Box<Before.Status> Query(int query) => new() { Value = Before.Status.Paid };

        protected override Box<Before.Status> Apply(int command)
        {
            Publish("q", Query(command));
            return Query(command);
        }
    }
}
