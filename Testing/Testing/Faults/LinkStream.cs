using System.Net.Sockets;

namespace Wetware.Testing.Faults;

/// <summary>
/// The client end of a connection in a test network. While its link is cut, it delays the data in both directions, without an error.
/// </summary>
internal sealed class LinkStream(TestNetwork network, int from, int to, Socket socket) : NetworkStream(socket, ownsSocket: true)
{
    // This source is never disposed: without a timer it has no resources to release, and calls in progress still read its token.
#pragma warning disable CA2213
    private readonly CancellationTokenSource _closed = new();
#pragma warning restore CA2213

    public int From => from;

    public int To => to;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var read = await base.ReadAsync(buffer, cancellationToken).ConfigureAwait(false);
        await PassAsync(cancellationToken).ConfigureAwait(false);
        return read;
    }

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        await PassAsync(cancellationToken).ConfigureAwait(false);
        await base.WriteAsync(buffer, cancellationToken).ConfigureAwait(false);
    }

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    protected override void Dispose(bool disposing)
    {
        base.Dispose(disposing);
        if (disposing)
        {
            network.Forget(this);
            _closed.Cancel();
        }
    }

    private async ValueTask PassAsync(CancellationToken cancellationToken)
    {
        if (network.IsOpen(from, to))
        {
            return;
        }

        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _closed.Token);
        try
        {
            await network.PassAsync(from, to, either.Token).ConfigureAwait(false);
        }
        catch (Exception failure)
            when (failure is SocketException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            throw new IOException("the connection was reset", failure);
        }
    }
}
