using System.Buffers;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Queues;
using Wetware.Protocol.Routing;

namespace Wetware.Host.Tests.Queues;

/// <summary>The overloads for spans, buffer writers and batches, in the node's process and through a client.</summary>
public sealed class PooledCallTests(QueueNode shared) : IClassFixture<QueueNode>, IAsyncDisposable
{
    private const int Callers = 100;
    private readonly string _name = $"q{Guid.NewGuid():N}";
    private WetwareClient? _client;

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _client?.DisposeAsync() ?? default;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_span_can_be_reused_before_its_call_ends(bool isRemote)
    {
        var session = await SessionAsync(isRemote);
        var (queue, scratch) = (await session.Queues.OpenAsync(_name, cancellationToken: Limit), new byte[Payload(Callers).Length]);
        var calls = new List<(Task<PublishResult> Publish, Task<ulong> Put)>();
        for (var i = 0; i < Callers; i++)
        {
            var span = scratch.AsSpan(0, Payload(i).Length);
            Payload(i).CopyTo(span);
            calls.Add((queue.PublishAsync(span).AsTask(), session.Keys.PutAsync($"{_name}/{i}", span).AsTask()));
            span.Clear();
        }

        var published = await Task.WhenAll(calls.Select(static call => call.Publish));
        var stored = await ReadAsync(queue);
        Assert.Equal(Callers, stored.Count);
        for (var i = 0; i < Callers; i++)
        {
            Assert.Equal(Payload(i), stored[(int)published[i].Offset]);
            var value = new ArrayBufferWriter<byte>();
            value.Write("x"u8);
            Assert.Equal(await calls[i].Put, await session.Keys.GetAsync($"{_name}/{i}", value, Limit));
            Assert.Equal(0UL, await session.Keys.GetAsync($"{_name}/absent", value, Limit));
            Assert.Equal(Payload(i).Prepend((byte)'x'), value.WrittenSpan.ToArray());
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_batch_is_published_in_order_or_not_at_all(bool isRemote)
    {
        var queue = await (await SessionAsync(isRemote)).Queues.OpenAsync(_name, new QueueOptions(MessagesMax: Callers + 1), Limit);
        var payloads = Enumerable.Range(0, Callers).Select(static i => (ReadOnlyMemory<byte>)Payload(i)).ToArray();
        var results = new PublishResult[Callers];
        await queue.PublishBatchAsync([]);
        await queue.PublishBatchAsync(payloads, results);
        Assert.Equal(Enumerable.Range(0, Callers).Select(static i => new PublishResult(PublishOutcome.Accepted, (ulong)i)), results);

        await Assert.ThrowsAnyAsync<WetwareException>(() => queue.PublishBatchAsync(payloads[..2]).AsTask());
        await Assert.ThrowsAsync<ArgumentException>(() => queue.PublishBatchAsync(payloads, results.AsMemory(1)).AsTask());
        var tooMany = queue.PublishBatchAsync(new ReadOnlyMemory<byte>[QueueLimits.OperationsMax + 1]).AsTask();
        Assert.Equal(FailureReason.TooLarge, (await Assert.ThrowsAnyAsync<WetwareException>(() => tooMany)).Reason);
        Assert.Equal(Enumerable.Range(0, Callers).Select(Payload), await ReadAsync(queue));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_query_shows_each_record_to_its_callback(bool isRemote)
    {
        var (session, seen) = (await SessionAsync(isRemote), new HashSet<PeerId>());
        Assert.Equal(1, await session.QueryAsync(Query.All, record => seen.Add(record.Peer), Limit));
        Assert.Equal(shared.Node.Peer, Assert.Single(seen));
    }

    [Fact]
    public async Task A_second_await_says_what_to_do_and_leaves_the_next_use_alone()
    {
        var source = new Core.Threading.Completion<int>();
        var first = source.Task;
        source.SetResult(1);
        source.Resume();
        Assert.Equal(1, await first);
        source.SetResult(2);
        source.Resume();
        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(async () => await first);
        Assert.Contains("AsTask()", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(2, await source.Task);
    }

    private static byte[] Payload(int number) => [.. Enumerable.Repeat((byte)number, number * 13)];

    private static ValueTask<List<byte[]>> ReadAsync(MessageQueue queue) =>
        queue.ScanAsync(cancellationToken: Limit).Select(static message => message.Payload.ToArray()).ToListAsync(Limit);

    private async Task<WetwareSession> SessionAsync(bool isRemote)
    {
        string[] addresses = [shared.Node.Addresses[0].ToString()];
        _client = isRemote ? await WetwareClient.ConnectAsync(addresses, WetwareClientOptions.Default, Limit) : null;
        return _client?.Session ?? shared.Node.Session;
    }
}
