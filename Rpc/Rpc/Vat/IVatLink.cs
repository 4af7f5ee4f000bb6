using Wetware.Rpc.Hooks;

namespace Wetware.Rpc.Vat;

/// <summary>
/// The connection, as the code that updates the protocol's tables sees it. Through this interface, that code creates and uses calls and
/// promises, which have their own locks because other threads also use them. A question is a call as its sender tracks it, and an answer is
/// a call as its receiver tracks it.
/// </summary>
internal interface IVatLink : ILink
{
    /// <summary>Creates an entry for the answer table. Runs under the connection's lock.</summary>
    /// <param name="answerId">The peer's question id.</param>
    /// <param name="interfaceId">The interface that declares the method.</param>
    /// <param name="methodId">The method's ordinal.</param>
    /// <param name="parameters">The parameters. Ownership passes to this method. Null for the bootstrap question.</param>
    /// <param name="keepsResults">
    /// Whether the peer asked this side to keep the results instead of sending them, because the call is a tail call.
    /// </param>
    IncomingCall NewAnswer(uint answerId, ulong interfaceId, ushort methodId, RpcMessage? parameters, bool keepsResults);

    /// <summary>
    /// Creates a promise with two references: one for the caller and one for the code that resolves it. Runs under the connection's lock.
    /// </summary>
    PromiseHook NewPromise();

    /// <summary>
    /// Finds the capability at a path of an answer's results. Runs under the connection's lock, and takes the call's lock.
    /// </summary>
    /// <returns>The caller owns one reference.</returns>
    ClientHook FindPipelined(IncomingCall answer, PipelinePath path);

    /// <summary>What to add to a call that is being sent to the peer. Runs under the connection's lock.</summary>
    CallExtension ExtensionOf(OutgoingCall call);

    /// <summary>Called before a promise of the peer is redirected. Runs under the connection's lock.</summary>
    /// <param name="hook">The promise.</param>
    /// <param name="next">Its target, if calls reach that on the same route; otherwise null.</param>
    /// <param name="effects">Receives the actions to run afterwards.</param>
    void Rerouting(RemoteHook hook, ImportHook? next, List<Effect> effects);

    /// <summary>What the peer may learn of an error. Runs under the connection's lock.</summary>
    RpcException Disclose(RpcException error);

    /// <summary>Called when the peer has released its last reference to an object. Runs under the connection's lock.</summary>
    void PeerHasReleased(ClientHook target);

    /// <summary>Called when an exported promise has been resolved. Must not be called under a lock.</summary>
    void ExportSettled(ExportListener listener, ClientHook promise);

    /// <summary>
    /// Called when every call that the peer sent before its Disembargo message has been delivered. Must not be called under a lock.
    /// </summary>
    /// <param name="embargoId">The id that the peer has given the embargo.</param>
    /// <param name="pointsBack">The peer's own capability that the promise resolved to; null if the promise did not resolve to one.</param>
    void Disembargoed(uint embargoId, RemoteHook? pointsBack);
}
