using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Sessions;

namespace Wetware.Host.Tests.Queues;

/// <summary>The rights, quotas and storage of subscribers, on one node. The drills of <c>fuzz cluster</c> have the failures.</summary>
[Simulated]
public sealed class SubscriptionTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-subscriptions-").FullName;

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Subscribing_needs_to_consume_the_source_and_to_publish_to_the_subscriber()
    {
        await using var node = await StartAsync();
        await FailsAsync(FailureReason.Denied, SubscribeAsync(As(node, "queues.publish=events", "queues=events.a"), "events.a"));
        await FailsAsync(FailureReason.Denied, SubscribeAsync(As(node, "queues=events", "queues.consume=events.a"), "events.a"));
        var subscriber = As(node, "queues.consume=events", "queues.publish=events.a");
        await SubscribeAsync(subscriber, "events.a");

        await (await As(node, "queues.publish=events").Queues.FindAsync("events", Limit)).PublishAsync("a"u8.ToArray(), default, Limit);
        Assert.Equal(1UL, (await node.Session.Queues.DescribeAsync("events.a", Limit)).Stats.Ready);

        await FailsAsync(FailureReason.Denied, UnsubscribeAsync(subscriber));
        await UnsubscribeAsync(As(node, "queues.manage=events"));

        static async Task UnsubscribeAsync(WetwareSession session) =>
            await Subscriptions.RemoveAsync(await session.Queues.FindPartitionedAsync("events", Limit), "events.a", Limit);
    }

    [Fact]
    public async Task Subscribers_cannot_form_a_circle()
    {
        await using var node = await StartAsync();
        await SubscribeAsync(node.Session, "events.a");
        await FailsAsync(FailureReason.Invalid, SubscribeAsync(node.Session, "events", source: "events.a"));
    }

    [Fact]
    [NeedsVirtualTime]
    public async Task The_copies_count_towards_the_quota_of_their_publisher()
    {
        await using var node = await StartAsync();
        await SubscribeAsync(node.Session, "events.a");
        await SubscribeAsync(node.Session, "events.b");
        var tenant = As(node, "queues=events", "queues.bytes-max=2000");
        var events = await tenant.Queues.FindAsync("events", Limit);
        await events.PublishAsync(new byte[1_000], default, Limit);
        await FailsAsync(FailureReason.Exhausted, events.PublishAsync(new byte[1_000], default, Limit).AsTask());

        await tenant.Recurring.SetAsync(
            new()
            {
                Name = "tick",
                Queue = "events",
                Interval = TimeSpan.FromSeconds(1),
            },
            Limit
        );
        await Eventually.TrueAsync(async () => (await tenant.Recurring.GetAsync("tick", Limit))!.Problem is not null);
        Assert.Equal(1UL, (await node.Session.Queues.DescribeAsync("events.a", Limit)).Stats.Ready);
    }

    [Fact]
    public async Task Each_copy_of_the_largest_message_survives_a_restart_and_the_removal_of_the_other()
    {
        var payload = new byte[Protocol.Queues.QueueLimits.PayloadBytesMax];
        new Random(1).NextBytes(payload);
        await using (var node = await StartAsync())
        {
            await SubscribeAsync(node.Session, "events.a");
            await SubscribeAsync(node.Session, "events.b");
            await (await node.Session.Queues.FindAsync("events", Limit)).PublishAsync(payload, default, Limit);
            await node.Session.Queues.DeleteAsync("events.a", Limit);
        }

        await using var again = await StartAsync();
        Assert.Equal(["events.b"], Subscriptions.NamesOf(await again.Session.Queues.DescribeAsync("events", Limit)));
        var copy = await (await again.Session.Queues.FindAsync("events.b", Limit)).ScanAsync(cancellationToken: Limit).SingleAsync(Limit);
        Assert.True(copy.Payload.Span.SequenceEqual(payload));
    }

    private static async Task SubscribeAsync(WetwareSession session, string subscriber, string source = "events") =>
        await Subscriptions.AddAsync(
            session.Queues.Commands,
            [(await session.Queues.DescribeAsync(source, Limit), [await session.Queues.DescribeAsync(subscriber, Limit)])],
            Limit
        );

    private static WetwareSession As(WetwareNode node, params string[] grants) =>
        new(node.Running!.Services.OpenSession(new(PeerId.None, SessionGrant.Parse(grants), "the test")));

    private static async Task FailsAsync(FailureReason reason, Task call) =>
        Assert.Equal(reason, (await Assert.ThrowsAnyAsync<WetwareException>(() => call)).Reason);

    private async Task<WetwareNode> StartAsync()
    {
        var node = await WetwareNode.StartAsync(WetwareOptions.Default with { DataFolder = _folder }, cancellationToken: Limit);
        foreach (var name in new[] { "events", "events.a", "events.b" })
        {
            await node.Session.Queues.OpenAsync(name, cancellationToken: Limit);
        }

        return node;
    }
}
