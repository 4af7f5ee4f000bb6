using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Tests.Queues;

/// <summary>An error about an oversized request names the limit, whichever component refuses the request.</summary>
public sealed class LimitNameTests(QueueNode shared) : IClassFixture<QueueNode>
{
    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    private WetwareSession Session => shared.Node.Session;

    [Fact]
    public async Task A_full_queue_names_its_own_limit()
    {
        var queue = await Session.Queues.OpenAsync("small", new QueueOptions(MessagesMax: 2), Limit);
        await queue.PublishAsync(new byte[1], default, Limit);
        await queue.PublishAsync(new byte[1], default, Limit);
        await ThrowsAsync("MessagesMax = 2", () => queue.PublishAsync(new byte[1], default, Limit).AsTask());
    }

    [Fact]
    public void The_limit_of_dedupe_keys_comes_with_advice()
    {
        var failure = QueueFailures.Explain(QueueStatus.QueueKeysFull, "q");
        Assert.Equal("KeysMax = 1073741824", failure.Limit?.ToString());
        Assert.Contains("--dedupe-for", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_delay_just_beyond_its_limit_names_it_and_the_lease_is_still_held()
    {
        var queue = await Session.Queues.OpenAsync("late", cancellationToken: Limit);
        await queue.PublishAsync(new byte[1], default, Limit);
        await foreach (var lease in queue.ConsumeAsync(cancellationToken: Limit))
        {
            await ThrowsAsync("TimeToLiveMillisecondsMax = 3153600000000", () =>
                lease.NackAsync(TimeSpan.FromDays(36_500) + TimeSpan.FromMilliseconds(0.5), Limit).AsTask()
            );
            await lease.AckAsync(Limit);
            break;
        }
    }

    [Fact]
    public async Task Whatever_is_larger_than_a_message_of_the_protocol_is_refused_and_the_connection_lives()
    {
        await using var client = await WetwareClient.ConnectAsync([$"{shared.Node.Addresses[0]}"], WetwareClientOptions.Default, Limit);
        var huge = new byte[65 << 20];
        await ThrowsAsync("FrameBytesMax = 67108864", () => client.Session.Processes.PutAsync(huge, Limit));
        await ThrowsAsync("TopicMessageBytesMax = 32768", () => client.Session.Topics.PublishAsync("t", huge, Limit));
        Assert.False(client.Closed.IsCompleted);
        await client.Session.Queues.OpenAsync("alive", cancellationToken: Limit);
    }

    /// <summary>A connection has room for one of the largest messages. Further ones wait in the client.</summary>
    [Fact]
    [Long]
    public async Task Large_programs_arrive_one_after_another()
    {
        await using var client = await WetwareClient.ConnectAsync([$"{shared.Node.Addresses[0]}"], WetwareClientOptions.Default, Limit);
        var ids = await Task.WhenAll(
            Enumerable.Range(0, 3).Select(i => client.Session.Processes.PutAsync(new byte[(60 << 20) + i], Limit))
        );
        Assert.Equal(3, ids.Distinct().Count());
        Assert.False(client.Closed.IsCompleted);
    }

    private static async Task ThrowsAsync(string limit, Func<Task> what)
    {
        var failure = await Assert.ThrowsAnyAsync<WetwareException>(what);
        Assert.Equal(limit, failure.Limit?.ToString());
    }
}
