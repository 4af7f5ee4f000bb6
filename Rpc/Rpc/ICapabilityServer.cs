namespace Wetware.Rpc;

/// <summary>
/// An object that answers calls. Generated server interfaces implement <see cref="DispatchAsync"/>, so a class only implements their
/// methods. If the object is <see cref="IDisposable"/> or <see cref="IAsyncDisposable"/>, it is disposed when the last reference to it is
/// released, local or remote.
/// </summary>
public interface ICapabilityServer
{
    /// <summary>
    /// Starts a call. Calls of one connection start one after another, in the order they were sent, and each runs up to its first await.
    /// Calls of different connections run in parallel. While a streaming call (<c>-> stream</c>) runs, later calls wait until it has ended.
    /// The method must not block, because it runs on the thread that receives the connection's messages.
    /// </summary>
    /// <param name="interfaceId">The interface that declares the method.</param>
    /// <param name="methodId">The method's ordinal.</param>
    /// <param name="call">The parameters and results. Valid until the returned task completes.</param>
    /// <returns>Completes when the results are filled in. If the task fails, the call fails, and its sender receives the error.</returns>
    ValueTask DispatchAsync(ulong interfaceId, ushort methodId, CallContext call);
}
