using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Extensions.Logging;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Host.Membership.Boot;
using Wetware.Host.Platform.Loops;
using Wetware.Host.Platform.Net;
using Wetware.Membership.Gossip;
using Wetware.Membership.Routing;
using Wetware.Rpc;
using TopicMessage = Wetware.Membership.Gossip.TopicMessage;

namespace Wetware.Host.Membership;

/// <summary>
/// Runs this node's membership on an event loop, the gossip loop: ticks, received frames, and snapshots of the routing table. Short frames
/// are sent as datagrams to the port on which the peer also accepts connections, long ones over a connection. The loop starts only with the
/// first peer, seed (an address where another member may listen) or topic message, so a single node does not pay for it.
/// </summary>
internal sealed class GossipLoop : ILoopBody<GossipEvent>, IAsyncDisposable
{
    /// <summary>The number of frames that can wait for the gossip loop. Further ones are dropped, which the protocol tolerates.</summary>
    private const int FramesMax = 1_024;

    /// <summary>
    /// The interval in milliseconds at which <c>Remembered</c>, the list of peers to save for the next start, is refreshed.
    /// </summary>
    private const ulong RememberMs = 2_000;

    private readonly GossipOptions _options;
    private readonly ulong _seed;
    private readonly TaskCompletionSource<Task> _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly PeerPool _pool;
    private readonly ILogger _logger;
    private readonly GossipSockets _sockets;
    private readonly DatagramWatch _datagrams;
    private readonly LiveTable _live = new();
    private byte[] _remembered = [];
    private ulong _rememberAt;
    private readonly TaskCompletionSource _yielded = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _hasTwin;
    private bool _knowsPeers;
    private readonly Lock _starting = new();
    private GossipIdentity _identity;
    private volatile EventLoop<GossipEvent>? _loop;

    public GossipLoop(GossipIdentity identity, GossipOptions options, ulong seed, PeerPool pool, ILogger logger)
    {
        _pool = pool;
        _sockets = new(pool.Network, pool.Time);
        _logger = logger;
        _datagrams = new DatagramWatch(logger, [.. identity.Profile.Addresses]);
        identity.Validate();
        _identity = identity;
        _options = options;
        _seed = seed;
        Table = new TableView(OwnTable());
        Listed = new TableView(Table.Snapshot);
    }

    /// <summary>Called on the gossip loop with each message of a topic. It must return quickly.</summary>
    public event Action<TopicMessage>? Delivered;

    /// <summary>Completes when the gossip loop has ended. Fails if it ended by itself.</summary>
    public Task Ended => _started.Task.Unwrap();

    /// <summary>
    /// Fails if another process with this node's identity is running and this one must stop. Of two such processes, exactly one stops.
    /// </summary>
    public Task Yielded => _yielded.Task;

    /// <summary>The live nodes of the routing table at the last tick. Safe for concurrent use.</summary>
    public TableView Table { get; }

    /// <summary>The table that queries see. It also has the silent nodes whose TTL has not ended.</summary>
    public TableView Listed { get; }

    int ILoopBody<GossipEvent>.TickSpan => Endpoint.Node.PlanTickSpan();

    private ulong Now => (ulong)(_loop?.Now ?? 0);

    private GossipEndpoint Endpoint => field ??= new(_identity, _options, _seed, now: 0);

    private MemberNews News => field ??= new(Endpoint, _logger, _pool.Time);

    /// <summary>Adds a bound datagram socket, and takes ownership. Must be called before <see cref="Start"/>.</summary>
    public void Add(Socket datagrams) => _sockets.Add(datagrams);

    /// <summary>Restores the remembered peers of an earlier start. Must be called before <see cref="Start"/>.</summary>
    /// <returns>Their last known addresses.</returns>
    public IReadOnlyList<Multiaddr> Remember(byte[] peers, out string? error)
    {
        _knowsPeers = true;
        Endpoint.TryRemember(peers, out var addresses, out error);
        return addresses;
    }

    /// <summary>
    /// The known peers, encoded so that the next start can pass them to <c>Remember</c>; empty if there were never any. Safe for concurrent
    /// use.
    /// </summary>
    public byte[] Remembered => Volatile.Read(ref _remembered);

    /// <summary>
    /// Changes the profile of this node: what it announces about itself, such as its addresses and labels. Safe for concurrent use.
    /// </summary>
    public void Say(Profile profile)
    {
        lock (_starting)
        {
            if (_loop is not null)
            {
                _loop.Post(GossipEvent.Said(profile));
                return;
            }

            _identity = _identity with { Profile = profile, FirstSeq = _identity.FirstSeq + 1 };
            Table.Publish(OwnTable());
            Listed.Publish(Table.Snapshot);
        }
    }

    /// <summary>Starts to listen.</summary>
    /// <param name="seeds">Addresses of other members.</param>
    /// <param name="boot">Receives the boot (peer discovery) packets that arrive at the sockets of this loop.</param>
    public void Start(IEnumerable<Multiaddr> seeds, BootLoop? boot)
    {
        Invariant.Check(_loop is null);
        foreach (var seed in seeds)
        {
            Endpoint.AddSeed(seed);
            _knowsPeers = true;
        }

        _sockets.Start(Hear, boot);
        if (_knowsPeers)
        {
            _ = Running();
        }
    }

    /// <summary>Passes on a frame from the connection of a peer. The frame is copied.</summary>
    public void Deliver(in PeerId peer, ReadOnlySpan<byte> frame)
    {
        _datagrams.Receive(peer, frame.IsEmpty, Now);
        Offer(frame);
    }

    /// <summary>Adds an address where another member may listen. Safe for concurrent use.</summary>
    public void AddSeed(Multiaddr seed) => Running().Offer(GossipEvent.Met(seed));

    /// <summary>Publishes a message of a topic. Returns when the message has been sent. Safe for concurrent use.</summary>
    /// <exception cref="WetwareException">The node is stopping.</exception>
    public async Task PublishAsync(string topic, ReadOnlyMemory<byte> data)
    {
        var publication = new Publication(topic, data);
        if (!Running().Post(GossipEvent.Published(publication)))
        {
            throw Stopping();
        }

        await publication.Sent.Task.ConfigureAwait(false);
    }

    /// <summary>Announces by gossip that this node leaves, and ends the gossip loop. The node's Raft membership does not change.</summary>
    public async ValueTask DisposeAsync()
    {
        // The gossip loop never blocks, so waiting for its last iteration takes little time.
        Running().Dispose();
        await _sockets.DisposeAsync().ConfigureAwait(false);
        Endpoint.Dispose();
    }

    void ILoopBody<GossipEvent>.Turn(List<GossipEvent> arrived, bool isTick)
    {
        foreach (ref readonly var happened in CollectionsMarshal.AsSpan(arrived))
        {
            Handle(happened);
            GiveOut();
        }

        // Received frames come first: the tick checks for missing answers, which may be among them.
        if (isTick)
        {
            Tick(Now);
            GiveOut();
        }
    }

    void ILoopBody<GossipEvent>.End(List<GossipEvent> rest, Exception? failure)
    {
        foreach (ref readonly var happened in CollectionsMarshal.AsSpan(rest))
        {
            happened.Publication?.Sent.TrySetException(Stopping());
        }

        if (failure is not null)
        {
            Platform.Loops.Log.LoopFailed(_logger, "membership", failure);
            return;
        }

        _rememberAt = 0;
        Remember(Now);
        if (!Endpoint.Node.HasYielded)
        {
            // A node that stops because another process has its identity must not announce a leave: that process keeps running.
            Endpoint.Leave(Now);
        }

        SendAll();
    }

    /// <summary>Returns the gossip loop, and starts it if necessary.</summary>
    private EventLoop<GossipEvent> Running()
    {
        lock (_starting)
        {
            if (_loop is null)
            {
                _loop = new EventLoop<GossipEvent>("gossip", this, TimeSpan.FromMilliseconds(_options.TickMs), _pool.Time, FramesMax);
                _loop.Start();
                _started.SetResult(_loop.Ended);
            }

            return _loop;
        }
    }

    private RoutingSnapshot OwnTable()
    {
        var table = new RoutingTable(now: 0);
        table.Upsert(new PeerRecord(_identity.Profile, _identity.Server, _identity.FirstSeq, _identity.TtlMs), now: 0);
        return table.Snapshot();
    }

    private void Hear(ReadOnlySpan<byte> datagram)
    {
        _datagrams.Hear();
        Offer(datagram);
    }

    private void Offer(ReadOnlySpan<byte> frame)
    {
        if (!frame.IsEmpty)
        {
            Running().Offer(GossipEvent.Came(frame.ToArray()));
        }
    }

    private void GiveOut()
    {
        SendAll();
        DeliverMessages();
    }

    private void Tick(ulong now)
    {
        Endpoint.Tick(now);
        TakeChanges();
        var listed = Endpoint.Table.Snapshot();
        Table.Publish(_live.Of(listed, Endpoint.Node));
        Listed.Publish(listed);
        Remember(now);
        LookForTwin();
        News.ReportSuspects();
    }

    /// <summary>
    /// Runs before the table is published, so that a caller who finds a node's new process there does not get the failure of a dial to its
    /// former one.
    /// </summary>
    private void TakeChanges()
    {
        while (Endpoint.TryTakeChange(out var change))
        {
            var record = change.Record.Record;
            var isRestarted = Table.TryFind(record.Peer, out var former) && former.Server != record.Server;
            if (change.Kind == MemberChangeKind.Joined || isRestarted)
            {
                _pool.EndPause(record.Peer);
            }

            News.Report(change);
        }
    }

    private void LookForTwin()
    {
        if (!_hasTwin && Endpoint.Node.Counters.Conflicts > 0)
        {
            _hasTwin = true;
            Metrics.Twins.Add(1);
            Log.Twin(_logger);
        }

        if (Endpoint.Node.HasYielded)
        {
            _yielded.TrySetException(
                new WetwareException(
                    FailureReason.Conflict,
                    "another process runs with the identity of this node, from a copy of its data folder or key; that one continues, and "
                        + "this one stops. With an empty data folder and a new key, it would be a separate node"
                )
            );
        }
    }

    private void Handle(in GossipEvent happened)
    {
        if (happened.Frame is { } frame)
        {
            Endpoint.Receive(frame, Now);
        }
        else if (happened.Seed is { } seed)
        {
            Endpoint.AddSeed(seed);
        }
        else if (happened.Profile is { } profile)
        {
            Endpoint.Say(profile, Now);
        }
        else if (happened.Publication is { } publication)
        {
            Endpoint.Publish(publication.Topic, publication.Data.Span, Now);
            publication.Sent.TrySetResult();
        }
        else
        {
            Invariant.Fail("an event without content");
        }
    }

    private void Remember(ulong now)
    {
        if (now >= _rememberAt && Endpoint.Remembers > 0)
        {
            _rememberAt = now + RememberMs;
            Volatile.Write(ref _remembered, Endpoint.Remembered());
        }
    }

    private void DeliverMessages()
    {
        while (Endpoint.TryTakeMessage(out var message))
        {
            Delivered?.Invoke(message);
        }
    }

    private static WetwareException Stopping() => new(FailureReason.Unavailable, "the node is stopping");

    private void SendAll()
    {
        while (Endpoint.TryTakeOutgoing(out var frame))
        {
            if (frame.To is not { } member)
            {
                // This frame introduces the node to a seed address. It is not sealed for a recipient, because the peer there is unknown.
                _ = MeetAsync(frame.Address!, frame.Bytes.ToArray());
                continue;
            }

            // A peer that is reachable only through a relay cannot receive datagrams.
            var isRelayed = _pool.Find(member.Peer) is { IsRelayed: true };
            if (frame.IsLong || isRelayed || !TrySendDatagram(member, frame.Bytes.Span))
            {
                _ = SendOverConnectionAsync(member, frame.Bytes.ToArray());
            }
        }
    }

    private bool TrySendDatagram(Profile member, ReadOnlySpan<byte> frame)
    {
        var (isDeaf, isPeerDeaf) = _datagrams.Send(member.Peer, Now);
        if (!isDeaf && !isPeerDeaf)
        {
            return _sockets.TrySend(member.Addresses, frame);
        }

        if (_sockets.TrySend(member.Addresses, []) && isDeaf)
        {
            _ = SendOverConnectionAsync(member, []);
        }

        return false;
    }

    /// <summary>Sends a frame to the node at an address, over a connection of its own unless the address names a peer.</summary>
    private async Task MeetAsync(Multiaddr address, byte[] frame)
    {
        try
        {
            var remote = await _pool.MeetAsync(address).ConfigureAwait(false);
            try
            {
                if (_datagrams.Send(remote.Peer, Now).IsDeaf)
                {
                    await SendAsync(remote, []).ConfigureAwait(false);
                }

                await SendAsync(remote, frame).ConfigureAwait(false);
            }
            finally
            {
                if (address.Peer.IsNone)
                {
                    await remote.DisposeAsync().ConfigureAwait(false);
                }
            }
        }
        catch (Exception failure) when (failure is WetwareException or RpcException or OperationCanceledException)
        {
            // No node answers there yet, or it refuses this one. The introduction is repeated at growing intervals.
            Log.FrameLost(_logger, address.ToString(), failure.Message);
        }
    }

    private async Task SendOverConnectionAsync(Profile member, byte[] frame)
    {
        try
        {
            var remote = await _pool.GetAsync(member.Peer, [.. member.Addresses]).ConfigureAwait(false);
            await SendAsync(remote, frame).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is WetwareException or RpcException)
        {
            // The frame is lost, which the protocol tolerates. The pool has logged the reason.
            Log.FrameLost(_logger, member.Peer.ToString(), failure.Message);
        }
    }

    private static async Task SendAsync(RemoteNode remote, byte[] frame)
    {
        try
        {
            await remote.Gossip.DeliverAsync(frame).ConfigureAwait(false);
        }
        catch (RpcException)
        {
            remote.Gossip.Capability.ResumeStream();
            throw;
        }
    }
}
