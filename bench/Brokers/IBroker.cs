namespace Wetware.Bench.Brokers;

/// <summary>Three servers of a system on this machine, which replicate messages.</summary>
internal interface IBroker : IAsyncDisposable
{
    /// <summary>The name and version in the table.</summary>
    string Name { get; }

    /// <summary>The processor time of the servers.</summary>
    TimeSpan Processor { get; }

    /// <summary>Whether its clients implement <see cref="IKeyClient"/>.</summary>
    bool HasKeys => false;

    /// <summary>Whether its clients implement <see cref="IConsumer"/>.</summary>
    bool HasLeases => false;

    /// <summary>Connects a client. Clients are spread over the servers, the leader first.</summary>
    /// <param name="number">The number of the client, from 0.</param>
    /// <param name="cancellationToken">Ends the attempt.</param>
    Task<IPublisher> ConnectAsync(int number, CancellationToken cancellationToken);
}
