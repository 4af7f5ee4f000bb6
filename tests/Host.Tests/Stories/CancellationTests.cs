using System.Net;
using System.Net.Sockets;
using System.Reflection;
using Wetware.Client;
using Wetware.Core.Multiformats;
using Wetware.Host.Tests.Queues;
using Wetware.Protocol.Crawls;
using Wetware.Protocol.Queues;
using Wetware.Protocol.Routing;
using Wetware.Rpc;

namespace Wetware.Host.Tests.Stories;

/// <summary>
/// A canceled call throws an <see cref="OperationCanceledException"/> with the caller's token, whatever the call was doing.
/// </summary>
[Long]
public sealed class CancellationTests(QueueNode shared) : IClassFixture<QueueNode>
{
    private static readonly TimeSpan s_moment = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(30);

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    private WetwareSession Session => shared.Node.Session;

    [Fact]
    public async Task A_token_ends_a_read_of_an_embedded_node_that_has_no_quorum()
    {
        await using var cluster = await ClusterSteps.MeetAsync(2, WetwareOptions.Default with { ProposalTimeout = 4 * s_patience });
        var (node, keys) = (cluster.Nodes[0], cluster.Nodes[0].Session.Keys);
        for (var changed = node.GroupsChanged; node.Groups[0].Voters.Length < 2; changed = node.GroupsChanged)
        {
            await changed.WaitAsync(s_patience, Limit);
        }

        await keys.PutAsync("a", "b"u8.ToArray(), cancellationToken: Limit);
        await cluster.Nodes[1].StopAsync(Limit);
        using var soon = new CancellationTokenSource(s_moment);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => keys.GetAsync("a", soon.Token).WaitAsync(s_patience, Limit));
    }

    [Fact]
    public async Task Every_method_of_the_client_heeds_a_token_that_is_cancelled_already()
    {
        var queue = await Session.Queues.OpenAsync("cancelled", cancellationToken: Limit);
        await queue.PublishAsync("a"u8.ToArray(), default, Limit);
        using var channel = await Session.Channels.MakeAsync(cancellationToken: Limit);
        using var subscription = await Session.Topics.SubscribeAsync("t", cancellationToken: Limit);
        using var search = Session.Services.Find("s");
        using var registration = await Session.Services.ProvideAsync(ServiceLocation.AtAnchor("s", "/x"), cancellationToken: Limit);
        using var cancelled = new CancellationTokenSource();
        await cancelled.CancelAsync();
        await foreach (var lease in queue.ConsumeAsync(cancellationToken: Limit))
        {
            object[] targets =
            [
                Session,
                Session.Queues,
                Session.Queues.Commands,
                Session.Queues.Transaction().Ack(lease),
                Session.Crawls,
                Session.Processes,
                Session.Topics,
                Session.Anchors,
                Session.Channels,
                Session.Services,
                Session.Members,
                queue,
                channel,
                subscription,
                search,
                registration,
                lease,
            ];
            var count = 0;
            foreach (var (target, method) in targets.SelectMany(Cancellable))
            {
                var what = $"{target.GetType().Name}.{method.Name}";
                var failure = await Record.ExceptionAsync(() => InvokeAsync(target, method, channel, queue, cancelled.Token));
                Assert.True(
                    failure is OperationCanceledException canceled && canceled.CancellationToken == cancelled.Token,
                    $"{what} ended with {failure?.ToString() ?? "success"}"
                );
                count++;
            }

            Assert.True(count > 40, $"only {count} methods were found");

            // The lease is still valid, because none of the calls had an effect.
            await lease.AckAsync(Limit);
            break;
        }
    }

    private static IEnumerable<(object Target, MethodInfo Method)> Cancellable(object target) =>
        from method in target.GetType().GetMethods(BindingFlags.Public | BindingFlags.Instance | BindingFlags.DeclaredOnly)
        let parameters = method.GetParameters()
        where !method.IsGenericMethod && parameters.Any(IsToken)
        where !parameters.Any(static parameter => parameter.ParameterType == typeof(RemoteProcess))
        // Reflection cannot pass a span.
        where !parameters.Any(static parameter => parameter.ParameterType.IsByRefLike)
        // ProcessAsync does not throw when it is cancelled: it drains its running handlers, and returns.
        where method.Name != nameof(MessageQueue.ProcessAsync)
        select (target, method);

    [Fact]
    public async Task Waiting_calls_can_be_cancelled()
    {
        var empty = await Session.Queues.OpenAsync("empty", cancellationToken: Limit);
        using var channel = await Session.Channels.MakeAsync(cancellationToken: Limit);
        using var subscription = await Session.Topics.SubscribeAsync("silence", cancellationToken: Limit);
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        var address = $"/ip4/127.0.0.1/tcp/{((IPEndPoint)silent.LocalEndpoint).Port}";
        var folder = Directory.CreateTempSubdirectory("ww-cancel-").FullName;
        try
        {
            await CancelAsync(token => DrainAsync(empty.ConsumeAsync(cancellationToken: token)));
            await CancelAsync(token => channel.ReceiveAsync(token));
            await CancelAsync(token => channel.SendAsync("a"u8.ToArray(), token));
            await CancelAsync(token => DrainAsync(subscription.ReadAsync(token)));
            await CancelAsync(token => DrainAsync(Session.FollowAsync(Query.All, token)));
            await CancelAsync(token => WetwareClient.ConnectAsync([address], WetwareClientOptions.Default, token));
            await CancelAsync(token =>
                WetwareNode.StartAsync(WetwareOptions.Default with { DataFolder = folder, Join = [address] }, null, token)
            );
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static async Task CancelAsync(Func<CancellationToken, Task> wait)
    {
        using var stop = new CancellationTokenSource(s_moment);
        var failure = await Assert.ThrowsAnyAsync<OperationCanceledException>(() => wait(stop.Token).WaitAsync(s_patience, Limit));
        Assert.Equal(stop.Token, failure.CancellationToken);
    }

    private static async Task DrainAsync<T>(IAsyncEnumerable<T> items)
    {
        await foreach (var _ in items) { }
    }

    private static bool IsToken(ParameterInfo parameter) => parameter.ParameterType == typeof(CancellationToken);

    private static async Task InvokeAsync(
        object target,
        MethodInfo method,
        RemoteChannel channel,
        MessageQueue queue,
        CancellationToken token
    )
    {
        var result = method.Invoke(
            target,
            BindingFlags.DoNotWrapExceptions,
            null,
            [
                .. method
                    .GetParameters()
                    .Select(parameter =>
                        IsToken(parameter) ? token
                        : parameter.ParameterType == typeof(RemoteChannel) ? channel
                        : parameter.ParameterType == typeof(MessageQueue) ? queue
                        : parameter.ParameterType == typeof(Capability) ? channel.Capability
                        : parameter.Name == "group" && parameter.ParameterType == typeof(string) ? "readers"
                        : Argument(parameter)
                    ),
            ],
            null
        )!;
        if (result is Task task)
        {
            await task;
        }
        else if (result.GetType().GetMethod("AsTask") is { } asTask)
        {
            await (Task)asTask.Invoke(result, null)!;
        }
        else
        {
            var items = result.GetType().GetInterfaces().Single(static type => type.Name == "IAsyncEnumerable`1").GetGenericArguments();
            await (Task)
                typeof(CancellationTests)
                    .GetMethod(nameof(DrainAsync), BindingFlags.NonPublic | BindingFlags.Static)!
                    .MakeGenericMethod(items)
                    .Invoke(null, [result])!;
        }
    }

    private static object? Argument(ParameterInfo parameter) =>
        parameter.ParameterType switch
        {
            var type when type == typeof(string) => "/x",
            var type when type == typeof(Query) => Query.All,
            var type when type == typeof(QueueCommand) => QueueCommand.Tick,
            var type when type == typeof(QueueQuery) => QueueQuery.Queues,
            var type when type == typeof(ProcessRequest) => new ProcessRequest(),
            var type when type == typeof(CrawlRequest) => new CrawlRequest(["http://127.0.0.1/"]),
            var type when type == typeof(ServiceLocation) => ServiceLocation.AtAnchor("s", "/x"),
            var type when type == typeof(int) => parameter.HasDefaultValue ? parameter.DefaultValue : 1,
            var type when type == typeof(Cid) => Cid.Of([]),
            var type when type == typeof(Func<QueueOptions, QueueOptions>) => static (QueueOptions options) => options,
            var type when type == typeof(Action<SkippedMessages>) => static (SkippedMessages _) => { },
            var type when type == typeof(Func<ClusterRecordView, bool>) => new Func<ClusterRecordView, bool>(static _ => true),
            var type when type == typeof(IReadOnlyList<ReadOnlyMemory<byte>>) => new ReadOnlyMemory<byte>[1],
            var type when type.IsValueType => Activator.CreateInstance(type),
            _ => null,
        };
}
