using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Host.Loops;
using Wetware.Host.Membership.Boot;
using Wetware.Host.Net;
using Wetware.Membership.Gossip;
using Wetware.Membership.Routing;
using Wetware.Rpc;
using TopicMessage = Wetware.Membership.Gossip.TopicMessage;

namespace Wetware.Host.Membership;

/// <summary>
/// Runs this node's membership on one loop: ticks, received frames, and snapshots of the routing table. Short frames are sent as datagrams
/// to the port on which the peer also accepts connections, long ones over a connection.
/// </summary>
internal sealed class GossipLoop : ILoopBody<GossipEvent>, IAsyncDisposable
{
    /// <summary>The number of frames that can wait for the loop. Further ones are dropped, which the protocol tolerates.</summary>
    private const int FramesMax = 1_024;

    /// <summary>How old the list of remembered peers can be, in milliseconds.</summary>
    private const ulong RememberMs = 2_000;

    /// <summary>
    /// Milliseconds without an event after which a node without peers ticks less often, and by which factor. The endpoint takes ten missed
    /// ticks for a pause of the process.
    /// </summary>
    private const ulong CalmMs = 5_000;
    private const int CalmTickSpan = 5;

    private readonly GossipEndpoint _endpoint;
    private readonly EventLoop<GossipEvent> _loop;
    private readonly MemberNews _news;
    private readonly PeerPool _pool;
    private readonly ILogger _logger;
    private readonly GossipSockets _sockets;
    private readonly DatagramWatch _datagrams;
    private byte[] _remembered = [];
    private ulong _rememberAt;
    private ulong _calmFrom = CalmMs;
    private readonly TaskCompletionSource _yielded = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _hasTwin;

    public GossipLoop(GossipIdentity identity, GossipOptions options, ulong seed, PeerPool pool, ILogger logger)
    {
        _pool = pool;
        _sockets = new(pool.Network);
        _logger = logger;
        _datagrams = new DatagramWatch(logger, [.. identity.Profile.Addresses]);
        _endpoint = new GossipEndpoint(identity, options, seed, now: 0);
        _loop = new EventLoop<GossipEvent>("gossip", this, TimeSpan.FromMilliseconds(options.TickMs), FramesMax);
        _news = new MemberNews(_endpoint, logger);
        Table = new TableView(_endpoint.Table.Snapshot());
    }

    /// <summary>Called on the loop with each message of a topic. It must return quickly. Set it before <see cref="Start"/>.</summary>
    public Action<TopicMessage>? Delivered { get; set; }

    /// <summary>Completes when the loop has ended. Fails if it ended by itself.</summary>
    public Task Ended => _loop.Ended;

    /// <summary>
    /// Fails if another process with this node's identity is running and this one must stop. Exactly one of the two must.
    /// </summary>
    public Task Yielded => _yielded.Task;

    /// <summary>The routing table at the last tick. Safe for concurrent use.</summary>
    public TableView Table { get; }

    int ILoopBody<GossipEvent>.TickSpan => Now >= _calmFrom && Table.IsAlone ? CalmTickSpan : 1;

    private ulong Now => (ulong)_loop.Now;

    /// <summary>Adds a bound datagram socket, and takes ownership. Must be called before <see cref="Start"/>.</summary>
    public void Add(Socket datagrams) => _sockets.Add(datagrams);

    /// <summary>Restores the remembered peers of an earlier start. Must be called before <see cref="Start"/>.</summary>
    /// <returns>Their last known addresses.</returns>
    public IReadOnlyList<Multiaddr> Remember(byte[] peers, out string? error)
    {
        _endpoint.TryRemember(peers, out var addresses, out error);
        return addresses;
    }

    /// <summary>The recently remembered peers; empty if there were never any. Safe for concurrent use.</summary>
    public byte[] Remembered => Volatile.Read(ref _remembered);

    /// <summary>Changes the published profile of this node. Safe for concurrent use.</summary>
    public void Say(Profile profile) => _loop.Post(GossipEvent.Said(profile));

    /// <summary>Starts the loop.</summary>
    /// <param name="seeds">Addresses of other members.</param>
    /// <param name="boot">Receives the boot packets that arrive at the sockets of this loop.</param>
    public void Start(IEnumerable<Multiaddr> seeds, BootLoop? boot)
    {
        Invariant.Check(Delivered is not null && !_loop.IsStarted);
        foreach (var seed in seeds)
        {
            _endpoint.AddSeed(seed);
        }

        _sockets.Start(Hear, boot);
        _loop.Start();
    }

    /// <summary>Passes on a frame from the connection of a peer. The frame is copied.</summary>
    public void Deliver(in PeerId peer, ReadOnlySpan<byte> frame)
    {
        _datagrams.Receive(peer, frame.IsEmpty, Now);
        Offer(frame);
    }

    /// <summary>Adds an address where another member may listen. Safe for concurrent use.</summary>
    public void AddSeed(Multiaddr seed) => _loop.Offer(GossipEvent.Met(seed));

    /// <summary>Publishes a message of a topic. Returns when the message has been sent. Safe for concurrent use.</summary>
    /// <exception cref="WetwareException">The node is stopping.</exception>
    public async Task PublishAsync(string topic, ReadOnlyMemory<byte> data)
    {
        var publication = new Publication(topic, data);
        if (!_loop.Post(GossipEvent.Published(publication)))
        {
            throw Stopping();
        }

        await publication.Sent.Task.ConfigureAwait(false);
    }

    /// <summary>Leaves the cluster and ends the loop.</summary>
    public async ValueTask DisposeAsync()
    {
        // The loop never waits, so its last turn is short.
        _loop.Dispose();
        await _sockets.DisposeAsync().ConfigureAwait(false);
        _endpoint.Dispose();
    }

    void ILoopBody<GossipEvent>.Turn(List<GossipEvent> arrived, bool isTick)
    {
        foreach (ref readonly var happened in CollectionsMarshal.AsSpan(arrived))
        {
            _calmFrom = Now + CalmMs;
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
            Loops.Log.LoopFailed(_logger, "membership", failure);
            return;
        }

        _rememberAt = 0;
        Remember(Now);
        if (!_endpoint.Node.HasYielded)
        {
            // Other members would think that the other process leaves, which continues.
            _endpoint.Leave(Now);
        }

        SendAll();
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
            _loop.Offer(GossipEvent.Came(frame.ToArray()));
        }
    }

    private void GiveOut()
    {
        SendAll();
        DeliverMessages();
    }

    private void Tick(ulong now)
    {
        _endpoint.Tick(now);
        Table.Publish(_endpoint.Table.Snapshot());
        Remember(now);
        LookForTwin();
        _news.Report();
    }

    private void LookForTwin()
    {
        if (!_hasTwin && _endpoint.Node.Counters.Conflicts > 0)
        {
            _hasTwin = true;
            Metrics.Twins.Add(1);
            Log.Twin(_logger);
        }

        if (_endpoint.Node.HasYielded)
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
            _endpoint.Receive(frame, Now);
        }
        else if (happened.Seed is { } seed)
        {
            _endpoint.AddSeed(seed);
        }
        else if (happened.Profile is { } profile)
        {
            _endpoint.Say(profile, Now);
        }
        else if (happened.Publication is { } publication)
        {
            _endpoint.Publish(publication.Topic, publication.Data.Span, Now);
            publication.Sent.TrySetResult();
        }
        else
        {
            Invariant.Fail("an event without content");
        }
    }

    private void Remember(ulong now)
    {
        if (now >= _rememberAt && _endpoint.Remembers > 0)
        {
            _rememberAt = now + RememberMs;
            Volatile.Write(ref _remembered, _endpoint.Remembered());
        }
    }

    private void DeliverMessages()
    {
        while (_endpoint.TryTakeMessage(out var message))
        {
            Delivered?.Invoke(message);
        }
    }

    private static WetwareException Stopping() => new(FailureReason.Unavailable, "the node is stopping");

    private void SendAll()
    {
        while (_endpoint.TryTakeOutgoing(out var frame))
        {
            if (frame.To is not { } member)
            {
                // It is not sealed, since nothing is known of who is there.
                _ = MeetAsync(frame.Address!, frame.Bytes.ToArray());
                continue;
            }

            // Where connections need a relay, datagrams have no way at all.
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
                    await remote.Gossip.DeliverAsync([]).ConfigureAwait(false);
                }

                await remote.Gossip.DeliverAsync(frame).ConfigureAwait(false);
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
            await remote.Gossip.DeliverAsync(frame).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is WetwareException or RpcException)
        {
            // The frame is lost, which the protocol tolerates. The pool has logged the reason.
            Log.FrameLost(_logger, member.Peer.ToString(), failure.Message);
        }
    }
}
