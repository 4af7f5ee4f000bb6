using Microsoft.Extensions.Logging;
using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Host.Admission;
using Wetware.Host.Consensus.Transport;
using Wetware.Host.Loops;
using Wetware.Host.Membership;
using Wetware.Host.Modules;
using Wetware.Host.Net;
using Wetware.Host.Services.Blobs;
using Wetware.Host.Services.Machines;
using Wetware.Host.Services.Members;
using Wetware.Host.Services.Queues;
using Wetware.Host.Services.Queues.Replication;
using Wetware.Host.Services.Relays;
using Wetware.Host.Services.View;
using Wetware.Host.Sessions;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host;

/// <summary>Starts and stops the services that the node offers to sessions, in the right order, and the node's own session.</summary>
internal sealed class ServiceStack : IAccounts, IAsyncDisposable
{
    /// <summary>
    /// Routing queries that wait for their receivers at the same time. Each can keep a whole table in memory: 6 MB with 10,000 members.
    /// </summary>
    private const int SlowReadsMax = 32;

    private readonly RuntimeOptions _options;
    private readonly ClusterAdmission _admission;
    private readonly PolicyWatch _policy;
    private readonly Heap _heap;
    private readonly ILogger _logger;
    private readonly PeerMemory _peers;
    private GroupStack? _groups;
    private BlobService? _blobs;
    private NodeServices? _services;
    private HeldSession? _own;
    private RightsLife? _ownLife;
    private PeerEndpoint? _peerEndpoint;
    private ClientGuide? _guide;
    private PeerKey? _key;

    /// <param name="options">The options of the node.</param>
    /// <param name="admission">Decides who logs in.</param>
    /// <param name="policy">Reads the policy for clients.</param>
    /// <param name="jobs">Watches the modules.</param>
    /// <param name="peers">Is charged for the connections of programs.</param>
    /// <param name="heap">Learns of garbage.</param>
    /// <param name="logger">The logger of the node.</param>
    public ServiceStack(
        RuntimeOptions options,
        ClusterAdmission admission,
        PolicyWatch policy,
        JobSupervisor jobs,
        PeerMemory peers,
        Heap heap,
        ILogger logger
    )
    {
        _options = options;
        _admission = admission;
        _policy = policy;
        _logger = logger;
        _heap = heap;
        _peers = peers;
        Modules = new(jobs);
    }

    public ModuleSet Modules { get; }

    public ReadOnlyMemory<byte> OwnCertificate => _key!.Certificate;

    /// <inheritdoc cref="ClusterAdmission.IsOpen"/>
    public bool IsOpen => _admission.IsOpen;

    /// <summary>Canceled when the node stops serving calls. Valid once the services are open.</summary>
    public CancellationToken Stopped => _ownLife!.Over;

    /// <summary>Returns the queues of this node's replicas. Blocks for a moment. Valid after <see cref="Open"/>.</summary>
    public Func<IReadOnlyList<QueueSum>> Queues { get; private set; } = static () => [];

    /// <summary>Asks other members for their digests. Valid once the services are open.</summary>
    public Services.Digests.DigestExchange Digests => _groups!.Digests;

    /// <summary>The revocations of the cluster. Valid once the services are open.</summary>
    public RevocationBook Revocations { get; private set; } = null!;

    /// <summary>Copies the revocations and the policy between nodes.</summary>
    public AdmissionCopy Copy { get; private set; } = null!;

    /// <summary>The policy of the cluster. Valid once the services are open.</summary>
    public PolicyBook Policies { get; private set; } = null!;

    /// <summary>The security options in the replicated state. Valid once the services are open.</summary>
    public SecurityBook Security { get; private set; } = null!;

    /// <summary>Knows the replicas of this node. Valid once the services are open.</summary>
    public Services.Groups.GroupRouter Router => _groups!.Router;

    /// <summary>Valid once the services are open.</summary>
    public ReadinessMonitor Readiness => _groups!.Readiness;

    /// <summary>Valid once the services are open.</summary>
    public Services.Groups.VoteHandover Handover => _groups!.Handover;

    /// <summary>The blocks of blobs; null if the node has none.</summary>
    public BlockFolder? FindBlocks() => _blobs?.FindBlocks();

    /// <summary>Creates the services. They cannot be reached until the node accepts connections.</summary>
    /// <param name="key">The key of this node.</param>
    /// <param name="server">The run of this process.</param>
    /// <param name="consensus">The Raft group that replicates the queues.</param>
    /// <param name="membership">The members of the cluster.</param>
    /// <param name="pool">The connections to other nodes.</param>
    public void Open(PeerKey key, ServerId server, ConsensusStack consensus, MembershipStack membership, PeerPool pool)
    {
        Invariant.Check(_services is null && _own is null);
        _key = key;
        var peer = key.Peer;
        _guide = new ClientGuide(
            consensus.Group,
            consensus.Loop.Groups,
            membership.Gossip.Table,
            () => key.Certificate,
            _admission.Authorities
        );
        var hosts = new ClusterHosts(peer, membership.Gossip.Table, pool);
        var handler = NewMemberHandler(consensus, membership, pool);
        consensus.Health.Add(handler.ReadConditions);
        var groups = _groups = new GroupStack(_options, consensus, membership, pool, handler, _logger);
        Queues = () => groups.Router.First.Proposer.ReadQueues(consensus.Queues);
        var queues = groups.Commands;
        Revocations = new RevocationBook(queues, groups.ReadAsync, _admission.Authorities, peer, _logger);
        var queueService = new QueuesService(
            groups.Router,
            groups.Homes,
            groups.ListAsync,
            _options.Budget,
            consensus.Queues.Memory,
            _logger
        )
        {
            Alarms = groups.Monitor.AlarmsOf,
            SharesIdempotencyKeys = account => IsOpen || account == peer,
        };
        Policies = new PolicyBook(queues, groups.ReadAsync);
        Security = new SecurityBook(SecurityRecord.Of(_options), queues, groups.ReadAsync, _logger);
        Copy = new AdmissionCopy(_admission, Revocations, _policy, Policies, () => consensus.Group.Status.IsReady);
        var known = new KnownSenders(consensus.Loop, TimeProvider.System);
        consensus.Links.NewReverseLink = (other, route) => Capability.Serve(NewConsensusServer(consensus, handler, known, other, route));
        _peerEndpoint = new PeerEndpoint(other => NewConsensusServer(consensus, handler, known, other, null), membership.Gossip);
        var blobs = _blobs = new BlobService(_options, groups.KeysOf(ServiceNames.Blobs), groups.KeysOf("pins"), hosts, groups.Jobs);
        groups.Backups.OpenBlobs = stop => BlobArchive.OpenAsync(blobs.Pins, blobs.Exchange, consensus.Group.Status.Level, stop);
        var parts = new NodeParts(_options, server, consensus, groups, membership.Gossip, hosts, blobs, _peers, this, _heap, _logger);
        foreach (var module in _options.BundledModules.Concat(_options.Modules))
        {
            Modules.Add(module, parts);
        }

        List<ISessionService> added =
        [
            .. OnDemand(consensus, groups, handler),
            blobs,
            .. Modules.Instances.SelectMany(static module => module.CreateServices()),
        ];
        added.RemoveAll(service => _options.Services.Any(own => own.Name == service.Name));
        _services = new NodeServices(
            new LocalNode(peer, server, _options.Namespace, LocalAddresses.HostName(), pool.Gate),
            [
                LazyService.Of(
                    ServiceNames.View,
                    static () => new SlowReads(SlowReadsMax),
                    (slow, session) =>
                        new ViewServer(membership.Gossip.Table, slow, isReverse: false, session.Rights.Changed)
                        {
                            HasTextPeerIds = session.HasTextPeerIds,
                        }
                ),
                queueService,
                .. added.Where(static service => !service.OpensLast),
                new ApplicationService(new RelayService(membership.AddressesOf, _options.DialTimeout, pool.Reservations)),
                .. _options.Services.Select(static service => new ApplicationService(service)),
                .. added.Where(static service => service.OpensLast),
            ]
        );
        var rights = _admission.RightsOf(peer);
        using var own = _services.Open(rights);
        (_own, _ownLife) = (HeldSession.Make(own.Write), rights.Life);
    }

    /// <summary>Returns the node's own session, which has all services. Valid after <see cref="Open"/>.</summary>
    public ISessionSource OwnSession(Incarnation incarnation) => new FixedSession(_own!, incarnation);

    /// <summary>Ends the calls and streams of the node's own session, and of the objects that it has returned.</summary>
    public void DisconnectOwn(string reason) => _ownLife?.Disconnect(reason);

    /// <summary>The services that cost nothing until they are used.</summary>
    private ISessionService[] OnDemand(ConsensusStack consensus, GroupStack groups, MemberHandler handler)
    {
        var admin = new Lazy<MemberAdminServer>(() =>
            new(
                handler,
                consensus.Loop,
                groups.Backups,
                groups.Admin,
                groups.Recovery,
                groups.Surveyor,
                groups.Upgrade,
                Security,
                Revocations
            )
        );
        return
        [
            LazyService.Of(
                ServiceNames.MemberAdmin,
                () => new PolicyHandler(_admission.Rules, _policy, Policies, () => consensus.Group.Status.Level),
                (policies, session) => new MemberScope(admin.Value, policies, session.Rights)
            ),
            new LazyService(ServiceNames.Machines, session => new MachineServer(
                groups.Router,
                groups.Machines.Locator,
                groups.Machines.Admin,
                groups.Admission,
                session.Rights
            )),
        ];
    }

    private MemberHandler NewMemberHandler(ConsensusStack consensus, MembershipStack membership, PeerPool pool) =>
        new(
            consensus.Loop,
            pool,
            node => membership.Find(node, consensus.Group.Directory),
            new GossipedHosts(membership.Gossip.Table),
            new DuplicateMemberDetector(TimeProvider.System, _logger),
            consensus.Health,
            _options.RaftTick,
            _logger
        );

    private ConsensusServer NewConsensusServer(
        ConsensusStack consensus,
        MemberHandler handler,
        KnownSenders known,
        PeerId peer,
        Route? route
    ) =>
        new(
            peer,
            consensus.Links,
            route,
            consensus.Loop,
            consensus.Snapshots,
            consensus.Backups,
            consensus.Self.Node,
            handler,
            _groups!.Handler,
            _groups.Upgrade,
            _groups.Digests,
            _admission,
            Copy,
            known,
            _options.ProposalTimeout,
            _logger
        );

    /// <summary>Creates the bootstrap capability for a connection.</summary>
    /// <param name="connection">The connection.</param>
    /// <param name="loggedIn">Called at each login, with whether the peer is a node of the cluster.</param>
    public Capability NewTerminal(PeerConnection connection, Action<bool> loggedIn) =>
        Terminal
            .Client.Serve(
                new TerminalServer(
                    _services!,
                    _peerEndpoint!.Write,
                    _guide!.Welcome,
                    _admission,
                    _admission.RightsOfAsync,
                    connection.Binding,
                    loggedIn,
                    _logger
                )
            )
            .Capability;

    /// <summary>Opens a session for an account that has proved its key outside a connection. The caller must dispose it.</summary>
    /// <exception cref="WetwareException">The account is not admitted, or has no rights.</exception>
    public async Task<(HeldSession Session, SessionRights Rights)> LogInAsync(
        PeerId account,
        ReadOnlyMemory<byte> certificate,
        params IReadOnlyList<string> part
    )
    {
        Invariant.Check(_services is not null);
        var rights = (await AdmitAsync(account, certificate).ConfigureAwait(false)).Restrict(part);
        return (OpenSession(rights), rights);
    }

    public HeldSession OpenSession(SessionRights rights)
    {
        using var session = _services!.Open(rights);
        return HeldSession.Make(session.Write);
    }

    public async Task RefreshAsync()
    {
        await Revocations.ReadAsync(isLinear: true).ConfigureAwait(false);
        if (!IsOpen && await Policies.ReadAsync(0, isLinear: false).ConfigureAwait(false) is ({ } text, var version))
        {
            _policy.Offer(new(text, version));
        }
    }

    /// <inheritdoc cref="NodeServices.OpenForHttp"/>
    public HeldSession OpenForHttp(SessionRights rights)
    {
        Invariant.Check(_services is not null);
        using var session = _services.OpenForHttp(rights);
        return HeldSession.Make(session.Write);
    }

    /// <summary>Returns the rights of an account whose identity is proved.</summary>
    public async Task<SessionRights> AdmitAsync(PeerId account, ReadOnlyMemory<byte> certificate)
    {
        var refusal = _admission.Refuse(account, certificate.Span, asNode: false);
        var rights = refusal is null ? await _admission.RightsOfAsync(account).ConfigureAwait(false) : null;
        if (rights is null || rights.IsNone)
        {
            refusal ??= $"{rights!.Rule} grants it nothing";
            throw new WetwareException(FailureReason.Denied, $"login of peer {account} denied: {refusal}");
        }

        return rights;
    }

    public async ValueTask DisposeAsync()
    {
        _own?.Dispose();
        await Modules.DisposeAsync().ConfigureAwait(false);
        if (_blobs is not null)
        {
            await _blobs.DisposeAsync().ConfigureAwait(false);
        }

        if (_groups is not null)
        {
            await _groups.DisposeAsync().ConfigureAwait(false);
        }
    }
}
