using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Core.Multiformats;
using Wetware.Membership.Gossip;
using Wetware.Membership.Routing;
using Wetware.Protocol.Queues;
using Wetware.Protocol.Routing;

namespace Wetware.Cli.Tests.Packages;

/// <summary>The code that the guides quote. It is here so that it is compiled.</summary>
public static class GuideSnippets
{
    public static async Task ConsumeAsync(string[] addresses)
    {
        await using var client = await WetwareClient.ConnectAsync(addresses, WetwareClientOptions.Default);
        var orders = await client.Session.Queues.OpenAsync("orders");
        var bills = await client.Session.Queues.OpenAsync("bills");
        await orders.PublishPooledAsync("tea"u8.ToArray());
        await orders.ProcessAsync(
            async (order, token) =>
            {
                await client.Session.Queues.Transaction().Ack(order.Lease).Publish(bills, Bill(order.Payload)).CommitAsync(token);
            }
        );
    }

    public static async Task PartitionAsync(WetwareClient client, byte[] order, string customer)
    {
        var orders = await client.Session.Queues.OpenPartitionedAsync("orders", partitions: 8);
        await orders.PublishPooledAsync(order, new PublishOptions { Group = customer });
        await orders.ProcessAsync(async (message, token) => await Console.Out.WriteLineAsync($"{message.Offset}".AsMemory(), token));
    }

    public static async Task ReadAsync(WetwareClient client, MessageQueue bills)
    {
        var news = await client.Session.Queues.OpenAsync("news", new QueueOptions { RetentionMilliseconds = 7 * 86_400_000 });
        var reader = await client.Session.Queues.OpenReaderAsync(news, "billing");
        await foreach (var message in reader.ReadAsync())
        {
            await reader.CommitAsync(message.Offset, client.Session.Queues.Transaction().Publish(bills, Bill(message.Payload)));
        }
    }

    public static async Task WatchAsync(WetwareClient client)
    {
        var keys = client.Session.Keys;
        var revision = await keys.PutAsync("config/color", "blue"u8.ToArray());
        await keys.PutAsync("config/color", "green"u8.ToArray(), new PutOptions { ExpectedRevision = revision });
        await foreach (var change in keys.WatchAsync("config/"))
        {
            Console.WriteLine(change.Key);
        }
    }

    public static async Task CrossGroupsAsync(WetwareSession session, MessageQueue orders, MessageQueue bills, Lease lease, byte[] id)
    {
        var bill = Bill(lease.Payload);
        await session.Queues.Transaction(orders.Group).Ack(lease).Put("last", id).Publish(bills, bill).CommitAsync();
    }

    public static async Task SendAsync(WetwareSession session, PeerId peer, byte[] bytes)
    {
        using var jobs = await session.Channels.MakeAtAsync($"/{peer}/jobs", items: 16); // anywhere
        using var same = await session.Channels.OpenAsync($"/{peer}/jobs"); // anywhere else
        await jobs.SendAsync(bytes);
        using var item = await same.ReceiveAsync(); // item.Data, or item.Capability
        await foreach (var each in same.ReceiveAllAsync())
        {
            each.Dispose(); // until the channel is closed and empty
        }

        using var sendOnly = await jobs.RestrictAsync(ChannelRights.Send); // a reference that can do nothing else
        using var listed = await session.Services.ProvideAsync(ServiceLocation.Of("resize", sendOnly.Capability));
        using var search = session.Services.Find("resize");
        await foreach (var found in search.ReadAsync())
        {
            found.Dispose(); // after you have used RemoteChannel.From(found.Location.Capability!)
        }
    }

    public static async Task ListNodesAsync(WetwareSession session)
    {
        if (QueryParser.TryParse("WHERE cores>=8", out var query, out _))
        {
            await foreach (var node in session.QueryAsync(query))
            {
                Console.WriteLine($"{node.Peer} {string.Join(' ', node.Meta)}");
            }
        }
    }

    public static void Gossip(ulong random, ulong unixMicroseconds, ulong monotonicMilliseconds)
    {
        using var key = PeerKey.Create(); // or PeerKey.FromPem(text)
        var profile = Profile.Create(key.Peer, "host-1", ["region=eu"], [Multiaddr.Parse("/ip4/10.0.0.1/tcp/2020")]);
        var node = new GossipEndpoint(
            new GossipIdentity
            {
                Key = key,
                Namespace = "ww",
                Server = new ServerId(random),
                Profile = profile,
                FirstSeq = unixMicroseconds,
            },
            GossipOptions.Default,
            seed: random,
            now: monotonicMilliseconds
        );
        node.AddSeed(Multiaddr.Parse("/ip4/10.0.0.2/tcp/2020"));
    }

    public static void Export()
    {
        using var traces = Sdk.CreateTracerProviderBuilder().AddSource(WetwareTelemetry.Name).AddOtlpExporter().Build();
        using var metrics = Sdk.CreateMeterProviderBuilder().AddMeter(WetwareTelemetry.Name).AddOtlpExporter().Build();
    }

    private static byte[] Bill(ReadOnlyMemory<byte> order) => order.ToArray();
}
