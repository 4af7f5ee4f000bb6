namespace Wetware.Bench.Brokers;

/// <summary>Three servers of a system on this host, which replicate messages.</summary>
internal interface IBroker : IAsyncDisposable
{
    /// <summary>The name and version in the table.</summary>
    string Name { get; }

    Servers Servers { get; }

    /// <summary>How the keys of a load start.</summary>
    string KeyPrefix => "k/";

    /// <summary>The busy time of each server's Raft loop so far, in seconds; empty if they do not report it.</summary>
    Task<double[]> ReadLoopTimesAsync(CancellationToken stop) => Task.FromResult<double[]>([]);

    /// <summary>
    /// Finds the server that leads. From then on, client number 0 connects to that server. Needs <see cref="Features.Failover"/>.
    /// </summary>
    Task<Child> FindLeaderAsync(CancellationToken stop) => throw new NotSupportedException($"{Name} does not name its leader");

    /// <summary>Connects a client. Clients are spread over the servers, the leader first.</summary>
    /// <param name="number">The number of the client, from 0.</param>
    /// <param name="cancellationToken">Ends the attempt.</param>
    Task<IPublisher> ConnectAsync(int number, CancellationToken cancellationToken);
}
