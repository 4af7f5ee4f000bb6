using Wetware.Rpc;
using Wetware.Rpc.Transport;

namespace Wetware.Fuzz.Schedules;

using Bench = Wetware.Bench.Rpc.Generated.Bench;

/// <summary>
/// A chain of RPC endpoints (vats), connected in memory. Each offers the next one a capability, so that calls can be relayed along the
/// chain.
/// </summary>
internal sealed class Vats
{
    private readonly List<RpcConnection> _connections = [];

    /// <summary>Adds a vat.</summary>
    /// <param name="offered">What the last vat offers to it. Borrowed.</param>
    /// <returns>The same object as the new vat sees it.</returns>
    public Bench.Client Connect(Capability offered)
    {
        var (near, far) = Transports.InMemory();
        _connections.Add(RpcConnection.Start(far, RpcOptions.Inline with { Bootstrap = offered, SilenceMax = null }));
        var calling = RpcConnection.Start(near, RpcOptions.Inline with { SilenceMax = null });
        _connections.Add(calling);
        return calling.Bootstrap<Bench.Client>();
    }

    /// <summary>Closes the connection between the first two vats, at both ends at once.</summary>
    public async Task CutAsync()
    {
        var closing = Task.Run(_connections[0].Dispose);
        _connections[1].Dispose();
        await closing;
    }

    /// <summary>Closes all connections.</summary>
    /// <exception cref="InvalidOperationException">One of them had ended by a fault of its own.</exception>
    public Task EndAsync() => EndAsync([.. _connections]);

    /// <inheritdoc cref="EndAsync()"/>
    public static async Task EndAsync(params RpcConnection[] connections)
    {
        foreach (var connection in connections)
        {
            await connection.DisposeAsync();
            var reason = await connection.Closed;
            if (reason.Kind == CloseKind.Fault)
            {
                throw new InvalidOperationException(reason.Text);
            }
        }
    }
}
