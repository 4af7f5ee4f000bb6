namespace Wetware.Bench.Brokers;

/// <summary>The clients of one system. They stay open for all rounds of a load, so that no round pays for handshakes.</summary>
internal sealed class Connections(IBroker broker) : IAsyncDisposable
{
    public IBroker Broker => broker;

    public List<IPublisher> Publishers { get; } = [];

    public async ValueTask DisposeAsync()
    {
        foreach (var publisher in Publishers)
        {
            await publisher.DisposeAsync();
        }
    }
}
