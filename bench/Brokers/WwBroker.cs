using Wetware.Bench.Start;
using Wetware.Client;
using Wetware.Protocol.Members;

namespace Wetware.Bench.Brokers;

/// <summary>Three nodes of Wetware with default options, so with TLS.</summary>
internal sealed class WwBroker(TemporaryFolder folder) : IBroker
{
    private const int Nodes = 3;
    private readonly List<Child> _nodes = [];
    private readonly List<string> _addresses = [];

    public string Name => "Wetware";

    public bool HasKeys => true;

    public TimeSpan Processor => _nodes.Aggregate(TimeSpan.Zero, (sum, node) => sum + node.Usage.Processor);

    public static async Task<IBroker> StartAsync(TemporaryFolder folder, CancellationToken cancellationToken)
    {
        var broker = new WwBroker(folder);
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

    public async Task<IPublisher> ConnectAsync(int number, CancellationToken cancellationToken)
    {
        string[] addresses = [_addresses[number % Nodes], .. _addresses];
        var client = await WetwareClient.ConnectAsync(addresses, WetwareClientOptions.Default, cancellationToken);
        return new Publisher(client, await client.Session.Queues.OpenAsync("bench", cancellationToken: cancellationToken));
    }

    public ValueTask DisposeAsync()
    {
        _nodes.ForEach(static node => node.Dispose());
        return ValueTask.CompletedTask;
    }

    private async Task AddAsync(CancellationToken cancellationToken)
    {
        var node = new WwProgram(WwProgram.Built).Start(WwNode.Arguments(folder.Take(), _addresses.FirstOrDefault()));
        _nodes.Add(node);
        _addresses.Add(WwNode.AddressIn(await node.LineAsync(cancellationToken)));
    }

    private sealed class Publisher(WetwareClient client, MessageQueue queue) : IPublisher, IKeyClient
    {
        public async Task PublishAsync(ReadOnlyMemory<byte> payload) => _ = await queue.PublishAsync(payload);

        public Task PutAsync(string key, ReadOnlyMemory<byte> value) => client.Session.Keys.PutAsync(key, value);

        public async Task<ReadOnlyMemory<byte>> GetAsync(string key) => (await client.Session.Keys.GetAsync(key))!.Value;

        public async Task<long?> CountAsync() => (long)(await queue.StatsAsync()).Accepted;

        public ValueTask DisposeAsync() => client.DisposeAsync();
    }
}
