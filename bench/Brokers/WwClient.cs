using System.Diagnostics;
using Wetware.Client;

namespace Wetware.Bench.Brokers;

/// <summary>
/// A client of Wetware with default options. It works with the libraries of any <see cref="WwBuild"/> of version 0.3.3 or later. Only
/// batches need a version after 0.3.3.
/// </summary>
internal sealed class WwClient(WetwareClient client, string name, MessageQueue queue, PartitionedQueue? partitions, bool isKeyed)
    : IPublisher,
        IKeyClient,
        IConsumer,
        IRequestClient
{
    private static readonly Lazy<ActivitySource> s_requests = new(RecordRequests);

    private IReadOnlyList<MessageQueue> Queues => partitions?.Partitions ?? [queue];

    public static async Task<IAsyncDisposable> ConnectAsync(
        string address,
        string name,
        int partitions,
        bool isKeyed,
        CancellationToken stop
    )
    {
        var client = await WetwareClient.ConnectAsync([address], WetwareClientOptions.Default, stop);
        var queues = client.Session.Queues;
        var parts =
            partitions > 1
                ? await queues
                    .Placed(QueuePlacement.Spread)
                    .OpenPartitionedAsync($"{name}{partitions}", partitions, cancellationToken: stop)
                : null;
        return new WwClient(client, name, await queues.OpenAsync(name, cancellationToken: stop), parts, isKeyed);
    }

    public Task PublishAsync(ReadOnlyMemory<byte> payload) =>
        (isKeyed ? Queues[Random.Shared.Next(Queues.Count)] : partitions?.Choose() ?? queue).PublishAsync(payload).AsTask();

    public Task PublishBatchAsync(ReadOnlyMemory<byte>[] payloads) => queue.PublishBatchAsync(payloads).AsTask();

    public async Task PublishTracedAsync(ReadOnlyMemory<byte> payload)
    {
        using var request = s_requests.Value.StartActivity("request") ?? throw new InvalidOperationException("the span is not recorded");
        await queue.PublishAsync(payload);
    }

    public async Task OpenAndPublishAsync(ReadOnlyMemory<byte> payload) =>
        await (await client.Session.Queues.OpenAsync(name)).PublishAsync(payload);

    public Task PurgeAsync() => Task.WhenAll(Queues.Select(static one => one.PurgeAsync()));

    public async Task<long> CountAsync() =>
        (await Task.WhenAll(Queues.Select(static one => one.StatsAsync()))).Sum(static stats => (long)(stats.Ready + stats.Leased));

    public Task ConsumeAsync(Action acked, CancellationToken stop) =>
        Parallel.ForEachAsync(
            queue.ConsumeAsync(new() { Prefetch = IConsumer.Prefetch / 2 }, stop),
            new ParallelOptions { MaxDegreeOfParallelism = IConsumer.Prefetch / 2 },
            async (lease, _) =>
            {
                await lease.AckAsync(CancellationToken.None);
                acked();
            }
        );

    public Task PutAsync(string key, ReadOnlyMemory<byte> value) => client.Session.Keys.PutAsync(key, value);

    public async Task<ReadOnlyMemory<byte>> GetAsync(string key) => (await client.Session.Keys.GetAsync(key))?.Value ?? default;

    public async Task<long> CountKeysAsync(string prefix) => await client.Session.Keys.ListAsync(prefix).LongCountAsync();

    public ValueTask DisposeAsync() => client.DisposeAsync();

    /// <summary>
    /// Creates a source of request spans that are all recorded, like an application that records its own spans but not Wetware's.
    /// </summary>
    public static ActivitySource RecordRequests()
    {
        var requests = new ActivitySource("bench");
        ActivitySource.AddActivityListener(
            new() { ShouldListenTo = source => source == requests, Sample = static (ref _) => ActivitySamplingResult.AllDataAndRecorded }
        );
        return requests;
    }
}
