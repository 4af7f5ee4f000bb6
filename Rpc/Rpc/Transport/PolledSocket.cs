using System.Net.Sockets;
using System.Runtime.CompilerServices;

namespace Wetware.Rpc.Transport;

/// <summary>
/// A non-blocking socket that uses only .NET's portable socket API. A receive first waits in a poll. A blocking socket with a timeout would
/// not work: a send that times out does not say how much it has written.
/// </summary>
internal sealed class PolledSocket : StreamSocket
{
    // Never disposed: the source has no timer to free, and TryShutDown may be called after the socket was disposed.
    private readonly CancellationTokenSource _shutdown = new();

    public PolledSocket(Socket socket, ReceiveThreads threads)
        : base(socket, threads) => socket.Blocking = false;

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<int> ReceiveNothingAsync()
    {
        try
        {
            return await Socket.ReceiveAsync(Memory<byte>.Empty, _shutdown.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            return 0;
        }
    }

    public override int Receive(Span<byte> room, Span<byte> behind)
    {
        while (true)
        {
            if (Waits)
            {
                WaitFor(SelectMode.SelectRead);
            }

            var count = Socket.Receive(room, SocketFlags.None, out var error);
            switch (error)
            {
                case SocketError.Success:
                    return count;
                case SocketError.WouldBlock when _shutdown.IsCancellationRequested:
                    return 0;
                case SocketError.WouldBlock when !Waits:
                    return -1;
                case SocketError.WouldBlock or SocketError.Interrupted:
                    break;
                default:
                    throw new SocketException((int)error);
            }
        }
    }

    public override int Send(List<ArraySegment<byte>> buffers)
    {
        while (true)
        {
            var count =
                buffers.Count == 1
                    ? Socket.Send(buffers[0].AsSpan(), SocketFlags.None, out var error)
                    : Socket.Send(buffers, SocketFlags.None, out error);
            switch (error)
            {
                case SocketError.Success:
                    return count;
                case SocketError.WouldBlock:
                    return -1;
                case SocketError.Interrupted:
                    break;
                default:
                    throw new SocketException((int)error);
            }
        }
    }

    public override void WaitForRoom() => WaitFor(SelectMode.SelectWrite);

    /// <summary>
    /// Shuts down sending, and ends pending receives by cancellation. On Windows, shutting down the receive direction wakes no waiting
    /// thread, and resets the connection if bytes are unread.
    /// </summary>
    /// <inheritdoc/>
    public override bool TryShutDown()
    {
        var wasOpen = TryShutDown(SocketShutdown.Send);
        _ = _shutdown.CancelAsync();
        return wasOpen;
    }

    /// <summary>May return early. The caller tries its operation, and waits again.</summary>
    private void WaitFor(SelectMode mode) =>
        Socket.Poll(TimeSpan.FromMilliseconds(_shutdown.IsCancellationRequested ? 0 : Limits.ShutdownCheckMilliseconds), mode);
}
