using Wetware.Bench.Start;
using Wetware.Client;
using Wetware.Protocol.Members;

namespace Wetware.Bench.Brokers;

/// <summary>Three nodes of Wetware with default options, so with TLS.</summary>
/// <param name="folder">Holds their data.</param>
/// <param name="program">Another build of <c>ww</c>, or null for this one.</param>
internal sealed class WwBroker(TemporaryFolder folder, string? program) : IBroker
{
    private const int Nodes = 3;
    private readonly List<Child> _nodes = [];
    private readonly List<string> _addresses = [];

    public string Name => program ?? "Wetware";

    public IReadOnlyList<string> Addresses => _addresses;

    public bool HasLeases => true;

    public bool HasKeys => true;

    /// <summary>The partitions of the queue for new clients, which publish to them in turn.</summary>
    public int Partitions { get; set; } = 1;

    /// <summary>Whether new clients choose a partition at random for each message, as keys do.</summary>
    public bool IsKeyed { get; set; }

    /// <summary>The mean memory of a node.</summary>
    public long ResidentBytes => _nodes.Sum(static node => node.Usage.ResidentBytes) / Nodes;

    public TimeSpan Processor => _nodes.Aggregate(TimeSpan.Zero, (sum, node) => sum + node.Usage.Processor);

    public static Task<IBroker> StartAsync(TemporaryFolder folder, CancellationToken cancellationToken) =>
        StartAsync(folder, null, cancellationToken);

    public static async Task<IBroker> StartAsync(TemporaryFolder folder, string? program, CancellationToken cancellationToken)
    {
        var broker = new WwBroker(folder, program);
        while (broker._nodes.Count < Nodes)
        {
            await broker.AddAsync(cancellationToken);
        }

        await using var client = await WetwareClient.ConnectAsync(broker._addresses, WetwareClientOptions.Default, cancellationToken);
        while ((await client.Session.Members.ListAsync(cancellationToken)).Count(member => member.Role == MemberRole.Voter) < Nodes)
        {
            await Task.Delay(50, cancellationToken);
        }

        return broker;
    }

    /// <summary>Empties the queues, adds groups, and waits until their leaders are spread.</summary>
    public async Task GrowAsync(int groups, CancellationToken stop)
    {
        await using var client = await WetwareClient.ConnectAsync(_addresses, WetwareClientOptions.Default, stop);
        foreach (var queue in await client.Session.Queues.ListAsync(stop))
        {
            await (await client.Session.Queues.FindAsync(queue.Name, stop)).PurgeAsync(stop);
        }

        await client.Session.Groups.GrowAsync(groups, Nodes, TimeSpan.FromMinutes(1), stop);
        while ((await client.Session.Groups.ListAsync(stop)).Skip(1).Any(static group => group.Leader != group.Wanted[0]))
        {
            await Task.Delay(200, stop);
        }
    }

    public async Task<IPublisher> ConnectAsync(int number, CancellationToken cancellationToken)
    {
        string[] addresses = [_addresses[number % Nodes]];
        var client = await WetwareClient.ConnectAsync(addresses, WetwareClientOptions.Default, cancellationToken);
        return new Publisher(
            client,
            IsKeyed,
            await client
                .Session.Queues.Placed(Partitions > 1 ? QueuePlacement.Spread : default)
                .OpenPartitionedAsync($"bench{Partitions}", Partitions, cancellationToken: cancellationToken)
        );
    }

    public ValueTask DisposeAsync()
    {
        _nodes.ForEach(static node => node.Dispose());
        return ValueTask.CompletedTask;
    }

    private async Task AddAsync(CancellationToken cancellationToken)
    {
        var node = new WwProgram(program ?? WwProgram.Built).Start(WwNode.Arguments(folder.Take(), _addresses.FirstOrDefault()));
        _nodes.Add(node);
        _addresses.Add(WwNode.AddressIn(await node.LineAsync(cancellationToken)));
    }

    private sealed class Publisher(WetwareClient client, bool isKeyed, PartitionedQueue queue) : IPublisher, IKeyClient, IConsumer
    {
        public async Task PublishAsync(ReadOnlyMemory<byte> payload) =>
            _ = await (isKeyed ? queue.Partitions[Random.Shared.Next(queue.Partitions.Count)] : queue.Choose()).PublishPooledAsync(payload);

        public Task PurgeAsync() => queue.Partitions[0].PurgeAsync();

        public Task ConsumeAsync(Action acked, CancellationToken stop) =>
            Parallel.ForEachAsync(
                queue.ConsumeAsync(new() { Prefetch = IConsumer.Prefetch / 2 }, stop),
                new ParallelOptions { MaxDegreeOfParallelism = IConsumer.Prefetch / 2 },
                async (lease, _) =>
                {
                    await lease.AckPooledAsync(CancellationToken.None);
                    acked();
                }
            );

        public Task PutAsync(string key, ReadOnlyMemory<byte> value) => client.Session.Keys.PutAsync(key, value);

        public async Task<ReadOnlyMemory<byte>> GetAsync(string key) => (await client.Session.Keys.GetAsync(key))!.Value;

        public async Task<long?> CountAsync() =>
            (await Task.WhenAll(queue.Partitions.Select(static one => one.StatsAsync()))).Sum(static stats => (long)stats.Accepted);

        public ValueTask DisposeAsync() => client.DisposeAsync();
    }
}
