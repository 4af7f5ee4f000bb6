using System.Net.Sockets;
using Wetware.Core.Threading;

namespace Wetware.Rpc.Transport;

/// <summary>
/// A stream socket as a transport needs it: receives wait, sends do not, and both can run at the same time on different threads.
/// </summary>
internal abstract class StreamSocket(Socket socket, ReceiveThreads threads) : IDisposable
{
    /// <summary>The socket.</summary>
    public Socket Socket => socket;

    /// <summary>The receiving threads of the socket's owner, such as a node.</summary>
    public ReceiveThreads Threads => threads;

    /// <summary>Whether a receive waits for bytes. False if the receiving thread serves other sockets too.</summary>
    public bool Waits { get; set; } = true;

    /// <summary>
    /// Whether data is buffered in this process, as decrypted bytes are with TLS. A receive would return it, but the system reports no
    /// event for it.
    /// </summary>
    public virtual bool HasMore => false;

    /// <summary>Creates the best implementation for this system.</summary>
    public static StreamSocket For(Socket socket, ReceiveThreads threads) =>
        OperatingSystem.IsLinux() ? new LinuxSocket(socket, threads) : new PolledSocket(socket, threads);

    /// <summary>Whether an exception means that the connection is lost.</summary>
    public static bool IsLoss(Exception failure) => failure is SocketException or ObjectDisposedException or IOException;

    /// <summary>A shared epoll thread that can watch this socket; null if the socket must use .NET's asynchronous receives.</summary>
    public virtual Poller? NextPoller() => null;

    /// <summary>Completes when the socket has bytes or has ended. The socket must not be disposed until then.</summary>
    /// <exception cref="SocketException">The connection broke.</exception>
    public Task WhenReadableAsync()
    {
        var readable = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var poller = NextPoller();
        var guard = new Guard(failure => readable.TrySetException(failure));
        return poller is not null && poller.TryAdd(socket, guard, Ready, isDue: false) ? readable.Task : ReceiveNothingAsync().AsTask();

        void Ready()
        {
            poller.Remove(socket);
            readable.SetResult();
        }
    }

    /// <summary>Like <see cref="WhenReadableAsync"/>, but uses a zero-byte receive instead of a poller.</summary>
    public virtual ValueTask<int> ReceiveNothingAsync() => socket.ReceiveAsync(Memory<byte>.Empty);

    /// <summary>Receives bytes.</summary>
    /// <param name="room">The first buffer to fill. It must not be empty.</param>
    /// <param name="behind">Filled when the first buffer is full. May be empty.</param>
    /// <returns>
    /// The number of received bytes; 0 at the end of the stream; -1 if no bytes are ready and <see cref="Waits"/> is false.
    /// </returns>
    /// <exception cref="SocketException">The connection broke.</exception>
    /// <exception cref="ObjectDisposedException">This side closed the socket.</exception>
    public abstract int Receive(Span<byte> room, Span<byte> behind);

    /// <summary>Sends as many bytes as fit, without waiting. <see cref="TryFlush"/> must have succeeded before.</summary>
    /// <returns>The number of bytes that were sent or copied for sending; -1 if the socket is full.</returns>
    /// <exception cref="SocketException">The connection broke.</exception>
    /// <exception cref="ObjectDisposedException">This side closed the socket.</exception>
    public abstract int Send(List<ArraySegment<byte>> buffers);

    /// <summary>Sends what <see cref="Send"/> has buffered, without waiting.</summary>
    /// <returns>False if the socket is full.</returns>
    /// <exception cref="SocketException">The connection broke.</exception>
    /// <exception cref="ObjectDisposedException">This side closed the socket.</exception>
    public virtual bool TryFlush() => true;

    /// <summary>Waits until the socket can accept more bytes. May return earlier.</summary>
    /// <exception cref="SocketException">The connection broke.</exception>
    /// <exception cref="ObjectDisposedException">This side closed the socket.</exception>
    public virtual void WaitForRoom() => socket.Poll(Timeout.InfiniteTimeSpan, SelectMode.SelectWrite);

    /// <summary>Ends both directions, and with them all waits.</summary>
    /// <returns>False if the connection has ended before.</returns>
    public virtual bool TryShutDown() => TryShutDown(SocketShutdown.Both);

    /// <summary>Closes the socket. No other method may be running.</summary>
    public virtual void Dispose() => socket.Dispose();

    protected bool TryShutDown(SocketShutdown directions)
    {
        try
        {
            socket.Shutdown(directions);
            return true;
        }
        catch (Exception failure) when (IsLoss(failure))
        {
            return false;
        }
    }
}
