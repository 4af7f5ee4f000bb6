using System.Net;
using System.Net.Sockets;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Core.Threading;
using Wetware.Host.Platform.Net;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host.Services.Relays;

/// <summary>Relays connections for one account, only to peers of the cluster.</summary>
internal sealed class RelayServer(
    Func<PeerId, IReadOnlyList<Multiaddr>> find,
    TimeSpan timeout,
    Lazy<RelayBudget> budget,
    Reservations reservations,
    PeerId account,
    NodeNetwork network,
    TimeProvider time
) : Relay.IServer, IDisposable
{
    public async ValueTask ConnectAsync(CallContext<Relay.ConnectParams.Reader, Relay.ConnectResults.Builder> call)
    {
        var id = call.Params.Peer.Utf8;
        if (!(PeerId.TryFromBytes(id, out var peer) || PeerId.TryParse(id, out peer)) || find(peer) is not { Count: > 0 } addresses)
        {
            throw new RpcException("there is no such peer in the cluster");
        }

        using var back = call.Params.Back.AddRef();
        if (budget.Value.Enter(account, isNode: find(account).Count > 0) is { } refusal)
        {
            throw new RpcException(RpcErrorType.Overloaded, refusal);
        }

        Stream stream;
        try
        {
            stream = await OpenAsync(peer, addresses, call.Cancellation).ConfigureAwait(false);
        }
        catch
        {
            budget.Value.Leave(account);
            throw;
        }

        var circuit = new RelayedCircuit(stream, back.AddRef(), budget.Value, account);
        using var forth = Relay.Bytes.Client.Serve(circuit);
        call.Results.SetForth(forth);
        circuit.Start();
    }

    public ValueTask ReserveAsync(CallContext<Relay.ReserveParams.Reader, Relay.ReserveResults.Builder> call)
    {
        reservations.Add(account, this, call.Params.Door.AddRef());
        return default;
    }

    public void Dispose() => reservations.Remove(account, this);

    private async Task<Stream> OpenAsync(PeerId peer, IReadOnlyList<Multiaddr> addresses, CancellationToken cancellationToken)
    {
        using var limit = cancellationToken.WithTimeout(timeout, time);
        try
        {
            return (Stream?)await reservations.OpenAsync(peer, limit.Token).ConfigureAwait(false)
                ?? await DialAsync(peer, addresses, cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new RpcException($"{peer} has a reservation at this relay, but did not answer within {timeout.TotalSeconds:0.#} s");
        }
    }

    private async Task<Stream> DialAsync(PeerId peer, IReadOnlyList<Multiaddr> addresses, CancellationToken cancellationToken)
    {
        var why = "it has neither a reservation here nor an address that can be dialed";
        foreach (var endPoint in addresses.Select(Endpoints.ToEndPoint).Where(static one => one is IPEndPoint or DnsEndPoint))
        {
            using var limit = cancellationToken.WithTimeout(timeout, time);
            try
            {
                return await network.ConnectAsync(endPoint!, limit.Token).ConfigureAwait(false);
            }
            catch (Exception failure) when (failure is SocketException or OperationCanceledException)
            {
                cancellationToken.ThrowIfCancellationRequested();
                why = failure is SocketException ? failure.Message : $"no answer within {timeout.TotalSeconds:0.#} s";
            }
        }

        throw new RpcException($"this relay cannot reach {peer} either: {why}");
    }
}
