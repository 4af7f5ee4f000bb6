using Wetware.Core.Threading;

namespace Wetware.Rpc.Transport;

/// <summary>The user of a transport: it receives frames and provides messages to send.</summary>
internal interface ITransportSink
{
    /// <summary>Runs the threads and work items of the transport, and ends the connection if one of them throws.</summary>
    Guard Guard { get; }

    /// <summary>The largest accepted frame in bytes.</summary>
    int FrameBytesMax { get; }

    /// <inheritdoc cref="RpcOptions.ReceiveThreadsMax"/>
    int ReceiveThreadsMax { get; }

    /// <summary>Whether messages wait to be sent.</summary>
    bool HasOutgoing { get; }

    /// <summary>Called before a batch of frames is received on this thread.</summary>
    void BatchStarts();

    /// <summary>Receives a frame.</summary>
    /// <param name="frame">Ownership passes to this method.</param>
    void Received(Frame frame);

    /// <summary>Called after the last frame of a batch.</summary>
    /// <param name="partialBytes">The bytes allocated for a large frame that has partly arrived; 0 if there is none.</param>
    void BatchEnds(int partialBytes);

    /// <summary>
    /// Called after each frame. Returns how long the transport must pause its reads; zero for no pause. A pause ends the batch.
    /// </summary>
    TimeSpan NextPause();

    /// <summary>Called when the transport has ended.</summary>
    void Ended(CloseReason reason);

    /// <summary>Swaps the list of waiting messages for an empty one. The transport releases each message after writing it.</summary>
    List<FramedMessage> TakeOutgoing(List<FramedMessage> empty);

    /// <summary>Reports that messages were written, or never will be.</summary>
    /// <param name="bytes">The sum of their <see cref="FramedMessage.HeapBytes"/>.</param>
    void Written(long bytes);
}
