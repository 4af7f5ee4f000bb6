using Wetware.Capnp;

namespace Wetware.Rpc;

/// <summary>A call as its callee sees it, with types. Valid until the handler's task completes; later use throws.</summary>
/// <typeparam name="TParams">The reader of the parameters.</typeparam>
/// <typeparam name="TResults">The builder of the results.</typeparam>
public struct CallContext<TParams, TResults>
    where TParams : struct, IStructReader<TParams>
    where TResults : struct, IStructBuilder<TResults>
{
    private readonly CallContext _untyped;
    private readonly uint _generation;
    private TResults _results;
    private bool _hasResults;

    /// <summary>Wraps an untyped call whose parameters and results have these types. Generated dispatchers call this.</summary>
    public CallContext(CallContext untyped)
    {
        ArgumentNullException.ThrowIfNull(untyped);
        _untyped = untyped;
        _generation = untyped.Generation;
        var isStreaming = typeof(TResults) == typeof(StreamResult.Builder);
        untyped.Source.Declare(isStreaming);
        if (isStreaming)
        {
            untyped.HoldLaterCalls();
        }

        Params = untyped.ReadParams<TParams>();
    }

    /// <summary>
    /// The call without types. It offers tail calls, and freeing the parameters before the call ends. It never serves another call, so
    /// using it costs an allocation.
    /// </summary>
    /// <exception cref="ObjectDisposedException">The call has ended.</exception>
    public readonly CallContext Untyped
    {
        get
        {
            Borrowed.IsKept = true;
            return _untyped;
        }
    }

    /// <summary>Like <see cref="Untyped"/>, without an allocation. After the handler has ended, it serves other calls.</summary>
    internal readonly CallContext Borrowed => _untyped.Generation == _generation ? _untyped : throw CallContext.Ended();

    /// <inheritdoc cref="CallContext.IsCanceled"/>
    public readonly bool IsCanceled => Borrowed.IsCanceled;

    /// <summary>The parameters. Their capabilities are borrowed: <see cref="Capability.AddRef"/> keeps one beyond the call.</summary>
    public TParams Params { get; }

    /// <inheritdoc cref="CallContext.Cancellation"/>
    public readonly CancellationToken Cancellation => Borrowed.Cancellation;

    /// <inheritdoc cref="CallContext.BorrowedCancellation"/>
    internal readonly CancellationToken BorrowedCancellation => Borrowed.BorrowedCancellation;

    /// <summary>The results, by reference, so that <c>call.Results.X = 1</c> compiles.</summary>
    [System.Diagnostics.CodeAnalysis.UnscopedRef]
    public ref TResults Results
    {
        get
        {
            if (!_hasResults)
            {
                _results = Borrowed.InitResults<TResults>();
                _hasResults = true;
            }

            return ref _results;
        }
    }

    /// <summary>Fails the call as unimplemented.</summary>
    public readonly ValueTask UnimplementedAsync() => Borrowed.UnimplementedAsync();
}
