using Wetware.Capnp;

namespace Wetware.Rpc;

/// <summary>A streaming call (<c>-> stream</c>) whose parameters are being filled in. Send it exactly once, or dispose it.</summary>
/// <typeparam name="TParams">The builder of the parameters.</typeparam>
public struct StreamRequest<TParams> : IDisposable
    where TParams : struct, IStructBuilder<TParams>
{
    private readonly Request _request;

    /// <summary>Wraps an untyped request to a streaming method. Generated clients call this.</summary>
    public StreamRequest(Request request)
    {
        _request = request;
        Params = request.InitParams<TParams>();
    }

    /// <summary>The parameters. A field, so that <c>request.Params.X = 1</c> compiles.</summary>
    public TParams Params;

    /// <summary>Sends the request at once.</summary>
    /// <param name="cancellationToken">
    /// Stops the wait for flow control. The request is still sent, unless the token was already canceled when this method was called.
    /// </param>
    /// <returns>Completes when the next request of the stream may be sent. Fails once any of them has failed.</returns>
    public readonly ValueTask SendAsync(CancellationToken cancellationToken = default) => _request.SendStreamingAsync(cancellationToken);

    /// <summary>Drops a request that was not sent.</summary>
    public readonly void Dispose() => _request.Dispose();
}
