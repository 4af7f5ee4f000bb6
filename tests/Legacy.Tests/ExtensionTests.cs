using Wetware.Client;
using Wetware.Crawler.Fetch;
using Wetware.Host;
using Wetware.Protocol.Queues;

namespace Wetware.Legacy.Tests;

/// <summary>The extension members behave as the members of commit 11057b5 did.</summary>
[Long]
public sealed class ExtensionTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-legacy-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task A_topic_is_found_and_reports_its_limit_as_full()
    {
        var token = TestContext.Current.CancellationToken;
        await using var node = await WetwareNode.StartAsync(WetwareOptions.Default with { DataFolder = _folder }, cancellation: token);
        var queues = node.Session.Queues;
        var topic = (await queues.ExecuteAsync(QueueCommand.CreateTopic("one", new QueueOptions(MessagesMax: 1)), token)).Topic;
        var enqueue = QueueCommand.Transact(QueueOperation.Enqueue(topic, "a"u8.ToArray()));

        Assert.Equal(QueueStatus.Ok, (await queues.ExecuteAsync(enqueue, token)).Status);
        Assert.Equal(QueueStatus.Full, (await queues.ExecuteAsync(enqueue, token)).Status);
        Assert.Equal(topic, (await queues.QueryAsync(QueueQuery.Find("one"), token)).Topic);
        Assert.Equal(QueueStatus.TopicUnknown, (await queues.QueryAsync(QueueQuery.Find("two"), token)).Status);
        var (listed, _, stats) = (await queues.QueryAsync(QueueQuery.Topics, token)).Topics.Single(static info => info.Name == "one");
        Assert.Equal((topic, 1UL), (listed, stats.Ready));
    }

    [Fact]
    public async Task A_command_that_no_node_answers_throws_the_old_exception()
    {
        var token = TestContext.Current.CancellationToken;
        var options = WetwareOptions.Default with { DataFolder = _folder, Listen = ["/ip4/127.0.0.1/tcp/0"] };
        await using var node = await WetwareNode.StartAsync(options, cancellation: token);
        var impatient = WetwareClientOptions.Default with { OutageMax = TimeSpan.FromSeconds(1) };
        await using var client = await WetwareClient.ConnectAsync([node.Addresses[0].ToString()], impatient, token);
        await node.StopAsync(token);

        var create = QueueCommand.CreateTopic("one", QueueOptions.Default);
        await Assert.ThrowsAsync<QueueUnavailableException>(async () => await client.Session.Queues.ExecuteAsync(create, token));
    }
}
