using Wetware.Client;
using Wetware.Host.Membership;
using Wetware.Membership.Routing;
using Wetware.Protocol;
using Wetware.Protocol.Routing;
using Wetware.Rpc;
using Wire = Wetware.Protocol.Wire;

namespace Wetware.Host.Services.View;

/// <summary>Answers queries of this node's routing table, and streams the results.</summary>
/// <param name="table">The table.</param>
/// <param name="slow">The node's queries that wait for slow clients to read their results.</param>
/// <param name="isReverse">Whether results are in descending order.</param>
/// <param name="ended">Ends the queries that follow changes.</param>
internal sealed class ViewServer(TableView table, SlowReads slow, bool isReverse = false, CancellationToken ended = default)
    : Wire.View.IServer,
        ILocalView
{
    /// <summary>Whether records have their peer id in base58, instead of its bytes.</summary>
    public bool HasTextPeerIds { get; init; }

    public int? Visit(Query query, Func<ClusterRecordView, bool> visit, CancellationToken cancellationToken)
    {
        if (ended.IsCancellationRequested)
        {
            return null;
        }

        var count = 0;
        foreach (ref readonly var record in table.Snapshot.Select(Directed(query)))
        {
            cancellationToken.ThrowIfCancellationRequested();
            using var message = ScratchBuilder.Begin();
            var wire = message.InitRoot<Wire.Record.Builder>();
            RecordWriter.Write(wire, record, textPeerIds: false);
            count++;
            if (!visit(new ClusterRecordView(wire.AsReader())))
            {
                break;
            }
        }

        return count;
    }

    public ValueTask LookupAsync(CallContext<Wire.View.LookupParams.Reader, Wire.View.LookupResults.Builder> call)
    {
        var query = Directed(QueryCodec.Read(call.Params.Selector, call.Params.Constraints));
        if (table.Snapshot.TryFirst(query, out var record))
        {
            call.Results.Found = true;
            RecordWriter.Write(call.Results.InitRecord(), record, HasTextPeerIds);
        }

        return ValueTask.CompletedTask;
    }

    public async ValueTask IterAsync(CallContext<Wire.View.IterParams.Reader, Wire.View.IterResults.Builder> call)
    {
        var query = Directed(QueryCodec.Read(call.Params.Selector, call.Params.Constraints));
        using var handler = call.Params.Handler.AddRef();
        var records = table.Snapshot.Select(query).GetEnumerator();
        var batch = new RecordBatch();
        while (!call.IsCanceled && records.MoveNext())
        {
            if (batch.Add(in records.Current))
            {
                // The stream's window limits the speed: this waits while the handler is behind.
                await slow.WaitAsync(Send(handler, in batch), call.Cancellation).ConfigureAwait(false);
                batch.Clear();
            }
        }

        if (batch.Count > 0)
        {
            await slow.WaitAsync(Send(handler, in batch), call.Cancellation).ConfigureAwait(false);
        }

        // Release the records and the old table before waiting, because the client may be slow.
        batch = default;
        records = default;

        // Return only after the client has taken all records, because the return tells it that the result is complete.
        await handler.Capability.WhenStreamIdleAsync().WaitAsync(call.Cancellation).ConfigureAwait(false);
    }

    public ValueTask ReverseAsync(CallContext<Wire.View.ReverseParams.Reader, Wire.View.ReverseResults.Builder> call)
    {
        using var reversed = Wire.View.Client.Serve(new ViewServer(table, slow, !isReverse, ended) { HasTextPeerIds = HasTextPeerIds });
        call.Results.SetView(reversed);
        return ValueTask.CompletedTask;
    }

    public async ValueTask FollowAsync(CallContext<Wire.View.FollowParams.Reader, Wire.View.FollowResults.Builder> call)
    {
        var query = Directed(QueryCodec.Read(call.Params.Selector, call.Params.Constraints));
        using var follower = call.Params.Follower.AddRef();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(call.Cancellation, ended);
        var told = default(RoutingSnapshot);
        for (var isFirst = true; ; isFirst = false)
        {
            var changed = table.Changed;
            var snapshot = table.Snapshot;
            // Send the first result in the order of the query. After that, send only the differences between snapshots, which is cheaper.
            var changes = isFirst ? Present(snapshot, query) : AnswerChanges.Between(told, snapshot, query);
            await TellAsync(follower, changes, isFirst, stop.Token).ConfigureAwait(false);
            told = snapshot;
            await changed.WaitAsync(stop.Token).ConfigureAwait(false);
        }
    }

    private async ValueTask TellAsync(
        Wire.View.Follower.Client follower,
        IEnumerable<AnswerChange> changes,
        bool evenNothing,
        CancellationToken cancellationToken
    )
    {
        var batch = new List<AnswerChange>();
        var bytes = 0;
        foreach (var change in changes)
        {
            // Send a batch only when another change follows it, so that the last batch of a round is never empty and can be marked
            // as current.
            if (batch.Count == RecordBatch.CountMax || bytes >= RecordBatch.BytesMax)
            {
                await slow.WaitAsync(Send(follower, batch, isCurrent: false), cancellationToken).ConfigureAwait(false);
                batch.Clear();
                bytes = 0;
            }

            batch.Add(change);
            bytes += change.Record.Profile.SizeBytes;
        }

        if (batch.Count > 0 || evenNothing)
        {
            await slow.WaitAsync(Send(follower, batch, isCurrent: true), cancellationToken).ConfigureAwait(false);
        }
    }

    private static IEnumerable<AnswerChange> Present(RoutingSnapshot snapshot, Query query)
    {
        var records = snapshot.Select(query).GetEnumerator();
        while (records.MoveNext())
        {
            yield return new AnswerChange(AnswerChangeKind.Joined, records.Current);
        }
    }

    private ValueTask Send(Wire.View.Handler.Client handler, in RecordBatch batch)
    {
        var request = handler.RecvRequest();
        var records = request.Params.InitRecords(batch.Count);
        for (var i = 0; i < batch.Count; i++)
        {
            RecordWriter.Write(records[i], in batch.Records[i], HasTextPeerIds);
        }

        return request.SendAsync();
    }

    private ValueTask Send(Wire.View.Follower.Client follower, List<AnswerChange> changes, bool isCurrent)
    {
        var request = follower.RecvRequest();
        request.Params.IsCurrent = isCurrent;
        var wire = request.Params.InitChanges(changes.Count);
        for (var i = 0; i < changes.Count; i++)
        {
            RecordWriter.Write(wire[i], changes[i], HasTextPeerIds);
        }

        return request.SendAsync();
    }

    private Query Directed(Query query) => isReverse ? query.Reversed() : query;
}
