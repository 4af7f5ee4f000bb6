using System.Net;
using Microsoft.Extensions.Logging;
using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Host.Admission;
using Wetware.Host.Consensus.Transport;
using Wetware.Host.Loops;
using Wetware.Host.Membership;
using Wetware.Host.Net;
using Wetware.Host.Services.Anchors;
using Wetware.Host.Services.Blobs;
using Wetware.Host.Services.Channels;
using Wetware.Host.Services.Crawling;
using Wetware.Host.Services.Extra;
using Wetware.Host.Services.Members;
using Wetware.Host.Services.Names;
using Wetware.Host.Services.Processes;
using Wetware.Host.Services.PubSub;
using Wetware.Host.Services.Queues;
using Wetware.Host.Services.Queues.Relay;
using Wetware.Host.Services.Queues.Replication;
using Wetware.Host.Services.Registry;
using Wetware.Host.Services.Relays;
using Wetware.Host.Services.View;
using Wetware.Host.Sessions;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host;

/// <summary>Starts and stops the services that the node offers to sessions, in the right order, and the node's own session.</summary>
internal sealed class ServiceStack : IAsyncDisposable
{
    private readonly WetwareOptions _options;
    private readonly ClusterAdmission _admission;
    private readonly PolicyWatch _policy;
    private readonly Heap _heap;
    private readonly ILogger _logger;
    private readonly BytecodeStore _bytecode;
    private readonly ProcessTable _processes;
    private readonly TopicHub _topics;
    private GroupStack? _groups;
    private CrawlRunner? _crawls;
    private NodeServices? _services;
    private HeldSession? _own;
    private RightsLife? _ownLife;
    private PeerEndpoint? _peerEndpoint;
    private ClientGuide? _guide;

    /// <param name="options">The options of the node.</param>
    /// <param name="admission">Decides who logs in.</param>
    /// <param name="policy">Reads the policy for clients.</param>
    /// <param name="publish">Publishes a message of a topic.</param>
    /// <param name="peers">Is charged for the connections of programs.</param>
    /// <param name="heap">Learns of garbage.</param>
    /// <param name="logger">The logger of the node.</param>
    public ServiceStack(
        WetwareOptions options,
        ClusterAdmission admission,
        PolicyWatch policy,
        Func<string, ReadOnlyMemory<byte>, Task> publish,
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
        var programs = options.Processes.Within(options.Budget);
        _bytecode = new BytecodeStore(programs, logger);
        _processes = new ProcessTable(programs, logger) { PeerMemory = peers };
        _topics = new TopicHub(publish, options.Budget.Topics);
    }

    /// <summary>Receives the messages of topics from gossip.</summary>
    public Action<Wetware.Membership.Gossip.TopicMessage> Deliver => _topics.Deliver;

    /// <inheritdoc cref="ClusterAdmission.IsOpen"/>
    public bool IsOpen => _admission.IsOpen;

    /// <summary>Canceled when the node stops serving calls. Valid once the services are open.</summary>
    public CancellationToken Stopped => _ownLife!.Over;

    /// <summary>How many programs run.</summary>
    public int Programs => _processes.Count;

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

    /// <summary>The blocks of blobs. Valid once the services are open.</summary>
    public BlockFolder Blocks { get; private set; } = null!;

    /// <summary>Creates the services. They cannot be reached until the node accepts connections.</summary>
    /// <param name="key">The key of this node.</param>
    /// <param name="server">The run of this process.</param>
    /// <param name="consensus">The Raft group that replicates the queues.</param>
    /// <param name="membership">The members of the cluster.</param>
    /// <param name="pool">The connections to other nodes.</param>
    public void Open(PeerKey key, ServerId server, ConsensusStack consensus, MembershipStack membership, PeerPool pool)
    {
        Invariant.Check(_services is null && _own is null);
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
            Alarms = () => consensus.Group.Alarms,
        };
        var book = new CrawlBook(new CrawlStore(groups.Router, new Outboxes(groups.Router, _logger)))
        {
            Level = () => consensus.Group.Status.Level,
            Handlers = _options.PageHandlers,
        };
        Policies = new PolicyBook(queues, groups.ReadAsync);
        Security = new SecurityBook(SecurityRecord.Of(_options), queues, groups.ReadAsync, _logger);
        Copy = new AdmissionCopy(_admission, Revocations, _policy, Policies, () => consensus.Group.Status.IsReady);
        _crawls = new CrawlRunner(
            book,
            () => consensus.Group.Changed,
            () => consensus.Machine.NamesVersion,
            new RomLoader(book.Store, _bytecode, _processes, _options.Processes.ItemTimeMax),
            _heap,
            _logger
        );
        var known = new KnownSenders(consensus.Loop, TimeProvider.System);
        consensus.Links.NewReverseLink = (other, route) => Capability.Serve(NewConsensusServer(consensus, handler, known, other, route));
        _peerEndpoint = new PeerEndpoint(other => NewConsensusServer(consensus, handler, known, other, null), membership.Gossip);
        _services = new NodeServices(
            new LocalNode(peer, server, _options.Namespace, Dns.GetHostName(), pool.Gate),
            [
                new ViewService(membership.Gossip.Table),
                queueService,
                new CrawlsService(book, _bytecode),
                .. _options.Services.Any(static own => own.Name == ServiceNames.Http)
                    ? []
                    : (IService[])[new FetchService(book, _crawls.Network)],
                NewMemberAdmin(handler, consensus),
                new ProcessesService(_processes, _bytecode),
                new PubSubService(_topics, _options.PublishesPerSecondMax, TimeProvider.System),
                new ChannelsService(_options.Budget),
                new RegistryService(hosts),
                .. NamesAndBlobs(server, hosts, service => new ReservedKeys(service, queues, query =>
                    groups.ReadAsync(query, isLinear: true)
                )),
                .. _options.Services.Any(static own => own.Name == ServiceNames.Machines) ? [] : (IService[])[groups.Machines.Service],
                new ExtraServices([
                    new RelayService(membership.AddressesOf, _options.DialTimeout, pool.Reservations),
                    .. _options.Services,
                ]),
                // Anchors contain sessions, so they follow all other services of a session.
                new AnchorsService(hosts, _options.Budget),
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

    private IService[] NamesAndBlobs(ServerId server, ClusterHosts hosts, Func<string, ReservedKeys> keys)
    {
        var names = new NameBook(keys(ServiceNames.Names));
        var folder = Blocks = new BlockFolder(
            Path.GetFullPath(Path.Combine(_options.DataFolder, ServiceNames.Blobs)),
            _options.BlobBytesMax
        );
        var pins = new PinStore(keys(ServiceNames.Blobs), keys("pins"), folder.BytesMax);
        var exchange = new BlockExchange(folder, hosts);
        _groups!.Backups.OpenBlobs = stop => BlobArchive.OpenAsync(pins, exchange, _groups.Router.First.Group.Status.Level, stop);
        (_processes.Server, _bytecode.ReadBlob) = (server, exchange.ReadAllAsync);
        return
        [
            new NamesService(names, new NameKeeper(names, _processes, hosts, _logger)),
            new BlobsService(folder, exchange, new PinKeeper(pins, folder, exchange, hosts, _logger) { ProgramHeld = _bytecode.Prepare }),
        ];
    }

    private MemberHandler NewMemberHandler(ConsensusStack consensus, MembershipStack membership, PeerPool pool) =>
        new(
            consensus.Loop,
            pool,
            node => membership.Find(node, consensus.Group.Directory),
            new GossipedHosts(membership.Gossip.Table),
            new DuplicateMemberDetector(TimeProvider.System, _logger),
            () => consensus.Note,
            _options.RaftTick,
            _logger
        );

    private MemberAdminService NewMemberAdmin(MemberHandler handler, ConsensusStack consensus) =>
        new(
            new MemberAdminServer(handler, consensus.Loop, _groups!.Backups, _groups.Admin, _groups.Upgrade, Security, Revocations),
            new PolicyHandler(_admission.Rules, _policy, Policies, () => consensus.Group.Status.Level)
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
        using var session = _services.Open(rights);
        return (HeldSession.Make(session.Write), rights);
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

    /// <summary>Starts this node's workers for crawls.</summary>
    public void StartCrawls()
    {
        Invariant.Check(_crawls is not null);
        _crawls.Start();
    }

    /// <summary>Waits for the current work of crawls, then kills the programs.</summary>
    /// <param name="limit">Cuts both short.</param>
    public async Task DrainAsync(CancellationToken limit)
    {
        if (_crawls is not null)
        {
            await _crawls.DisposeAsync().AsTask().WaitAsync(limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await _processes.DisposeAsync().AsTask().WaitAsync(limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public async ValueTask DisposeAsync()
    {
        _own?.Dispose();
        if (_services is not null)
        {
            await _services.DisposeAsync().ConfigureAwait(false);
        }

        if (_groups is not null)
        {
            await _groups.DisposeAsync().ConfigureAwait(false);
        }
    }
}
