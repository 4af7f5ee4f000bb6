using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Host.Access;
using Wetware.Host.Consensus.Links;
using Wetware.Host.Control.Certificates;
using Wetware.Host.Control.Changes;
using Wetware.Host.Control.Members;
using Wetware.Host.Membership;
using Wetware.Host.Modules;
using Wetware.Host.Platform.Loops;
using Wetware.Host.Replication;
using Wetware.Host.Services.Blobs;
using Wetware.Host.Services.Machines;
using Wetware.Host.Services.Queues;
using Wetware.Host.Services.Queues.Recurring;
using Wetware.Host.Services.Relays;
using Wetware.Host.Services.View;
using Wetware.Host.Sessions;
using Wetware.Rpc;

namespace Wetware.Host.Startup.Layers;

/// <summary>What the node offers to sessions and to its peers, and the node's own session.</summary>
internal sealed class ServiceLayer : IConnectionServices, IAccounts
{
    /// <summary>
    /// The maximum number of routing table queries that wait for slow clients to read their results. Each can keep a whole routing table in
    /// memory: 6 MB with 10,000 members.
    /// </summary>
    private const int SlowReadsMax = 32;

    private readonly NodeLayers _node;
    private readonly ClusterAdmission _admission;
    private readonly ClusterBackups _backups;
    private readonly PeerHandlers _peerHandlers;
    private readonly PeerEndpoint _peerEndpoint;
    private readonly ClientGuide _guide;
    private readonly RecurringStore _recurring;
    private readonly Lazy<ChangeLayer> _changes;
    private readonly NodeServices _services;
    private readonly HeldSession _own;
    private readonly RightsLife _ownLife;

    /// <exception cref="WetwareOptionsException">A module refuses its options, or two services have the same name.</exception>
    public ServiceLayer(NodeLayers node)
    {
        var (env, access, membership, consensus, replication, groups) = node;
        _node = node;
        _admission = access.Admission;
        Revocations = new(replication.Commands, replication.First.QueryAsync, _admission.Authorities, access.Peer, env.Logger);
        Policies = new(replication.Commands, replication.First.QueryAsync);
        Certificates = new(
            _admission,
            consensus.Census,
            access.Certificate,
            Revocations,
            replication.KeysOf(CertificateBook.Service, isLinear: false),
            () => consensus.Group.Status,
            env.Options.Namespace,
            env.Time,
            env.Logger
        );
        Security = new(
            SecurityRecord.Of(env.Options, access.Mode),
            replication.Commands,
            replication.First.QueryAsync,
            env.Logger,
            env.Time
        );
        Copy = new(_admission, Revocations, access.Policy, Policies, () => consensus.Group.Status.IsReady);

        var hosts = new ClusterHosts(access.Peer, membership.Gossip.Table, access.Pool, () => consensus.Group.Directory.ListLeaving());
        Blobs = env.Own(new BlobService(env, replication.KeysOf(ServiceNames.Blobs), replication.KeysOf(PinStore.VersionService), hosts));
        _backups = env.Own(new ClusterBackups(consensus.Backups, replication.Directory, replication.Peers, Router, Blobs));
        Bootstrap = new(env, access, membership, consensus);
        _peerHandlers = new(
            new JoinHandler(consensus.Loop, consensus.Self.Node, groups.Members, _admission, env.Logger),
            groups.Members,
            new GroupHandler(consensus.Loop, consensus.StoredLog, Router, replication.Directory, _backups),
            groups.Upgrade,
            groups.Digests,
            Copy,
            new KnownSenders(consensus.Loop, env.Time),
            Bootstrap.Answer,
            new ClusterHealth(consensus, access.Pool),
            new ConsumerSurvey(consensus.Group, replication.Peers)
        );
        _peerEndpoint = new(peer => new ConsensusServer(peer, route: null, consensus, _peerHandlers), membership.Gossip, access.Pool);
        _guide = new(
            consensus.Group,
            consensus.Loop,
            membership.Gossip.Table,
            () => access.Key.Certificate,
            access.FurtherCertificates,
            _admission.Authorities
        );

        _recurring = new(replication.KeysOf(RecurringStore.Service), Router, consensus.Loop, consensus.Group);
        Modules = env.Own(new ModuleSet(env.Jobs));
        foreach (var module in env.Options.BundledModules.Concat(env.Options.Modules))
        {
            Modules.Add(module.Create(new(PartsOf(node), hosts, Blobs, this, [.. Modules.Instances])));
        }

        _changes = new(() =>
            new(node, hosts, Blobs, Revocations, Policies, _recurring, Modules.Instances.OfType<IDependents>().FirstOrDefault())
        );
        var services = ListServices();
        var local = new LocalNode(access.Peer, env.Server, env.Options.Namespace, env.Network.ReadHostName(), access.Pool.Gate)
        {
            Absent = [.. services.OfType<AbsentService>().Select(static service => service.Name)],
        };
        _services = new(local, services);
        var rights = _admission.RightsOf(access.Peer);
        using var own = _services.Open(rights);
        _own = env.Own(HeldSession.Make(own.Write));
        _ownLife = rights.Life;
        StartRecurring(rights);
        StartPinAudit(hosts);
    }

    public ModuleSet Modules { get; }

    public ClusterBootstrap Bootstrap { get; }

    public ConsumerSurvey Consumers => _peerHandlers.Consumers;

    public BlobService Blobs { get; }

    public RevocationBook Revocations { get; }

    public PolicyBook Policies { get; }

    public CertificateBook Certificates { get; }

    /// <summary>The security options in the replicated state.</summary>
    public SecurityBook Security { get; }

    /// <summary>Copies the revocations and the policy between nodes.</summary>
    public AdmissionCopy Copy { get; }

    public ReadOnlyMemory<byte> OwnCertificate => _node.Access.Key.Certificate;

    public GroupRouter Router => _node.Replication.Router;

    /// <inheritdoc cref="ClusterAdmission.IsOpen"/>
    public bool IsOpen => _admission.IsOpen;

    /// <inheritdoc cref="ClusterAdmission.AllowsAnonymous"/>
    public bool AllowsAnonymous => _admission.AllowsAnonymous;

    /// <summary>Canceled when the node stops serving calls.</summary>
    public CancellationToken Stopped => _ownLife.Over;

    /// <summary>Returns the node's own session, which has all services.</summary>
    public ISessionSource OwnSession(Incarnation incarnation) =>
        new FixedSession(_own, incarnation) { ReadLineage = () => _node.Consensus.Group.Directory.Histories };

    /// <summary>Ends the calls and streams of the node's own session, and of the objects that it has returned.</summary>
    public void DisconnectOwn(string reason) => _ownLife.Disconnect(reason);

    public Capability NewTerminal(PeerConnection connection, Action<bool> loggedIn) =>
        Capability.Serve(
            new TerminalServer(
                _services,
                _peerEndpoint.Write,
                _peerEndpoint.WriteForElection,
                _guide.Welcome,
                _admission,
                _admission.RightsOfAsync,
                _admission.RightsBeforePolicy,
                connection.Binding,
                loggedIn,
                _node.Env.Logger,
                _node.Env.Time
            )
        );

    public Capability NewReverseLink(PeerId peer, Route route) =>
        Capability.Serve(new ConsensusServer(peer, route, _node.Consensus, _peerHandlers));

    public bool IsMember(PeerId peer) => _node.Consensus.Group.Directory.Members.Any(member => member.Peer == peer);

    /// <summary>
    /// Opens a session for an account that has proved its key in another way than by a connection's login, such as by a token. The caller
    /// must dispose it.
    /// </summary>
    /// <exception cref="WetwareException">The account is not admitted, or has no rights.</exception>
    public async Task<(HeldSession Session, SessionRights Rights)> LogInAsync(
        PeerId account,
        ReadOnlyMemory<byte> certificate,
        params IReadOnlyList<string> part
    )
    {
        var rights = (await AdmitAsync(account, certificate).ConfigureAwait(false)).Restrict(part);
        return (OpenSession(rights), rights);
    }

    public HeldSession OpenSession(SessionRights rights)
    {
        using var session = _services.Open(rights);
        return HeldSession.Make(session.Write);
    }

    public async Task RefreshAsync()
    {
        await Revocations.ReadAsync(isLinear: true).ConfigureAwait(false);
        await Certificates.ReadAsync().ConfigureAwait(false);
        if (!IsOpen)
        {
            var (text, version) = await Policies.ReadAsync(0, isLinear: false).ConfigureAwait(false);
            _node.Access.Policy.Offer(new(text ?? "", version));
        }
    }

    /// <inheritdoc cref="NodeServices.OpenForHttp"/>
    public HeldSession OpenForHttp(SessionRights rights)
    {
        using var session = _services.OpenForHttp(rights);
        return HeldSession.Make(session.Write);
    }

    /// <summary>
    /// Returns the rights of an account that has proved its identity. Throws if the account is not admitted, or has no rights.
    /// </summary>
    public async Task<SessionRights> AdmitAsync(PeerId account, ReadOnlyMemory<byte> certificate)
    {
        var refusal = _admission.Refuse(account, certificate.Span, asNode: false);
        var rights = refusal is null ? await _admission.RightsOfAsync(account).ConfigureAwait(false) : null;
        if (rights is null || rights.IsNone)
        {
            refusal ??= $"{rights!.Rule} grants it nothing";
            throw new WetwareException(FailureReason.Denied, $"login of peer {account} denied: {refusal}");
        }

        _node.Consensus.Census.NoteAccount(rights.Certificate);
        return rights;
    }

    public Task<SessionRights> AdmitOwnerAsync(PeerId account, ReadOnlyMemory<byte> certificate) =>
        _admission.Adopts(account, certificate.Span) ? AdmitAsync(_node.Access.Peer, default) : AdmitAsync(account, certificate);

    /// <summary>Returns the rights of HTTP requests without a token.</summary>
    /// <exception cref="WetwareException">The application's session policy grants them nothing.</exception>
    public Task<SessionRights> AdmitAnonymousAsync() =>
        _admission.RightsOfAnonymous() is { IsNone: false } rights
            ? Task.FromResult(rights)
            : Task.FromException<SessionRights>(
                new WetwareException(FailureReason.Denied, "the session policy grants nothing to requests without a token")
            );

    private static ModuleParts PartsOf(NodeLayers node) =>
        new(
            node.Env,
            node.Access.Peer,
            node.Access.PeerMemory,
            node.Membership.Gossip,
            node.Consensus,
            node.Replication.Router,
            node.Replication.Keys,
            node.Consensus.Queues
        );

    private void StartRecurring(SessionRights rights)
    {
        var (env, _, _, consensus, replication, _) = _node;
        var publisher = new RecurringPublisher(_recurring, consensus.Group, Open, env.Jobs, env.Logger);
        var watch = new KeyWatch(
            Router.First.Replica,
            consensus.Queues,
            replication.KeysOf(RecurringStore.Service).Key(RecurringStore.Count)
        );
        consensus.Health.Add(() => publisher.Conditions);
        env.Run("the changes of recurring publishes", stop => watch.RunAsync(publisher.Wake, stop));
        env.Run(RecurringPublisher.Name, publisher.RunAsync);

        HeldSession Open()
        {
            using var session = _services.OpenQueues(rights, RecurringStore.Prefix);
            return HeldSession.Make(session.Write);
        }
    }

    /// <summary>The audit begins with the first pin, so a cluster without blobs stays idle.</summary>
    private void StartPinAudit(IHosts hosts)
    {
        var (env, access, _, consensus, replication, _) = _node;
        var holdings = new HoldingsReader(hosts, Blobs, _admission, access.Key, env.Time);
        var audit = new PinAudit(replication.KeysOf(ServiceNames.Blobs, isLinear: false), consensus.Group, holdings, hosts, env.Time);
        var job = env.Own(new BackgroundJob(PinAudit.Name, PinAudit.Interval, audit.RunRoundAsync, env.Jobs));
        var key = replication.KeysOf(PinStore.VersionService).Key(PinStore.VersionKey);
        var watch = new KeyWatch(Router.First.Replica, consensus.Queues, key);
        env.Run("the changes of pins", stop => watch.RunAsync(job.Wake, stop));
    }

    /// <summary>The services of the runtime, the modules and the application, in the order in which a session opens them.</summary>
    private List<ISessionService> ListServices()
    {
        var own = _node.Env.Options.Services;
        List<ISessionService> all = [.. CreateRuntimeServices(), .. Modules.Instances.SelectMany(static module => module.CreateServices())];
        all.AddRange(own.Select(static service => new ApplicationService(service)));
        var names = new HashSet<string>(StringComparer.Ordinal) { "" };
        if (all.Find(service => !names.Add(service.Name)) is { } refused)
        {
            throw new WetwareOptionsException($"Modules: the name '{refused.Name}' of a service is empty or taken; list each module once");
        }

        all.AddRange(AbsentService.All.Where(service => !names.Contains(service.Name)));
        return [.. all.Where(static service => !service.OpensLast), .. all.Where(static service => service.OpensLast)];
    }

    private ISessionService[] CreateRuntimeServices()
    {
        var (env, access, membership, consensus, _, groups) = _node;
        var certificates = new CertificateHandler(
            _admission,
            consensus.Census,
            access.Certificate,
            Certificates,
            consensus.Group.Directory,
            membership.Gossip.Table
        );
        var admin = new Lazy<MemberAdminServer>(() =>
            new(
                groups.Members,
                _peerHandlers.Health,
                consensus.Loop,
                _backups,
                groups.Admin,
                groups.Recovery,
                groups.Upgrade,
                Security,
                _changes.Value.Guard,
                _changes.Value.Holdings
            )
        );
        return
        [
            LazyService.Of(
                ServiceNames.View,
                static () => new SlowReads(SlowReadsMax),
                (slow, session) =>
                    new ViewServer(membership.Gossip.Listed, slow, isReverse: false, session.Revoked)
                    {
                        HasTextPeerIds = session.HasTextPeerIds,
                    }
            ),
            new QueuesService(Router, groups.Homes, groups.ListAsync, groups.CommandBudget, _recurring, env.Logger)
            {
                SharesIdempotencyKeys = SharesIdempotencyKeys,
                Consumers = Consumers.Local,
            },
            new LazyService(ServiceNames.MemberAdmin, session => new MemberScope(admin.Value, session.Rights)
            {
                Certificates = certificates,
            }),
            new LazyService(ServiceNames.Machines, session => new MachineServer(
                Router,
                groups.Machines.Locator,
                groups.Machines.Admin,
                groups.CommandBudget,
                session.Rights
            )
            {
                SharesIdempotencyKeys = SharesIdempotencyKeys,
            }),
            Blobs,
            new ApplicationService(
                new RelayService(membership.AddressesOf, env.Options.DialTimeout, access.Pool.Reservations, env.Network, env.Time)
            ),
        ];

        bool SharesIdempotencyKeys(SessionRights rights) => IsOpen || rights.HoldsSecret || rights.Account == access.Peer;
    }
}
