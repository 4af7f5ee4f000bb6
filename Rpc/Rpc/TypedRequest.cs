using Wetware.Capnp;

namespace Wetware.Rpc;

/// <summary>A call whose parameters are being filled in. Send it exactly once, or dispose it.</summary>
/// <typeparam name="TParams">The builder of the parameters.</typeparam>
/// <typeparam name="TResults">The reader of the results.</typeparam>
/// <typeparam name="TPipeline">
/// The capabilities that can be called before the results arrive; <see cref="NoPipeline"/> if there are none.
/// </typeparam>
public struct Request<TParams, TResults, TPipeline> : IDisposable
    where TParams : struct, IStructBuilder<TParams>
    where TResults : struct, IStructReader<TResults>
    where TPipeline : struct, IPipeline<TPipeline>
{
    private readonly Request _request;

    /// <summary>Wraps an untyped request whose parameters and results have these types. Generated clients call this.</summary>
    public Request(Request request)
    {
        _request = request;
        Params = request.InitParams<TParams>();
    }

    /// <summary>The parameters. A field, so that <c>request.Params.X = 1</c> compiles.</summary>
    public TParams Params;

    /// <summary>Sends the request.</summary>
    /// <param name="cancellationToken">Cancels the call: the callee is notified, and the answer fails.</param>
    public readonly Answer<TResults, TPipeline> Send(CancellationToken cancellationToken = default) =>
        new(_request.Send(cancellationToken));

    /// <summary>
    /// Sends the request as the tail call of <paramref name="call"/>: the results of this request become the results of that call. Return
    /// from the handler afterwards.
    /// </summary>
    public readonly void SendAsTailOf(CallContext call)
    {
        ArgumentNullException.ThrowIfNull(call);
        call.TailCall(_request);
    }

    /// <summary>Drops a request that was not sent.</summary>
    public readonly void Dispose() => _request.Dispose();
}
