using Wetware.Capnp;
using Wetware.Rpc.Hooks;

namespace Wetware.Rpc;

/// <summary>
/// A call whose parameters are being filled in. Send it exactly once, or dispose it. A handle to a pooled object: copies refer to the same
/// request.
/// </summary>
public readonly struct Request : IDisposable
{
    private readonly OutgoingCall _call;
    private readonly uint _version;

    private Request(OutgoingCall call)
    {
        _call = call;
        _version = call.Version;
    }

    /// <summary>The pointer (AnyPointer) to which the parameters are written.</summary>
    public PointerBuilder Params => Live.Params!.Content;

    private OutgoingCall Live =>
        IsUnsent ? _call : throw new ObjectDisposedException(nameof(Request), "the request has been sent or disposed; make a new one");

    private bool IsUnsent => _call is { IsUnsent: true } && _call.Version == _version;

    /// <summary>Sends the request.</summary>
    /// <param name="cancellationToken">Cancels the call: the callee is notified, and the answer fails.</param>
    public Answer Send(CancellationToken cancellationToken = default)
    {
        var call = Live;
        var answer = new Answer(call);
        call.Origin = LeakDetector.Origin();
        if (cancellationToken.IsCancellationRequested)
        {
            // Cancel the call before sending it, so that no local object starts it and no connection transmits it.
            call.Cancel();
        }

        call.Send();
        if (cancellationToken.CanBeCanceled)
        {
            call.CancelWith(cancellationToken);
        }

        return answer;
    }

    /// <summary>Sends the request as part of a stream, and drops its results.</summary>
    /// <param name="cancellationToken">
    /// Stops the wait for flow control. The request is still sent, unless the token was already canceled when this method was called.
    /// </param>
    /// <returns>Completes when the next request of the stream may be sent. Fails once any of them has failed.</returns>
    /// <remarks>
    /// After a streaming call has failed, plain calls to the same object fail with its error too, without being started. So the
    /// call that ends a stream reports a lost item, however often it is repeated. Only a reference that is made after the error has been
    /// thrown, as by <see cref="Capability.AddRef"/>, can call the object again.
    /// </remarks>
    public ValueTask SendStreamingAsync(CancellationToken cancellationToken = default)
    {
        var call = Live;
        if (cancellationToken.IsCancellationRequested)
        {
            call.Dispose(_version);
            return ValueTask.FromCanceled(cancellationToken);
        }

        if (call.Destination.FailedWindow is { } window && window.TryRefuse(out var refusal))
        {
            call.Dispose(_version);
            return refusal;
        }

        return call.Destination.Stream.SendAsync(call, call.Params!.SizeBytes, cancellationToken);
    }

    /// <summary>Makes the parameters' struct.</summary>
    public TParams InitParams<TParams>()
        where TParams : struct, IStructBuilder<TParams> => TParams.Wrap(Params.InitStruct(TParams.Size));

    /// <summary>Drops a request that was not sent. One that was sent belongs to its answer, and is not affected.</summary>
    public void Dispose()
    {
        if (IsUnsent)
        {
            _call.Dispose(_version);
        }
    }

    internal static Request Start(ClientHook destination, long referenceMadeAt, ulong interfaceId, ushort methodId)
    {
        var call = OutgoingCall.Rent(destination, interfaceId, methodId);
        call.ReferenceMadeAt = referenceMadeAt;
        call.Params = RpcMessage.NewCall(interfaceId, methodId);
        return new Request(call);
    }

    /// <summary>Gives the request the caller and the trace of the call that it forwards, even if this process has no trace listener.</summary>
    internal void Continue(CallContext outer) => Live.Continue(outer);

    internal void SendTail(CallContext outer) => Live.SendFor(outer);
}
