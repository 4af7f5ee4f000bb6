using System.Runtime.ExceptionServices;
using Wetware.Protocol.Routing;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Client;

/// <summary>Passes the records of one query to a function, without copying them out of the RPC messages in which they arrive.</summary>
internal sealed class RecordVisit(Func<ClusterRecordView, bool> visit) : View.Handler.IServer
{
    // Guards the other fields, so that the function is not called after the query has ended.
    private readonly Lock _gate = new();
    private ExceptionDispatchInfo? _thrown;
    private int _count;
    private bool _hasEnded;

    /// <summary>Runs a query. If the node is lost before the first record, the query is repeated on another node.</summary>
    /// <returns>The number of calls of the function.</returns>
    public static async ValueTask<int> RunAsync(
        ISessionSource source,
        Query query,
        Func<ClusterRecordView, bool> visit,
        CancellationToken stop
    )
    {
        while (true)
        {
            stop.ThrowIfCancellationRequested();
            var services = source.Current;
            if (
                services.View.Capability.TryGetServer<IServerWrapper>(out var wrapper)
                && (wrapper.Inner as ILocalView)?.Visit(query, visit, stop) is { } count
            )
            {
                return count;
            }

            var handler = new RecordVisit(visit);
            var failure = await handler.CallAsync(services.View, query, stop).ConfigureAwait(false);
            handler._thrown?.Throw();
            if (failure is null)
            {
                return handler._count;
            }

            stop.ThrowIfCancellationRequested();
            if (handler._count > 0 || !await source.RecoverAsync(services, failure, stop).ConfigureAwait(false))
            {
                ExceptionDispatchInfo.Throw(failure);
            }
        }
    }

    public ValueTask RecvAsync(CallContext<View.Handler.RecvParams.Reader, StreamResult.Builder> call)
    {
        lock (_gate)
        {
            var records = call.Params.Records;
            for (var i = 0; i < records.Count && !_hasEnded; i++)
            {
                _hasEnded = !Show(records[i]);
            }

            // Failing this call tells the node to stop streaming records.
            return _hasEnded ? ValueTask.FromException(new RpcException("the reader has stopped")) : default;
        }
    }

    private bool Show(Record.Reader record)
    {
        try
        {
            _count++;
            return visit(new ClusterRecordView(record));
        }
        catch (Exception thrown)
        {
            _thrown = ExceptionDispatchInfo.Capture(thrown);
            return false;
        }
    }

    /// <returns>Why the query has failed; null if it is complete, or the function has ended it.</returns>
    private async Task<RpcException?> CallAsync(View.Client view, Query query, CancellationToken stop)
    {
        try
        {
            // A backward search from a key is a forward search in the reversed view.
            using var reversed = query.IsReverse ? view.Reverse(stop) : default;
            using var handler = View.Handler.Client.Serve(this);
            var request = (query.IsReverse ? reversed.Pipeline.View : view).IterRequest();
            request.Params.SetHandler(handler);
            QueryCodec.Write(request.Params.InitSelector(), query);
            QueryCodec.Write(request.Params.InitConstraints(QueryCodec.ConstraintCount(query)), query);
            using var answer = request.Send(stop);
            await answer.ConfigureAwait(false);
            return null;
        }
        catch (RpcException failure)
        {
            lock (_gate)
            {
                return _hasEnded ? null : failure;
            }
        }
        finally
        {
            lock (_gate)
            {
                _hasEnded = true;
            }
        }
    }
}
