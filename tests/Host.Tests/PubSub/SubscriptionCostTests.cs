using Wetware.Host.Services.PubSub;
using Wetware.Host.Tests.Processes;
using Wetware.Protocol.Wire;
using Wetware.Rpc;
using Wetware.Rpc.Transport;

namespace Wetware.Host.Tests.PubSub;

/// <summary>
/// Compares the bytes that a subscription is charged to a memory budget with the heap that it really takes. Runs alone, because the heap
/// belongs to the whole process.
/// </summary>
[Collection(nameof(QuotaTests))]
public sealed class SubscriptionCostTests(ITestOutputHelper output)
{
    private const int Count = 2_000;
    private const int Rounds = 3;

    /// <summary>What the connection charges for the call of a subscription, at least.</summary>
    private const int CallBytes = 2_048;

    [Fact]
    public async Task A_subscription_takes_no_more_than_its_charge_with_both_ends_together()
    {
        // Objects of earlier tests can become garbage during a round, and hide its cost.
        var rounds = new List<long>();
        while (rounds.Count < Rounds)
        {
            rounds.Add(await MeasureAsync());
        }

        output.WriteLine($"{string.Join(", ", rounds)} bytes each");
        Assert.InRange(rounds.Max(), 1, Host.Services.PubSub.Limits.SubscriptionBytes + CallBytes);
    }

    private static async Task<long> MeasureAsync()
    {
        var limit = TestContext.Current.CancellationToken;
        var hub = new TopicHub(static (_, _) => Task.CompletedTask);
        var (here, there) = Transports.InMemory();
        using var served = Router.Client.Serve(new RouterServer(hub, new(1, 1, TimeProvider.System), TestRights.All));
        await using var server = RpcConnection.Start(there, RpcOptions.Inline with { Bootstrap = served.Capability });
        await using var client = RpcConnection.Start(here);
        using var router = client.Bootstrap<Router.Client>();
        using var joined = router.Join("t", limit);
        await joined;
        var (topic, all) = (joined.Pipeline.Topic, new List<IDisposable>(Count));
        using var arrived = new CountdownEvent(Count);
        var before = GC.GetTotalMemory(forceFullCollection: true);
        for (var i = 0; i < Count; i++)
        {
            using var consumer = Topic.Consumer.Client.Serve(new Counting(arrived));
            all.Add(topic.Subscribe(consumer, ushort.MaxValue, limit));
        }

        using var name = topic.Name(limit);
        await name;
        hub.Deliver(new(new Wetware.Membership.Gossip.MessageId(1, 1), "t", new byte[100], default));
        Assert.True(arrived.Wait(TimeSpan.FromSeconds(60), limit));
        var each = (GC.GetTotalMemory(forceFullCollection: true) - before) / Count;
        all.ForEach(static one => one.Dispose());
        return each;
    }

    private sealed class Counting(CountdownEvent arrived) : Topic.Consumer.IServer
    {
        public ValueTask ConsumeAsync(CallContext<Topic.Consumer.ConsumeParams.Reader, StreamResult.Builder> call)
        {
            arrived.Signal();
            return ValueTask.CompletedTask;
        }
    }
}
