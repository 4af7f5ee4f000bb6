using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Routing;

namespace Wetware.Host.Tests.Hosting;

/// <summary>Calls, loops and streams end with the node or client of their session.</summary>
public sealed class DisposalTests : IDisposable
{
    /// <summary>Shorter than the outage for which calls are repeated, so that a call that ends by its timeout fails the test.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(45);
    private static readonly TimeSpan s_long = TimeSpan.FromMinutes(10);
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-disposal-").FullName;

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData(true, "the node has stopped")]
    [InlineData(false, "the client is disposed")]
    public async Task Whatever_waits_fails_and_later_calls_say_why(bool isNode, string reason)
    {
        await using var node = await WetwareNode.StartAsync(WetwareOptions.Default with { DataFolder = _folder }, cancellationToken: Limit);
        await using var client = await WetwareClient.ConnectAsync([node.Addresses[0].ToString()], WetwareClientOptions.Default, Limit);
        var session = isNode ? node.Session : client.Session;
        var queue = await session.Queues.OpenAsync("q", cancellationToken: Limit);
        var partitioned = await session.Queues.OpenPartitionedAsync("p", 2, cancellationToken: Limit);
        using var subscription = await session.Topics.SubscribeAsync("t", cancellationToken: Limit);
        using var empty = await session.Channels.MakeAsync(cancellationToken: Limit);
        using var full = await session.Channels.MakeAsync(cancellationToken: Limit);
        var busy = await session.Queues.OpenAsync("busy", cancellationToken: Limit);
        await busy.PublishAsync(new byte[1], cancellationToken: Limit);
        var handling = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var patient = new HandlerOptions
        {
            Prefetch = 0,
            Visibility = s_long,
            DrainTimeout = s_long,
            OnError = static _ => { },
        };
        await using var held = await session.Locks.AcquireAsync("l", new() { TimeToLive = s_long }, Limit);
        var waits = new Dictionary<string, Task>(StringComparer.Ordinal)
        {
            ["consume"] = DrainAsync(queue.ConsumeAsync(cancellationToken: Limit)),
            ["consume partitions"] = DrainAsync(partitioned.ConsumeAsync(cancellationToken: Limit)),
            ["handler"] = busy.ProcessAsync(
                (_, lost) => new(Task.Delay(handling.TrySetResult() ? Timeout.Infinite : 0, lost)),
                patient,
                Limit
            ),
            ["lock"] = session.Locks.AcquireAsync("l", cancellationToken: Limit),
            ["follow"] = DrainAsync(queue.FollowAsync(cancellationToken: Limit)),
            ["watch"] = DrainAsync(session.Keys.WatchAsync(cancellationToken: Limit)),
            ["members"] = DrainAsync(session.FollowAsync(Query.All, Limit)),
            ["topic"] = DrainAsync(subscription.ReadAsync(Limit)),
            ["receive"] = empty.ReceiveAsync(Limit),
            ["send"] = full.SendAsync(new byte[1], Limit),
        };
        await handling.Task.WaitAsync(Limit);

        await (isNode ? node.DisposeAsync() : client.DisposeAsync());
        foreach (var (name, wait) in waits)
        {
            var failure = await Record.ExceptionAsync(() => wait.WaitAsync(s_patience, Limit));
            Assert.True(
                failure is WetwareException or ObjectDisposedException && failure.Message.Contains(reason, StringComparison.Ordinal),
                $"{name}: {failure}"
            );
        }

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.Delay(s_patience, held.Lost));
        Func<Task>[] later =
        [
            () => queue.PublishAsync(new byte[1], cancellationToken: Limit).AsTask(),
            () => session.Keys.GetAsync("k", Limit),
            () => session.Topics.PublishAsync("t", new byte[1], Limit),
            () => Task.FromResult(session.GetService<Samples.Echo.Echo.Client>("echo")),
            () => session.StatusAsync(Limit),
            () => session.Machines.Get("m").ExecuteAsync([], Limit).AsTask(),
            () => session.Machines.Get("m").QueryAsync([], Limit),
            () => session.Machines.ListAsync(Limit),
            () => session.Locks.AcquireAsync("l", cancellationToken: Limit),
            () => session.Groups.ListAsync(Limit),
            () => session.Anchors.ListAsync(cancellationToken: Limit),
            () => session.Processes.ListAsync(Limit),
            () => session.OpenBackupAsync(cancellationToken: Limit),
            () => isNode ? node.WhenReadyAsync(Limit) : client.OpenSessionAsync([], Limit),
        ];
        foreach (var call in later)
        {
            Assert.Equal(reason, (await Assert.ThrowsAsync<ObjectDisposedException>(call)).Message);
        }
    }

    [Fact]
    public async Task Calls_that_wait_for_a_node_name_the_disposal_and_not_its_loss()
    {
        await using var node = await WetwareNode.StartAsync(WetwareOptions.Default with { DataFolder = _folder }, cancellationToken: Limit);
        await using var client = await WetwareClient.ConnectAsync([node.Addresses[0].ToString()], WetwareClientOptions.Default, Limit);
        var session = client.Session;
        await session.Keys.PutAsync("k", new byte[1], cancellationToken: Limit);
        await node.DisposeAsync();
        await client.Closed.WaitAsync(s_patience, Limit);
        Task[] waits =
        [
            session.Keys.GetAsync("k", Limit),
            session.Keys.PutAsync("k", new byte[1], cancellationToken: Limit),
            DrainAsync(session.Keys.WatchAsync(cancellationToken: Limit)),
            DrainAsync(session.QueryAsync(Query.All, Limit)),
        ];

        await client.DisposeAsync();
        await Assert.AllAsync(waits, static async wait =>
        {
            var failure = await Record.ExceptionAsync(() => wait.WaitAsync(s_patience, Limit));
            Assert.True(failure?.Message.Contains("the client is disposed", StringComparison.Ordinal), $"{failure}");
        });
    }

    private static async Task DrainAsync<T>(IAsyncEnumerable<T> items) => await items.CountAsync(Limit);
}
