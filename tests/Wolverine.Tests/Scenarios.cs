using Wolverine;
using Wolverine.Transports;

namespace Wetware.Wolverine.Tests;

/// <summary>What applications do with any transport. Each line of the result is one outcome.</summary>
internal static class Scenarios
{
    private const int GroupSize = 10;

    public static readonly string[] Expected =
    [
        "plain: attempts 1",
        "context: attempts 1",
        "scheduled: attempts 1",
        "requeued: attempts 1 2 3",
        "retried: attempts 1 2 3",
        "mixed: attempts 1 2 3",
        "exhausted: attempts 1 2 3",
        "fatal: attempts 1",
        "buffered: attempts 1 2",
        "buffered fatal: attempts 1",
        "context: tenant north, correlation c-17, header größe=\"XL\"",
        "scheduled: not early True",
        "dead letters: buffered fatal, exhausted, fatal",
        "news: billing, shipping",
        "group a: a0 a1 a2 a3 a4 a5 a6 a7 a8 a9",
        "group b: b0 b1 b2 b3 b4 b5 b6 b7 b8 b9",
        "group c: c0 c1 c2 c3 c4 c5 c6 c7 c8 c9",
        "answer: 49",
    ];

    public static async Task<string[]> RunAsync(IBroker broker)
    {
        var (work, dead) = (new Journal(), new Journal { IsForgiving = true });
        await using var worker = await App.StartAsync(work, options =>
        {
            broker.Use(options);
            broker.Listen(options, "work");
            broker.Listen(options, "billing", topic: "news");
            broker.Listen(options, "shipping", topic: "news");
            broker.ListenBuffered(options, "buffered");
            broker.ListenInGroups(options, "groups");
        });
        await using var sender = await App.StartAsync(dead, options =>
        {
            broker.Use(options);
            broker.Listen(options, DeadLetterQueueConstants.DefaultQueueName);
        });

        var due = DateTimeOffset.UtcNow.AddMilliseconds(500);
        var context = new DeliveryOptions { TenantId = "north", CorrelationId = "c-17" }.WithHeader("größe", "\"XL\"");
        (string Queue, Note Note, DeliveryOptions? Options)[] sent =
        [
            ("work", new("plain"), null),
            ("work", new("context"), context),
            ("work", new("scheduled"), new() { ScheduledTime = due }),
            ("work", new("requeued", Failure.Requeue, 2), null),
            ("work", new("retried", Failure.RetryLater, 2), null),
            ("work", new("mixed", Failure.RetryNowThenRequeue, 2), null),
            ("work", new("exhausted", Failure.Requeue, 99), null),
            ("work", new("fatal", Failure.Fatal, 99), null),
            ("buffered", new("buffered", Failure.Requeue, 1), null),
            ("buffered", new("buffered fatal", Failure.Fatal, 99), null),
        ];
        foreach (var (queue, note, options) in sent)
        {
            await sender.SendAsync(broker.Queue(queue), note, options);
        }

        await sender.SendAsync(broker.Topic("news"), new("news"));
        string[] groups = ["a", "b", "c"];
        for (var i = 0; i < GroupSize * groups.Length; i++)
        {
            var group = groups[i % groups.Length];
            await sender.SendAsync(broker.Queue("groups"), new($"{group}{i / groups.Length}"), new() { GroupId = group });
        }

        var answer = await sender
            .Bus.EndpointFor(broker.Queue("work"))
            .InvokeAsync<Answer>(new Question(7), default, TimeSpan.FromMinutes(1));
        const int Attempts = 19;
        const int Subscribers = 2;
        await work.ReachesAsync(Attempts + Subscribers + (GroupSize * groups.Length));
        await dead.ReachesAsync(3);
        await worker.DisposeAsync();
        await sender.DisposeAsync();

        var byText = work.Entries.ToLookup(static entry => entry.Text);
        var seen = byText["context"].First().Envelope;
        return
        [
            .. sent.Select(one =>
                $"{one.Note.Text}: attempts {string.Join(' ', byText[one.Note.Text].Select(static entry => entry.Attempt))}"
            ),
            $"context: tenant {seen.TenantId}, correlation {seen.CorrelationId}, header größe={seen.Headers["größe"]}",
            $"scheduled: not early {byText["scheduled"].First().Time >= due.AddMilliseconds(-1)}",
            $"dead letters: {Sorted(dead.Entries.Select(static entry => entry.Text))}",
            $"news: {Sorted(byText["news"].Select(static entry => entry.Envelope.Destination!.Segments[^1]))}",
            .. groups.Select(group =>
                $"group {group}: {string.Join(' ', work.Entries.Where(entry => entry.Text[..^1] == group).Select(static entry => entry.Text))}"
            ),
            $"answer: {answer.Square}",
        ];

        static string Sorted(IEnumerable<string> texts) => string.Join(", ", texts.Order(StringComparer.Ordinal));
    }
}
