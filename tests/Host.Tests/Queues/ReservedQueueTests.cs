using System.Text;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Sessions;
using Wetware.Protocol.Crawls;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Tests.Queues;

/// <summary>The queues of the cluster itself, for example for crawls and revocations, are out of reach for clients.</summary>
public sealed class ReservedQueueTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-test-").FullName;

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Clients_can_neither_find_nor_read_nor_change_them()
    {
        await using var node = await WetwareNode.StartAsync(WetwareOptions.Default with { DataFolder = _folder }, cancellationToken: Limit);
        await node.WhenReadyAsync(Limit);
        await using var client = await WetwareClient.ConnectAsync([node.Addresses[0].ToString()], WetwareClientOptions.Default, Limit);
        // The first crawl creates the queues for crawls. Its site never answers, because the end of a crawl deletes one of them.
        using var site = new System.Net.Sockets.TcpListener(System.Net.IPAddress.Loopback, 0);
        site.Start();
        await client.Session.Crawls.StartAsync(new CrawlRequest([$"http://{site.LocalEndpoint}/"]), cancellationToken: Limit);
        var own = await client.Session.Queues.OpenAsync("mine", cancellationToken: Limit);
        var commands = client.Session.Queues.Commands;
        Assert.Equal(["mine"], (await commands.QueryAsync(QueueQuery.Queues, Limit)).Queues.Select(static queue => queue.Name));
        Assert.True(own.Id.Value > 1, "the queues for crawls have lower numbers");

        await DeniedAsync(() => client.Session.Queues.OpenAsync(GrantText.Reserved + "revocations", cancellationToken: Limit));
        await DeniedAsync(() => commands.QueryAsync(QueueQuery.Find(GrantText.Reserved + "crawls"), Limit));
        for (var number = 1U; number < own.Id.Value; number++)
        {
            var queue = new QueueId(number);
            await DeniedAsync(() => commands.QueryAsync(QueueQuery.Scan(queue, 0, 10), Limit));
            await DeniedAsync(() => commands.QueryAsync(QueueQuery.Stats(queue), Limit));
            await DeniedAsync(() => commands.ExecuteAsync(QueueCommand.Lease(queue, 1, 1), Limit).AsTask());
            await DeniedAsync(() => commands.ExecuteAsync(QueueCommand.Purge(queue, 1), Limit).AsTask());
            await DeniedAsync(() => commands.ExecuteAsync(QueueCommand.DeleteQueue(queue), Limit).AsTask());
            var both = QueueCommand.Transact(QueueOperation.Enqueue(own.Id, Encoding.UTF8.GetBytes("a")), QueueOperation.Drop(queue, 0));
            await DeniedAsync(() => commands.ExecuteAsync(both, Limit).AsTask());
        }

        // Topics of the same names are reserved too.
        await DeniedAsync(() => client.Session.Topics.PublishAsync(GrantText.Reserved + "x", default, Limit));

        // A number without a queue could become the number of a reserved one.
        var unknown = QueueCommand.Transact(QueueOperation.Drop(new QueueId(own.Id.Value + 100), 0));
        Assert.Equal(FailureReason.NotFound, (await FailAsync(() => commands.ExecuteAsync(unknown, Limit).AsTask())).Reason);
    }

    private static async Task DeniedAsync(Func<Task> action)
    {
        var failure = await FailAsync(action);
        Assert.Equal(FailureReason.Denied, failure.Reason);
        Assert.EndsWith("is for nodes only: names with 'ww/' are reserved", failure.Message, StringComparison.Ordinal);
    }

    private static Task<WetwareException> FailAsync(Func<Task> action) => Assert.ThrowsAnyAsync<WetwareException>(action);
}
