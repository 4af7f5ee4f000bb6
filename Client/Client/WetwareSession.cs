using System.Runtime.CompilerServices;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Protocol.Routing;
using Wetware.Protocol.Wire;
using Wetware.Rpc;
using GroupStatus = Wetware.Protocol.GroupStatus;

namespace Wetware.Client;

/// <summary>
/// The capabilities that a node and its cluster grant. A client receives a session when it logs in. An application that embeds a node gets
/// one from the node. Safe for concurrent use. Valid as long as the client or node that provided it.
/// </summary>
public sealed class WetwareSession
{
    /// <summary>Group 1: the Raft group of which every member has a replica.</summary>
    private const ulong QueueGroup = 1;

    /// <summary>
    /// The most batches of routing table records or changes that are buffered for a slow reader. Together, they hold a few thousand
    /// records.
    /// </summary>
    private const int BatchesWaitingMax = 16;

    private readonly ISessionSource _source;

    /// <param name="held">The session. Borrowed until this object is no longer used.</param>
    internal WetwareSession(HeldSession held)
        : this(new FixedSession(held)) { }

    internal WetwareSession(ISessionSource source)
    {
        _source = source;
        Queues = new QueueClient(source);
        Keys = new KeyClient(Queues.Commands);
    }

    /// <summary>The node that serves the session. It changes when a client's node is lost.</summary>
    public PeerId Peer => _source.Current.Peer;

    /// <summary>Identifies this run of the node's process. It changes when the node restarts.</summary>
    public ServerId Server => _source.Current.Server;

    /// <summary>
    /// The version and commit of the node, and the cluster levels that it supports. While no node is
    /// connected, it describes this client library.
    /// </summary>
    public Protocol.Release Release => IdempotentCalls.ReleaseOf(_source.Current);

    /// <summary>The account of the session, and its rights.</summary>
    public AccountInfo Account => AccountInfo.Read(_source.Current.Session.Wire);

    /// <summary>The names of the granted services; see <see cref="ServiceNames"/>.</summary>
    public IReadOnlyList<string> Granted => SessionParts.Names(_source.Current.Session.Wire);

    /// <summary>The replicated queues.</summary>
    public QueueClient Queues { get; }

    /// <summary>The replicated keys and their values.</summary>
    public KeyClient Keys { get; }

    /// <summary>Locks, semaphores and leader elections.</summary>
    public LockClient Locks => field ?? Keep(ref field, new(new SessionLockKeys(Queues.Commands), TimeProvider.System));

    /// <summary>Messages that the cluster publishes on a schedule.</summary>
    public RecurringClient Recurring => field ?? Keep(ref field, new(_source, Queues));

    /// <summary>The distributed crawler.</summary>
    public CrawlClient Crawls => field ?? Keep(ref field, new(_source));

    /// <summary>The running programs of the node.</summary>
    public ProcessClient Processes => field ?? Keep(ref field, new(() => _source.Current.Executor));

    /// <summary>The detached programs of the cluster, which keep running after the client that started them disconnects.</summary>
    public ProgramClient Programs => field ?? Keep(ref field, new(_source));

    /// <summary>The topics of the cluster.</summary>
    public TopicClient Topics => field ?? Keep(ref field, new(() => _source.Current.PubSub));

    /// <summary>The anchors of all nodes: named slots in a node's memory that hold data or a capability.</summary>
    public AnchorClient Anchors => field ?? Keep(ref field, new(() => _source.Current.Anchor));

    /// <summary>Channels between the members and clients of the cluster.</summary>
    public ChannelClient Channels => field ?? Keep(ref field, new(() => _source.Current.Channels, Anchors));

    /// <summary>The services in the cluster and their providers.</summary>
    public RegistryClient Services => field ?? Keep(ref field, new(() => _source.Current.Registry));

    /// <summary>The members (Raft voters and learners) of the cluster.</summary>
    public MemberClient Members => field ?? Keep(ref field, new(_source));

    /// <summary>Previews the effects of administrative changes, without making them.</summary>
    public DryRunClient DryRun => field ?? Keep(ref field, new(_source));

    /// <summary>The placement groups: shards, each of which is a Raft group with its own queues and keys.</summary>
    public GroupClient Groups => field ?? Keep(ref field, new(_source));

    /// <summary>Shows and raises the cluster level, the version of the replicated behaviour and data format.</summary>
    public UpgradeClient Upgrade => field ?? Keep(ref field, new(_source));

    /// <summary>The cluster-wide registry of process names.</summary>
    public NameClient Names => field ?? Keep(ref field, new(_source));

    /// <summary>Blobs: files that are addressed by the hash of their content.</summary>
    public BlobClient Blobs => field ?? Keep(ref field, new(_source));

    /// <summary>The replicated state machines of applications.</summary>
    public MachineClient Machines => field ?? Keep(ref field, new(_source));

    /// <summary>
    /// Runs a query on the node's routing table (its list of the running nodes), and yields the records as they arrive. If the caller reads
    /// slowly, the node sends the records more slowly, so they do not fill memory. Leaving the loop ends the query. If the node is lost
    /// before the first record, the next node answers. Received records are yielded before a failure is thrown.
    /// </summary>
    /// <exception cref="WetwareException">The node refused or was lost.</exception>
    public async IAsyncEnumerable<ClusterRecord> QueryAsync(
        Query query,
        [EnumeratorCancellation] CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(query);
        IAsyncEnumerator<ClusterRecord> records = null!;
        var hasRecord = await _source.AskAsync(_ => BeginAsync(), cancellationToken).ConfigureAwait(false);
        await using (records.ConfigureAwait(false))
        {
            for (; hasRecord; hasRecord = await records.MoveNextAsync().ConfigureAwait(false))
            {
                yield return records.Current;
            }
        }

        Task<bool> BeginAsync()
        {
            records = StreamAsync(query, cancellationToken).GetAsyncEnumerator(cancellationToken);
            return records.MoveNextAsync().AsTask();
        }
    }

    /// <summary>
    /// Runs a query on the node's routing table, and passes each record to a function, without allocating for each record.
    /// </summary>
    /// <param name="query">The query.</param>
    /// <param name="visit">
    /// Returns false to end the query. It must not block: a client calls it on the thread that receives the records, and an embedded node
    /// on the caller's.
    /// </param>
    /// <param name="cancellationToken">Ends the query.</param>
    /// <returns>The number of records that the function has seen.</returns>
    /// <exception cref="WetwareException">The node refused, or was lost after the first record.</exception>
    [OverloadResolutionPriority(-1)]
    public ValueTask<int> QueryAsync(Query query, Func<ClusterRecordView, bool> visit, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(query);
        ArgumentNullException.ThrowIfNull(visit);
        return RecordVisit.RunAsync(_source, query, visit, cancellationToken);
    }

    private async IAsyncEnumerable<ClusterRecord> StreamAsync(Query query, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var reversed = Reversed(query, cancellationToken);
        var records = new Inflow<ClusterRecord[]>(BatchesWaitingMax);
        using var handler = View.Handler.Client.Serve(new RecordHandler(records));
        var request = Directed(reversed, query).IterRequest();
        request.Params.SetHandler(handler);
        QueryCodec.Write(request.Params.InitSelector(), query);
        QueryCodec.Write(request.Params.InitConstraints(QueryCodec.ConstraintCount(query)), query);
        using var answer = request.Send(cancellationToken);
        _ = records.CompleteAsync(answer.Untyped);
        await foreach (var batch in records.ReadAsync(cancellationToken).ConfigureAwait(false))
        {
            foreach (var record in batch)
            {
                yield return record;
            }
        }
    }

    /// <summary>Returns the first record of a query on the node's routing table; null if the result is empty.</summary>
    /// <exception cref="WetwareException">The node refused or was lost.</exception>
    public Task<ClusterRecord?> FirstAsync(Query query, CancellationToken cancellationToken = default) =>
        _source.AskAsync(_ => LookUpAsync(query, cancellationToken), cancellationToken);

    private Task<ClusterRecord?> LookUpAsync(Query query, CancellationToken cancellationToken) =>
        RpcFailures.TranslateAsync(
            async () =>
            {
                ArgumentNullException.ThrowIfNull(query);
                using var reversed = Reversed(query, cancellationToken);
                var request = Directed(reversed, query).LookupRequest();
                QueryCodec.Write(request.Params.InitSelector(), query);
                QueryCodec.Write(request.Params.InitConstraints(QueryCodec.ConstraintCount(query)), query);
                using var answer = request.Send(cancellationToken);
                var results = await answer.ConfigureAwait(false);
                return results.Found ? RecordCodec.Read(results.Record) : null;
            },
            cancellationToken
        );

    /// <summary>
    /// Yields the result of a query on the node's routing table, and then its changes, until the caller leaves the loop. A slow reader
    /// receives the difference to its previous state, so it only misses temporary changes. The node keeps one snapshot of the routing table
    /// for each reader. If the query has a limit of N, the reader follows whichever records are currently the first N.
    /// </summary>
    /// <exception cref="WetwareException">The node refused the call or was lost. Thrown after the received records.</exception>
    public async IAsyncEnumerable<ClusterChanges> FollowAsync(
        Query query,
        [EnumeratorCancellation] CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(query);
        using var reversed = Reversed(query, cancellationToken);
        var changes = new Inflow<ClusterChanges>(BatchesWaitingMax);
        using var follower = View.Follower.Client.Serve(new ChangeFollower(changes));
        var request = Directed(reversed, query).FollowRequest();
        request.Params.SetFollower(follower);
        QueryCodec.Write(request.Params.InitSelector(), query);
        QueryCodec.Write(request.Params.InitConstraints(QueryCodec.ConstraintCount(query)), query);
        using var answer = request.Send(cancellationToken);
        _ = changes.CompleteAsync(answer.Untyped);
        await foreach (var batch in changes.ReadAsync(cancellationToken).ConfigureAwait(false))
        {
            yield return batch;
        }
    }

    /// <summary>
    /// Returns a service of the application that embeds the node. While a hosted node or client starts or restarts, calls to the service
    /// wait for the start, and then fail if there is no such service.
    /// </summary>
    /// <typeparam name="TClient">The generated client of its interface.</typeparam>
    /// <param name="name">Its name.</param>
    /// <returns>A client for the service. The session owns its reference, so do not dispose of it.</returns>
    /// <exception cref="WetwareException">The node has no such service, or does not grant it.</exception>
    public TClient GetService<TClient>(string name)
        where TClient : struct, ICapabilityClient<TClient> => TClient.From(_source.FindExtra(name));

    /// <summary>
    /// Returns the id of the cluster's incarnation (one continuous history of its data), then the ids of the incarnations from which it was
    /// recovered. A cluster that was restored from a backup shares no id with the original. So an id that you store beside an address tells
    /// whether that address belongs to this cluster.
    /// </summary>
    /// <returns>
    /// Empty if the node has not joined a cluster yet, and for a session from an anchor or from a bearer token of the HTTP API.
    /// </returns>
    /// <exception cref="WetwareException">No node answered.</exception>
    public Task<IReadOnlyList<ulong>> GetLineageAsync(CancellationToken cancellationToken = default) =>
        _source.CallAsync(_ => _source.GetLineageAsync(cancellationToken), cancellationToken);

    /// <summary>Returns the state of the node's Raft groups.</summary>
    /// <exception cref="WetwareException">The node refused or was lost.</exception>
    public Task<IReadOnlyList<GroupStatus>> StatusAsync(CancellationToken cancellationToken = default) =>
        RpcFailures.TranslateAsync(
            async () =>
            {
                using var answer = _source.Current.Members.Status(cancellationToken);
                return (IReadOnlyList<GroupStatus>)GroupStatus.ReadAll((await answer.ConfigureAwait(false)).Groups);
            },
            cancellationToken
        );

    /// <summary>Opens a copy of the replicated state. It includes everything that was acknowledged before the call.</summary>
    /// <param name="id">The id of an earlier copy on the same node, to continue with it; zero for a new one.</param>
    /// <param name="cancellationToken">Ends the attempt.</param>
    /// <exception cref="WetwareException">
    /// The node refused the call, was lost, has no quorum, or no longer has the copy. Or the copy would lack data.
    /// </exception>
    public Task<RemoteBackup> OpenBackupAsync(ulong id = 0, CancellationToken cancellationToken = default) =>
        RpcFailures.TranslateAsync(
            async () =>
            {
                using var answer = _source.Current.Members.Backup(QueueGroup, id, cancellationToken);
                var results = await answer.ConfigureAwait(false);
                var warnings = Protocol.TextList.Read(results.Warnings);
                return new RemoteBackup(results.Backup.AddRef(), results.Id, results.Index, (long)results.Size) { Warnings = warnings };
            },
            cancellationToken
        );

    /// <summary>
    /// Opens a copy of the replicated state although placement groups do not answer, blobs are missing or data is damaged. Its
    /// <see cref="RemoteBackup.Warnings"/> name those. Missing groups are empty after a restore.
    /// </summary>
    /// <exception cref="WetwareException">The node refused the call or was lost, or group 1 has no quorum.</exception>
    public Task<RemoteBackup> OpenPartialBackupAsync(CancellationToken cancellationToken = default) =>
        RpcFailures.TranslateAsync(
            async () =>
            {
                using var answer = _source.Current.Members.PartialBackup(cancellationToken);
                var results = await answer.ConfigureAwait(false);
                return new RemoteBackup(results.Backup.AddRef(), results.Id, results.Index, (long)results.Size)
                {
                    Warnings = Protocol.TextList.Read(results.Warnings),
                };
            },
            cancellationToken
        );

    /// <summary>Writes the capabilities of the named services to an RPC message.</summary>
    /// <param name="wire">The session in the message.</param>
    /// <param name="services">Their names.</param>
    /// <exception cref="WetwareException">The session does not contain one of them.</exception>
    internal void Write(Session.Builder wire, IReadOnlyCollection<string> services)
    {
        var held = Granted;
        if (services.FirstOrDefault(service => !held.Contains(service)) is { } missing)
        {
            throw GrantedServices.DeniedToProgram(missing)
                ?? new WetwareException(
                    FailureReason.Denied,
                    $"this session does not hold '{missing}'; it holds {(held.Count > 0 ? string.Join(", ", held) : "nothing")}"
                );
        }

        _source.Current.Session.WriteTo(wire);
        SessionParts.Keep(wire, services.Contains);
    }

    /// <summary>A backward search from a key is a forward search in the reversed view.</summary>
    private Answer<View.ReverseResults.Reader, View.ReverseResults.Pipeline> Reversed(Query query, CancellationToken cancellationToken) =>
        query.IsReverse ? _source.Current.View.Reverse(cancellationToken) : default;

    private View.Client Directed(in Answer<View.ReverseResults.Reader, View.ReverseResults.Pipeline> reversed, Query query) =>
        query.IsReverse ? reversed.Pipeline.View : _source.Current.View;

    /// <summary>Receives the records that the node streams.</summary>
    private sealed class RecordHandler(Inflow<ClusterRecord[]> records) : View.Handler.IServer
    {
        public ValueTask RecvAsync(CallContext<View.Handler.RecvParams.Reader, StreamResult.Builder> call)
        {
            var wire = call.Params.Records;
            var batch = new ClusterRecord[wire.Count];
            for (var i = 0; i < batch.Length; i++)
            {
                batch[i] = RecordCodec.Read(wire[i]);
            }

            return records.TakeAsync(call, batch);
        }
    }

    /// <summary>Receives the changes that the node streams.</summary>
    private sealed class ChangeFollower(Inflow<ClusterChanges> changes) : View.Follower.IServer
    {
        public ValueTask RecvAsync(CallContext<View.Follower.RecvParams.Reader, StreamResult.Builder> call)
        {
            var items = new List<ClusterChange>(call.Params.Changes.Count);
            foreach (var wire in call.Params.Changes)
            {
                if (RecordCodec.Read(wire) is { } change)
                {
                    items.Add(change);
                }
            }

            return items.Count == 0 && !call.Params.IsCurrent
                ? ValueTask.CompletedTask
                : changes.TakeAsync(call, new ClusterChanges(items, call.Params.IsCurrent));
        }
    }

    /// <summary>Stores a lazily created client in its field. If two threads create one at once, the first that is stored wins.</summary>
    private static T Keep<T>(ref T? kept, T created)
        where T : class => Interlocked.CompareExchange(ref kept, created, null) ?? created;
}
