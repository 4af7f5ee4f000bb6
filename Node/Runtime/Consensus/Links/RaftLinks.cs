using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Core.Threading;
using Wetware.Host.Consensus.Snapshots;
using Wetware.Host.Consensus.Transport;
using Wetware.Host.Platform.Net;
using Wetware.Protocol.Health;
using Wetware.Raft;
using Wetware.Raft.Log;
using Wetware.Rpc;

namespace Wetware.Host.Consensus.Links;

/// <summary>Sends the Raft loop's messages over the pool's connections. While a member is being dialed, messages to it wait.</summary>
/// <param name="loop">The Raft loop that receives the results.</param>
/// <param name="pool">The connections to other members.</param>
/// <param name="snapshots">The store from which the data of snapshots is read.</param>
/// <param name="snapshotBytesPerSecond">The rate that all transfers of snapshots share.</param>
/// <param name="find">Returns the peer id and the addresses of a member; null if it is unknown.</param>
/// <param name="self">This member, and the id of this run of the node.</param>
/// <param name="services">Handle the messages that come back over the same connections.</param>
/// <param name="logger">The logger for errors.</param>
internal sealed class RaftLinks(
    RaftLoop loop,
    PeerPool pool,
    SnapshotStore snapshots,
    long snapshotBytesPerSecond,
    Func<NodeId, (PeerId Peer, IReadOnlyList<Multiaddr> Addresses)?> find,
    (NodeId Node, ServerId Process) self,
    Task<IConnectionServices> services,
    ILogger logger
) : IMessageTransport
{
    private readonly ConcurrentDictionary<NodeId, Link> _links = new();
    private readonly RaftLoop _loop = loop;
    private readonly PeerPool _pool = pool;
    private readonly SnapshotStore _snapshots = snapshots;
    private readonly SnapshotRate _rate = new(snapshotBytesPerSecond);
    private readonly long _started = loop.Time.GetTimestamp();
    private readonly Func<NodeId, (PeerId Peer, IReadOnlyList<Multiaddr> Addresses)?> _find = find;
    private readonly (NodeId Node, ServerId Process) _self = self;
    private readonly Task<IConnectionServices> _services = services;
    private readonly ILogger _logger = logger;
    private readonly TaskCompletionSource _refused = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Lets this node send its messages to a member over the connection that the member has opened.</summary>
    public void Attach(NodeId node, Route route) => Find(node).Attach(route);

    /// <summary>Whether messages to a member currently take this route.</summary>
    public bool Uses(NodeId node, Route route) => ReferenceEquals(Find(node).Current, route);

    /// <summary>A health condition for each member that answers, but refuses Raft messages because its storage has failed.</summary>
    public IEnumerable<HealthCondition> Conditions =>
        from link in _links
        let failure = link.Value.Failure
        where failure is not null
        select new HealthCondition(ConditionKind.MemberFailed, default, $"member {link.Key}: {failure.Message}") { Replica = link.Key };

    /// <summary>Faults if this process must stop, because another process is running as the same member.</summary>
    public Task Refused => _refused.Task;

    public SendOutcome Carry(MessageBatch batch) => Find(batch.To).Carry(batch);

    public void CarrySnapshot(GroupId group, in Message message) => _ = Find(message.To).SendSnapshotAsync(group, message);

    private Link Find(NodeId node) => _links.GetOrAdd(node, static (node, links) => new Link(links, node), this);

    private void Report(RaftEventKind kind, GroupId group, NodeId node, bool hasFailed) =>
        _ = _loop.Post(new RaftEvent(kind, group) { Node = node, HasFailed = hasFailed });

    private TimeSpan Take(SnapshotSource source)
    {
        lock (_rate)
        {
            return source.Take(_loop.Time.GetElapsedTime(_started));
        }
    }

    private Task ThrottleAsync(int bytes, CancellationToken stop)
    {
        lock (_rate)
        {
            return Task.Delay(_rate.Take(bytes, _loop.Time.GetElapsedTime(_started)), _loop.Time, stop);
        }
    }

    private sealed record Refusal(Route Route, Exception Failure);

    /// <summary>The connection to one member.</summary>
    private sealed class Link(RaftLinks links, NodeId node)
    {
        private readonly CrashDetector _crashes = new(node, links._loop, links._pool, links._find);
        private volatile Route? _own;
        private volatile Route? _attached;
        private volatile Refusal? _refusal;

        // Each group has its own backoff. With a shared one, a single lost connection would double the pause once for each group.
        private readonly ConcurrentDictionary<GroupId, Retry> _snapshotRetries = new();
        private LogThrottle? _snapshotFailures;

        /// <summary>
        /// The connection for messages; null if there is none. If both members have opened one, both use that of the member with the lower
        /// number, so that answers and messages share packets.
        /// </summary>
        public Route? Current
        {
            get
            {
                var own = _own is { IsOpen: true } ? _own : null;
                var attached = _attached is { IsOpen: true } ? _attached : null;
                return links._self.Node < node ? own ?? attached : attached ?? own;
            }
        }

        /// <summary>
        /// The storage failure with which the member has refused messages; null if it has reported none over the latest connection, or if
        /// that has closed. A former leader opens no other, and would report a repaired member for ever.
        /// </summary>
        public Exception? Failure => _refusal is { Route.IsOpen: true } refusal ? refusal.Failure : null;

        public void Attach(Route route)
        {
            _attached = route;
            _refusal = null;
        }

        public SendOutcome Carry(MessageBatch batch)
        {
            if (Current is not { } route)
            {
                if (links._find(node) is not { } target)
                {
                    return SendOutcome.Lost;
                }

                // Keep the batch until the connection is open. If these first messages were dropped, an election would take another
                // timeout.
                _ = DialAsync(target.Peer, target.Addresses, batch);
                return SendOutcome.UnderWay;
            }

            _crashes.Watch();
            if (ReferenceEquals(route, _own) && !route.IsOffered)
            {
                Offer(route);
            }

            var sent = SendAsync(route, batch);
            if (sent.IsCompletedSuccessfully)
            {
                return SendOutcome.Gone;
            }

            _ = ObserveAsync(route, sent);
            return SendOutcome.UnderWay;
        }

        public async Task SendSnapshotAsync(GroupId group, Message message)
        {
            var hasFailed = true;
            var isReplaced = false;
            var reason = "the member cannot be reached";
            try
            {
                var remote = links._find(node) is { } target
                    ? await links._pool.GetAsync(target.Peer, target.Addresses).ConfigureAwait(false)
                    : null;
                if (remote is not null)
                {
                    await TransferAsync(remote, group, message).ConfigureAwait(false);
                    hasFailed = false;
                    _snapshotRetries.TryRemove(group, out _);
                    _snapshotFailures = null;
                }
            }
            catch (RpcException failure) when (failure.Reason == FailureReason.Conflict)
            {
                // The member already has this state, for example because its answer to an earlier transfer was lost. Report a success: the
                // leader then probes with the following entries, which is always safe. If a failure were reported, the leader would offer
                // the same snapshot for ever.
                hasFailed = false;
            }
            catch (Exception failure) when (failure is RpcException or WetwareException or LogException or IOException)
            {
                reason = failure.Message;

                // A missing file is not logged the first time, because a newer snapshot can replace this one during the dial. A file that
                // is really lost fails the next attempt too.
                isReplaced = failure.GetBaseException() is FileNotFoundException && _snapshotFailures is null;
            }

            if (hasFailed)
            {
                // The leader sends the snapshot again as soon as it learns of the failure. So the report is delayed, as a backoff.
                var wait = _snapshotRetries.GetOrAdd(group, NewSnapshotRetry()).NextDelay();
                _snapshotFailures ??= new(linesAtOnce: 1, secondsEach: 60, links._loop.Time);
                if (!isReplaced && _snapshotFailures.TryTake(out var omitted))
                {
                    Log.SnapshotNotSent(links._logger, node.ToString(), reason, omitted + 1, wait.TotalSeconds);
                }

                await Task.Delay(wait, links._loop.Time).ConfigureAwait(false);
            }

            links.Report(RaftEventKind.SnapshotSent, group, node, hasFailed);
        }

        private Retry NewSnapshotRetry() =>
            new(Limits.SnapshotRetryFirst, links._loop.Time) { DelayMax = Limits.SnapshotRetryMost, HasJitter = false };

        private async Task TransferAsync(RemoteNode remote, GroupId group, Message message)
        {
            var reader = links._snapshots.Open(group, message.Snapshot!);
            using var source = new SnapshotSource(reader, links._rate);

            // The server has a reader of its own, because the member can keep it for longer than this transfer lasts.
            using var server =
                reader.Table.Bytes > 0 ? new PartsServer(links._snapshots.Open(group, message.Snapshot!), links.ThrottleAsync) : null;
            var bytes = source.Bytes;
            var index = message.Snapshot!.Metadata.Index.Value;
            Log.SnapshotSending(links._logger, bytes, index, node.ToString());
            var request = remote.Consensus.SnapshotRequest();
            MessageCodec.Write(request.Params.InitMessage(), group, message);
            request.Params.Size = (ulong)bytes;
            if (server is not null)
            {
                using var parts = Protocol.Wire.Consensus.Parts.Client.Serve(server);
                request.Params.SetParts(parts);
            }

            using var answer = request.Send();
            var results = await answer.ConfigureAwait(false);
            var sink = results.Sink;
            source.GoOnFrom((long)results.From);
            while (!source.IsDone)
            {
                await Task.Delay(links.Take(source), links._loop.Time).ConfigureAwait(false);
                var write = sink.WriteRequest();
                write.Params.SetChunk(source.Read());
                await write.SendAsync().ConfigureAwait(false);
            }

            await sink.Done(source.Checksum).WhenDoneAsync().ConfigureAwait(false);
            Log.SnapshotSent(links._logger, bytes, index, node.ToString(), bytes - (long)results.From + (server?.SentBytes ?? 0));
        }

        private async Task DialAsync(PeerId peer, IReadOnlyList<Multiaddr> addresses, MessageBatch batch)
        {
            Route? route = null;
            try
            {
                route = new Route(await links._pool.GetAsync(peer, addresses).ConfigureAwait(false));
            }
            catch (WetwareException)
            {
                // The pool has logged the failure. The next batch tries again.
            }
            finally
            {
                if (route is null)
                {
                    batch.ReturnEnvelopes();
                    links.Report(RaftEventKind.Carried, default, node, hasFailed: true);
                }
            }

            if (route is not null)
            {
                _own = route;
                _refusal = null;
                await ObserveAsync(route, SendAsync(route, batch)).ConfigureAwait(false);
            }
        }

        /// <summary>Tells the member that it can send its messages over the connection that this node has opened.</summary>
        private void Offer(Route route)
        {
            if (!links._services.IsCompletedSuccessfully || links._find(node) is not { } target)
            {
                return;
            }

            route.IsOffered = true;
            var request = route.Consensus.AttachRequest();
            request.Params.Node = links._self.Node.Value;
            request.Params.Process = links._self.Process.Value;
            using var back = links._services.Result.NewReverseLink(target.Peer, route);
            request.Params.SetBack(new(back));
            _ = WaitAsync(request.Send().WhenDoneAsync());

            async Task WaitAsync(Task attached)
            {
                try
                {
                    await attached.ConfigureAwait(false);
                }
                catch (RpcException failure) when (failure.Reason == FailureReason.Unavailable && route.IsOpen)
                {
                    await Task.Delay(DuplicateMemberDetector.Silence, links._loop.Time).ConfigureAwait(false);
                    route.IsOffered = false;
                }
                catch (RpcException)
                {
                    // Members of earlier versions do not know this call, and keep their own connection.
                }
            }
        }

        private ValueTask SendAsync(Route route, MessageBatch batch)
        {
            var request = route.Consensus.StepRequest();
            request.Params.Node = links._self.Node.Value;
            request.Params.Process = links._self.Process.Value;
            MessageCodec.Write(request.Params.InitMessages(batch.Count), batch);
            Metrics.RaftRequests.Add(1);
            Metrics.RaftMessages.Add(batch.Count);
            batch.ReturnEnvelopes();
            return request.SendAsync();
        }

        private async Task ObserveAsync(Route route, ValueTask sent)
        {
            var hasFailed = false;
            try
            {
                await sent.ConfigureAwait(false);
            }
            catch (RpcException failure)
            {
                hasFailed = true;
                if (failure.Type == RpcErrorType.Disconnected)
                {
                    route.Fail();
                }
                else if (failure.Reason == FailureReason.Storage)
                {
                    _refusal = new(route, failure);
                }
                else if (failure.Reason == FailureReason.Conflict)
                {
                    links._refused.TrySetException(failure);
                }
                else
                {
                    route.Consensus.Capability.ResumeStream();
                }
            }

            links.Report(RaftEventKind.Carried, default, node, hasFailed);
        }
    }
}
