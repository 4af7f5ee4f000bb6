using Wetware.Core;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host.Services.Relays;

/// <summary>
/// A relayed connection. The client's bytes are written to the peer, and the peer's bytes are sent back to the client. Each direction holds
/// one piece of data in memory, and waits until the receiver has accepted it. Ends when either side ends.
/// </summary>
internal sealed class RelayedCircuit(Stream peer, Relay.Bytes.Client back, RelayBudget budget, PeerId account)
    : Relay.Bytes.IServer,
        IDisposable
{
    private readonly CancellationTokenSource _end = new();

    /// <summary>Starts to forward the peer's bytes.</summary>
    public void Start() => _ = ReturnAsync();

    public async ValueTask WriteAsync(CallContext<Relay.Bytes.WriteParams.Reader, StreamResult.Builder> call)
    {
        var bytes = call.Params.Bytes.DangerousGetMemory();
        if (bytes.Length > Limits.PieceBytesMax)
        {
            throw new RpcException($"a piece has at most {Limits.PieceBytesMax} bytes");
        }

        try
        {
            if (bytes.Length > 0)
            {
                await budget.PassAsync(bytes.Length, _end.Token).ConfigureAwait(false);
                await peer.WriteAsync(bytes, _end.Token).ConfigureAwait(false);
            }
        }
        catch (Exception failure) when (failure is IOException or ObjectDisposedException or OperationCanceledException)
        {
            throw new RpcException(RpcErrorType.Disconnected, "the peer behind the relay closed the connection");
        }
    }

    /// <summary>Called when the client has released its last reference.</summary>
    public void Dispose() => _end.Cancel();

    private async Task ReturnAsync()
    {
        var piece = new byte[Limits.PieceBytesMax];
        try
        {
            while (await peer.ReadAsync(piece, _end.Token).ConfigureAwait(false) is > 0 and var count)
            {
                await budget.PassAsync(count, _end.Token).ConfigureAwait(false);
                await back.WriteAsync(piece.AsSpan(0, count), _end.Token).ConfigureAwait(false);
            }
        }
        catch (Exception failure) when (failure is IOException or ObjectDisposedException or OperationCanceledException or RpcException)
        {
            // One side has closed the connection or was lost. The other one notices the end of the stream.
        }
        finally
        {
            // Cancel first: a connection that has left the budget must not keep using the shared rate limit.
            await _end.CancelAsync().ConfigureAwait(false);
            await peer.DisposeAsync().ConfigureAwait(false);
            back.Dispose();
            budget.Leave(account);
        }
    }
}
