using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Membership;
using Wetware.Host.Membership.Boot;
using Wetware.Host.Platform;
using Wetware.Host.Platform.Net;
using Wetware.Host.Platform.Storage;
using Wetware.Host.Services.Relays;
using Wetware.Membership.Boot;
using Wetware.Membership.Gossip;
using Wetware.Membership.Routing;
using Wetware.Rpc;

namespace Wetware.Host.Startup.Layers;

/// <summary>
/// How the node knows its peers: its listeners, the search for peers, the gossip, and the remembered peers: those that an earlier run saved
/// in the data folder.
/// </summary>
internal sealed class MembershipLayer : IAsyncDisposable
{
    private static readonly TimeSpan s_follow = TimeSpan.FromSeconds(5);

    /// <summary>How long a node without data waits for its remembered peers to answer, before it founds a cluster.</summary>
    private static readonly TimeSpan s_listeningMin = TimeSpan.FromSeconds(5);

    private readonly NodeEnvironment _env;
    private readonly RuntimeOptions _options;
    private readonly DataFolder _folder;
    private readonly PeerId _peer;
    private readonly ILogger _logger;
    private readonly List<ListenerPair> _listeners = [];
    private readonly BootLoop _boot;
    private readonly Lock _saying = new();
    private readonly LogThrottle _unsaved;
    private Lineage? _lineage;
    private IReadOnlyList<Multiaddr> _remembered = [];

    /// <summary>Listens, and starts the gossip and the search.</summary>
    /// <exception cref="WetwareException">An address is in use, or does not belong to this host.</exception>
    public MembershipLayer(NodeEnvironment env, AccessLayer access)
    {
        _env = env;
        _options = env.Options;
        _folder = env.Folder;
        _logger = env.Logger;
        _peer = access.Peer;
        _unsaved = new(linesAtOnce: 1, secondsEach: 60, env.Time);

        // A key is not safe for concurrent use, so the search for peers gets its own copy.
        _boot = env.Own(
            new BootLoop(access.Key.Copy(), _options.Namespace, NodeEnvironment.NewSeed(), access.Admission, env.Jobs, _logger)
            {
                Network = env.Network,
                IsMember = IsKnown,
                Probes = IsFirstPeer,
            }
        );
        Listen();
        var relays = new ReservationKeeper(_peer, Bound, access.Pool, _options.DialTimeout, _logger);
        env.Run("relay reservations", stop => relays.RunAsync(Addresses, stop));
        Gossip = NewGossip(access);
        env.Own(this);
        Start(access.Pool);
    }

    /// <summary>The node's addresses.</summary>
    public IReadOnlyList<Multiaddr> Addresses { get; private set; } = [];

    /// <summary>Where connections are accepted.</summary>
    public IEnumerable<RpcListener> Listeners => _listeners.Select(static listener => listener.Connections);

    public GossipLoop Gossip { get; }

    /// <summary>
    /// The addresses of peers that the options name directly, in <c>Join</c> or <c>Discover</c>. The node assumes that these peers exist.
    /// </summary>
    public IEnumerable<Multiaddr> Told => _options.Join.Select(Endpoints.ParseDial).Concat(_boot.Told);

    /// <summary>
    /// How long a node without data should wait to be found by an existing cluster before it founds (bootstraps) a new one. If it remembers
    /// peers, there was a cluster. Otherwise, it waits only if it has a stable address at which members could look for it, and has not
    /// searched for them itself.
    /// </summary>
    public TimeSpan Listening =>
        _remembered.Count > 0 ? s_listeningMin
        : !_boot.IsSearching && HasStableAddress ? _options.FoundAfter
        : TimeSpan.Zero;

    /// <summary>
    /// How long a node without data really waits before it founds a cluster. The wait is skipped if the node listens only on
    /// loopback and no other node runs on this host, unless <c>FoundAfter</c> is longer than its default.
    /// </summary>
    public TimeSpan WaitBeforeFounding =>
        Listening > TimeSpan.Zero
        && _remembered.Count == 0
        && _options.Advertise.Count == 0
        && _options.FoundAfter <= RuntimeOptions.Default.FoundAfter
        && LocalNeighbours.AreNone([.. Listeners.Select(static listener => listener.EndPoint)], _env.Network)
            ? TimeSpan.Zero
            : Listening;

    /// <summary>Whether an address of the node stays the same across restarts.</summary>
    public bool HasStableAddress =>
        _options.Advertise.Count > 0
        || _options.Listen.Any(static text => Endpoints.ToEndPoint(Endpoints.ParseListen(text)) is not IPEndPoint { Port: 0 });

    /// <summary>Whether the node knows of no peer, searches for none, and cannot be found by one.</summary>
    public bool IsIsolated => !_boot.IsSearching && !Known.Any() && WaitBeforeFounding == TimeSpan.Zero;

    /// <summary>All addresses where a member may listen.</summary>
    public IEnumerable<Multiaddr> Known => Told.Concat(_remembered).Concat(_boot.Found).Concat(Gossip.Table.AddressesBut(_peer));

    /// <summary>
    /// Checks that no other process runs with this node's identity, by asking the remembered and the configured peers.
    /// </summary>
    /// <exception cref="WetwareException">Another process has this identity.</exception>
    public static Task RequireNoTwinAsync(NodeEnvironment env, AccessLayer access, CancellationToken cancellationToken)
    {
        var remembered = GossipEndpoint.AddressesIn(env.Folder.LoadPeers(out _), env.Options.Namespace);
        return new DuplicateIdentityProbe(access.Peer, access.Pool).RequireNoneAsync(
            [.. env.Options.Join.Select(Endpoints.ParseDial), .. remembered],
            cancellationToken
        );
    }

    /// <summary>Listens on all configured addresses.</summary>
    /// <exception cref="WetwareException">An address is in use, or does not belong to this host.</exception>
    private void Listen()
    {
        foreach (var text in _options.Listen)
        {
            _listeners.Add(
                _env.Own(ListenerPair.Listen(_env.Network, text, Endpoints.ToEndPoint(Endpoints.ParseListen(text))!, BindDatagrams))
            );
        }

        Addresses = Announced();
        foreach (var address in Bound())
        {
            Log.Listening(_logger, address.ToString());
        }

        if (_options.Advertise.Count > 0)
        {
            Log.Advertising(_logger, string.Join(' ', Addresses));
        }
    }

    private GossipLoop NewGossip(AccessLayer access)
    {
        var first = _folder.NextSequence(_env.Time.GetUtcNow(), out var behind);
        if (behind > TimeSpan.FromMinutes(1))
        {
            Log.ClockWentBack(_logger, TimeSpan.FromSeconds((long)behind.TotalSeconds));
        }

        var identity = new GossipIdentity
        {
            Key = access.Key,
            Namespace = _options.Namespace,
            Server = _env.Server,
            Profile = MakeProfile(),
            Admission = access.Admission,
            FirstSeq = first,
        };
        if (_options.ChosenHeartbeatTtl is { } ttl)
        {
            identity = identity with { TtlMs = (uint)ttl.TotalMilliseconds };
        }

        return new GossipLoop(identity, GossipOptions.Default, _env.Server.Value, access.Pool, _logger);
    }

    private void Start(PeerPool pool)
    {
        var sockets = _listeners.Select(static listener => listener.TakeDatagrams()).OfType<Socket>().ToList();
        sockets.ForEach(Gossip.Add);
        if (_options.Discover.Count > 0)
        {
            _boot.Add(
                [.. _options.Discover.Select(BootFinder.Parse)],
                new(sockets, _options.Advertise.Count > 0 && !Addresses.All(BootScope.IsLoopback))
            );
        }

        Remember();
        Gossip.Start(Told, _boot);
        _boot.WhenFound += Gossip.AddSeed;
        pool.WhenOther += Gossip.AddSeed;
        _boot.Start(() => Gossip.Table.IsAlone);
    }

    /// <summary>Announces from which cluster the data of this node comes.</summary>
    public void Say(Lineage lineage)
    {
        lock (_saying)
        {
            _lineage = lineage;
            Gossip.Say(MakeProfile());
        }
    }

    /// <summary>From now on, answers nodes that search for peers.</summary>
    public void Advertise() => _boot.Advertise(Addresses);

    /// <summary>
    /// Returns whether a node that was never a member must found a cluster. False if peers are configured, or the search finds a cluster.
    /// </summary>
    public async Task<bool> FoundsAsync(CancellationToken cancellationToken)
    {
        if (Told.Any())
        {
            return false;
        }

        if (!_boot.IsSearching)
        {
            return true;
        }

        Log.Searching(_logger);
        return await _boot.DecideFoundingAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Returns the peer id and the addresses of a member: the current ones from the routing table, or else those from the time when it
    /// joined.
    /// </summary>
    public (PeerId Peer, IReadOnlyList<Multiaddr> Addresses)? Find(NodeId node, MemberDirectory directory)
    {
        var member = directory.Find(node);
        if (member is not null)
        {
            return Gossip.Table.TryFind(member.Peer, out var record)
                ? (member.Peer, [.. record.Profile.Addresses])
                : (member.Peer, member.Addresses);
        }

        if (Gossip.Table.TryFind(node, out var unknown))
        {
            return (unknown.Peer, [.. unknown.Profile.Addresses]);
        }

        // Fall back to the remembered peers: a node that repairs its snapshot cannot read its list of members, and others cannot introduce
        // themselves to it.
        var remembered = _remembered.Where(address => !address.Peer.IsNone && MemberInfo.IsOf(node, address.Peer)).ToArray();
        return remembered is [var first, ..] ? (first.Peer, remembered) : null;
    }

    /// <summary>Returns the addresses of a peer in the cluster; empty if there is no such peer.</summary>
    public IReadOnlyList<Multiaddr> AddressesOf(PeerId peer) =>
        Gossip.Table.TryFind(peer, out var record) ? [.. record.Profile.Addresses] : [];

    /// <summary>The addresses on which the node listens.</summary>
    public IEnumerable<Multiaddr> Bound() =>
        Listeners.SelectMany(listener => LocalAddresses.Announced(_env.Network, listener.EndPoint, _peer));

    /// <summary>Regularly saves the remembered peers, and announces the node's addresses if they have changed.</summary>
    public async Task FollowAsync(CancellationToken stop)
    {
        var watch = new AddressWatch(Announced, Announce);
        var saved = Array.Empty<byte>();
        try
        {
            while (true)
            {
                await _env.Jobs.Pulse.NextAsync(s_follow, stop).ConfigureAwait(false);
                watch.Look();
                saved = SavePeers(saved);
            }
        }
        catch (OperationCanceledException)
        {
            // The node is stopping. DisposeAsync saves the peers once more, after the gossip has ended.
        }
    }

    /// <summary>Closes the listeners, tells the other members that the node leaves, and saves the remembered peers.</summary>
    public async ValueTask DisposeAsync()
    {
        foreach (var listener in _listeners)
        {
            await _env.ReleaseAsync(listener).ConfigureAwait(false);
        }

        await Gossip.DisposeAsync().ConfigureAwait(false);
        SavePeers([]);
        await _env.ReleaseAsync(_boot).ConfigureAwait(false);
    }

    /// <summary>
    /// Binds the gossip socket. If the endpoint is a wildcard address at the port of a discovery multicast group, the port is shared.
    /// Otherwise no other process on the host could use that group. The TCP listener still keeps a second node off the port.
    /// </summary>
    private Socket BindDatagrams(IPEndPoint endPoint) =>
        !OperatingSystem.IsWindows()
        && BootScope.IsWildcard(endPoint)
        && _options
            .Discover.Append(BootTarget.Default)
            .Select(BootFinder.Parse)
            .Any(target => target.Interface is not null && target.EndPoint!.Port == endPoint.Port)
            ? _env.Network.BindDatagrams(endPoint, MulticastGroup.SharePort)
            : _env.Network.BindDatagrams(endPoint);

    private bool IsKnown(PeerId peer) => Gossip.Table.TryFind(peer, out _);

    private bool IsFirstPeer() => Gossip.Table.Snapshot.TryFirst(Protocol.Routing.Query.All, out var first) && first.Peer == _peer;

    private List<Multiaddr> Announced() =>
        _options.Advertise.Count > 0
            ? [.. _options.Advertise.Select(text => Endpoints.ToPeer(Endpoints.ParseAdvertised(text), _peer))]
            : [.. Bound()];

    private void Announce(IReadOnlyList<Multiaddr> addresses)
    {
        Log.AddressesChanged(_logger, string.Join(' ', addresses));
        lock (_saying)
        {
            Addresses = addresses;
            Gossip.Say(MakeProfile());
        }

        Advertise();
    }

    private Profile MakeProfile()
    {
        try
        {
            return Profile
                .Create(_peer, _env.Network.ReadHostName(), [.. _options.Meta.Select(pair => $"{pair.Key}={pair.Value}")], Addresses)
                .With(_lineage)
                .WithVersion(System.Text.Encoding.UTF8.GetBytes(RuntimeOptions.Version));
        }
        catch (ArgumentException failure)
        {
            throw new WetwareOptionsException("Meta: " + failure.Message.Split(" (Parameter")[0]) { Options = [nameof(_options.Meta)] };
        }
    }

    /// <summary>Loads the remembered peers. If the file is damaged, the node starts without them.</summary>
    private void Remember()
    {
        if (_folder.LoadPeers(out var error) is { } peers)
        {
            _remembered = Gossip.Remember(peers, out error);
        }

        if (error is not null)
        {
            Log.PeersNotLoaded(_logger, _folder.PeersFile, error);
        }
    }

    private byte[] SavePeers(byte[] saved)
    {
        var peers = Gossip.Remembered;
        try
        {
            if (!peers.AsSpan().SequenceEqual(saved))
            {
                _folder.SavePeers(peers);
            }

            return peers;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            if (_unsaved.TryTake(out _))
            {
                Log.PeersNotSaved(_logger, failure.Message);
            }

            return saved;
        }
    }
}
