namespace Wetware.Rpc.Transport;

/// <summary>
/// Carries frames (encoded messages, each with its table of segment sizes) between two peers. <see cref="Transports"/> creates it, and one
/// <see cref="RpcConnection"/> owns it.
/// </summary>
public abstract class FrameTransport
{
    private readonly TaskCompletionSource _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private protected FrameTransport() { }

    /// <summary>The name of the peer, for logs and error messages.</summary>
    public abstract string Peer { get; }

    /// <summary>Completes when the transport has stopped receiving and sending.</summary>
    internal Task Stopped => _stopped.Task;

    /// <summary>Starts receiving and sending.</summary>
    internal abstract void Start(ITransportSink sink);

    /// <summary>Sends the waiting messages, or leaves them to the thread that is sending. Never blocks.</summary>
    internal abstract void Flush();

    /// <summary>Like <see cref="Flush"/>, when more messages are likely to follow. The thread pool may send them together.</summary>
    internal virtual void FlushBurst() => Flush();

    /// <summary>Sends what can be sent at once, and closes the transport.</summary>
    internal abstract void Close();

    /// <summary>Completes <see cref="Stopped"/>.</summary>
    internal void HasStopped() => _stopped.TrySetResult();
}
