using System.Net;
using System.Runtime.InteropServices;
using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Core.Multiformats;
using Wetware.Host.Platform.Loops;
using Wetware.Host.Platform.Net;
using Wetware.Membership;
using Wetware.Membership.Boot;

namespace Wetware.Host.Membership.Boot;

/// <summary>
/// Searches for peers in all configured ways until one is found, and again when all peers are lost. Answers the searches of other nodes.
/// A question is a discovery request, a target (or place) is where requests are sent, such as a multicast group or a network to scan, and a
/// pass asks every target once. Runs on an event loop of its own, the boot loop. Owns its sockets.
/// </summary>
/// <remarks>
/// Finding a peer is not the same as joining it, so the search has three phases (see <see cref="Phase"/>). Example:
/// 1. Node 1 is alone and searches. At second 2, node 2 answers, and node 1 stops asking.
/// 2. Node 2 dies before gossip has made it a known member. Node 1 has lost no member, so without a deadline it would never ask again.
/// 3. At second 32, <see cref="CompanyMs"/> after the answer, node 1 searches again. It finds node 3, which becomes a known member.
/// 4. If node 3 is lost later, node 1 searches again at its next tick.
/// </remarks>
internal sealed class BootLoop : ILoopBody<BootEvent>, IAsyncDisposable
{
    /// <summary>
    /// The number of datagrams that can wait for the boot loop. Further ones are dropped, and their senders repeat the question.
    /// </summary>
    private const int DatagramsMax = 1_024;

    /// <summary>
    /// The maximum number of found addresses that are remembered. When there are more, the oldest is removed. One live peer is enough to
    /// find all others.
    /// </summary>
    private const int FoundMax = 64;

    /// <summary>
    /// How long the node listens after the first pass before it founds a cluster, in milliseconds. Other nodes repeat their questions
    /// within this time.
    /// </summary>
    private const ulong FoundingMs = 3_500;

    /// <summary>
    /// The longest pause between passes, in milliseconds: <c>UrgentPauseMs</c> during the first search, until the node starts to answer
    /// questions, and <c>PauseMs</c> afterwards.
    /// </summary>
    private const ulong UrgentPauseMs = 1_000;
    private const ulong PauseMs = 15_000;

    /// <summary>
    /// Finding a peer stops the search. If the node still knows no other member this many milliseconds later, the search starts again.
    /// </summary>
    private const ulong CompanyMs = 30_000;

    private static readonly TimeSpan s_tick = TimeSpan.FromMilliseconds(50);

    /// <summary>The tick interval while no search is running. Ticks then only renew the node's advertisement.</summary>
    private static readonly TimeSpan s_idleTick = TimeSpan.FromSeconds(1);
    private readonly PeerKey _key;
    private readonly string _ns;
    private readonly ulong _seed;
    private readonly ILogger _logger;
    private readonly IAdmission _admission;
    private readonly Lock _gate = new();
    private readonly List<(BootTarget Target, BootSocket Socket)> _places = [];
    private readonly List<(BootSearch Search, BootSocket Socket)> _searches = [];
    private readonly Dictionary<(BootPacketKind, byte), byte[]> _questions = [];
    private readonly TaskCompletionSource<bool> _founds = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _met = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _stop = new();
    private readonly List<Task> _tasks = [];

    // Whether the owner only asks and never answers. Set before Start.
    private bool _isClient;

    // Null until Start.
    private volatile Func<bool>? _isAlone;

    // Null until there is something to do: a place to search, or a question from another node. Written under the gate.
    private EventLoop<BootEvent>? _loop;

    // The argument of Advertise, kept for a loop that starts after that call; null before the call. Guarded by the gate.
    private IReadOnlyList<Multiaddr>? _addresses;

    // Once the loop runs, only it writes the following fields.
    // Invariant: in the phase Searching no search is done, and in the other phases all are.
    private Phase _phase;

    // When the phase AwaitingMember ends. It has no meaning in the other phases.
    private ulong _searchAgainAt;

    // When the next probe for other clusters is due. It is used only in the phase InCompany.
    private ulong _probeAt;

    // Decides whether this node founds a cluster or joins one; null once it has decided.
    private FoundingRule? _founding;

    // Created at its first use.
    private BootResponder? _responder;

    // Whether the responder has the node's addresses, and so answers questions. That can begin in any phase.
    private bool _advertises;

    // Only the first ignored stranger is logged, because it repeats its packets.
    private bool _hasLoggedStranger;
    private volatile Multiaddr[] _found = [];

    /// <param name="key">The key that signs packets. Owned.</param>
    /// <param name="ns">The cluster.</param>
    /// <param name="seed">Decides the order in which the addresses of a network are scanned.</param>
    /// <param name="admission">Decides which peers get an answer.</param>
    /// <param name="jobs">Supervises the tasks of the search.</param>
    /// <param name="logger">The logger for the peers that are found.</param>
    public BootLoop(PeerKey key, string ns, ulong seed, IAdmission admission, JobSupervisor jobs, ILogger logger)
    {
        _key = key;
        _ns = ns;
        _seed = seed;
        _logger = logger;
        Jobs = jobs;
        _admission = admission;
    }

    private enum Phase : byte
    {
        /// <summary>The node knows no other member, and asks all its targets.</summary>
        Searching,

        /// <summary>A peer was found, but is not a known member yet. The node asks nobody until <c>_searchAgainAt</c>.</summary>
        AwaitingMember,

        /// <summary>The node knew another member at the last tick. It only probes for other clusters.</summary>
        InCompany,
    }

    /// <summary>Supervises the tasks of the search.</summary>
    public JobSupervisor Jobs { get; }

    /// <summary>The network of the node; for a client, that of the system.</summary>
    public NodeNetwork Network { get; init; } = new();

    /// <summary>Called on the boot loop with every found address.</summary>
    public event Action<Multiaddr>? WhenFound;

    /// <inheritdoc cref="BootResponder.IsMember"/>
    public Func<PeerId, bool> IsMember { get; init; } = static _ => false;

    /// <summary>
    /// Returns whether it is this node's job to look for other clusters that have the same name as its own. Called on the boot loop.
    /// </summary>
    public Func<bool> Probes { get; init; } = static () => false;

    /// <summary>
    /// The peer addresses that were configured directly, and need no search. They do not change after <see cref="Start"/>.
    /// </summary>
    public IReadOnlyList<Multiaddr> Told { get; private set; } = [];

    /// <summary>Whether there is a place to search.</summary>
    public bool IsSearching => _places.Count > 0;

    /// <summary>The addresses found so far. Safe for concurrent use.</summary>
    public IReadOnlyList<Multiaddr> Found => _found;

    private BootResponder Responder => _responder ??= new(_key, now: 0, _admission) { IsMember = IsMember };

    private ulong Now => (ulong)(_loop?.Now ?? 0);

    /// <summary>Adds the targets that a node searches, limited to the networks from which the node can be reached.</summary>
    /// <exception cref="WetwareException">A place cannot be searched.</exception>
    public void Add(IReadOnlyList<BootTarget> targets, BootScope scope)
    {
        var remote = targets.Where(target => target.Kind != BootKind.Static && !BootScope.StaysLocal(target, Network)).ToList();
        foreach (var target in targets)
        {
            if (!scope.IsLocal || !remote.Contains(target))
            {
                Add(target, answers: true, scope);
            }
            else if (target.Interface is not null)
            {
                Add(target with { Interface = "lo" }, answers: true, scope);
            }
        }

        if (scope.IsLocal && remote.Count > 0)
        {
            Log.NodeIsLocal(_logger);
        }
        else if (!scope.IsLocal && remote.Count == 0 && IsSearching)
        {
            Log.SearchIsLocal(_logger);
        }
    }

    /// <summary>Adds a place to search. Must be called before <see cref="Start"/>.</summary>
    /// <exception cref="WetwareException">The place cannot be searched.</exception>
    public void Add(BootTarget target, bool answers, BootScope? scope = null)
    {
        Invariant.Check(_loop is null);
        if (target.Kind == BootKind.Static)
        {
            Told = [.. Told, target.Address];
            return;
        }

        try
        {
            BootSearch.Create(target, _seed, now: 0, PauseMs);
        }
        catch (MembershipException failure)
        {
            throw new WetwareOptionsException($"'{target.Address}': {failure.Message}");
        }

        _isClient = !answers;
        _places.Add((target, BootSocket.Open(target, answers, Network, Jobs.Time, scope)));
    }

    /// <summary>Starts the search.</summary>
    /// <param name="isAlone">Returns whether the node knows no other member. Called on the boot loop.</param>
    public void Start(Func<bool> isAlone)
    {
        _isAlone = isAlone;
        if (IsSearching)
        {
            _ = EnsureStarted();
        }
    }

    /// <summary>
    /// Starts the boot loop if necessary. If this node searches nowhere, that happens at the first question from another node.
    /// </summary>
    /// <returns>Null before <see cref="Start"/>, or if it was disposed without a loop.</returns>
    private EventLoop<BootEvent>? EnsureStarted()
    {
        lock (_gate)
        {
            return _loop ?? (_isAlone is null || _stop.IsCancellationRequested ? null : StartLoop());
        }
    }

    private EventLoop<BootEvent> StartLoop()
    {
        var loop = _loop = new EventLoop<BootEvent>("boot", this, _places.Count == 0 ? s_idleTick : s_tick, Jobs.Time, DatagramsMax);
        SearchAnew(UrgentPauseMs);
        var window = _searches.Count == 0 ? 0 : _searches.Max(search => search.Search.PassMs) + FoundingMs;
        _founding = new FoundingRule(_key.Peer, _ns, window, Now);
        foreach (var (_, socket) in _places)
        {
            _tasks.Add(Jobs.WatchAsync("discovery", socket.ReceiveAsync(Deliver, _stop.Token), _stop.Token));
        }

        loop.Start();
        _ = Jobs.WatchAsync("discovery", loop.Ended, CancellationToken.None);
        if (_addresses is not null)
        {
            loop.Post(new BootEvent { Addresses = _addresses });
        }

        return loop;
    }

    /// <summary>Queues a discovery datagram for the boot loop. The node's gossip sockets call this too.</summary>
    public void Deliver(BootDatagram datagram) => EnsureStarted()?.Offer(new BootEvent { Datagram = datagram });

    /// <summary>Answers questions from now on, and searches less often.</summary>
    /// <param name="addresses">The addresses of the node.</param>
    public void Advertise(IReadOnlyList<Multiaddr> addresses)
    {
        lock (_gate)
        {
            _addresses = addresses;
            _loop?.Post(new BootEvent { Addresses = addresses });
        }
    }

    /// <summary>Waits until it is clear whether there is a cluster to join.</summary>
    /// <returns>True if there is none, so that this node must found a cluster.</returns>
    public Task<bool> DecideFoundingAsync(CancellationToken cancellationToken) => _founds.Task.WaitAsync(cancellationToken);

    /// <summary>Waits until a peer is found.</summary>
    public Task MeetAsync(CancellationToken cancellationToken) => _met.Task.WaitAsync(cancellationToken);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        EnsureStarted()?.Dispose();
        foreach (var (_, socket) in _places)
        {
            socket.Dispose();
        }

        await Task.WhenAll(_tasks).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _founds.TrySetCanceled();
        _met.TrySetCanceled();
        _responder?.Dispose();
        _key.Dispose();
        _stop.Dispose();
    }

    void ILoopBody<BootEvent>.Turn(List<BootEvent> arrived, bool isTick)
    {
        foreach (ref readonly var happened in CollectionsMarshal.AsSpan(arrived))
        {
            if (happened.Datagram is { } datagram)
            {
                Receive(datagram, Now);
            }
            else if (happened.Addresses is { } addresses)
            {
                AdvertiseAt(addresses, Now);
            }
            else
            {
                Invariant.Fail("an event without content");
            }
        }

        if (isTick)
        {
            Tick(Now);
        }
    }

    void ILoopBody<BootEvent>.End(List<BootEvent> rest, Exception? failure)
    {
        if (failure is not null)
        {
            // The search has ended, so the wait for its result must end too.
            Log.BootFailed(_logger, failure);
            _founds.TrySetException(failure);
            _met.TrySetException(failure);
        }
    }

    private void AdvertiseAt(IReadOnlyList<Multiaddr> addresses, ulong now)
    {
        Responder.SetAddresses(addresses);
        _advertises = true;
        Responder.Advertise(_ns, now);
        if (_phase == Phase.Searching)
        {
            SearchAnew(PauseMs);
        }
    }

    private void Tick(ulong now)
    {
        Look(now);
        if (_advertises)
        {
            Responder.Advertise(_ns, now);
        }

        foreach (var (search, socket) in _searches)
        {
            Invariant.Check(search.IsDone == (_phase != Phase.Searching));
            while (search.TryAsk(now, out var question))
            {
                socket.Send(Question(question), question.To);
            }
        }

        if (_founding is { } founding && (founding.Joins || founding.Founds(now)))
        {
            _founds.TrySetResult(!founding.Joins);
            _founding = null;
        }
    }

    /// <summary>Stops the search when the node knows other members, and starts it again when the last one is gone.</summary>
    private void Look(ulong now)
    {
        if (!_isAlone!())
        {
            StopSearching(Phase.InCompany);
            Probe(now);
        }
        else if (_phase == Phase.InCompany || (_phase == Phase.AwaitingMember && now >= _searchAgainAt))
        {
            SearchAnew(PauseMs);
        }
    }

    /// <summary>
    /// Periodically asks the multicast groups for other clusters with this name. Nodes that could not hear each other at their
    /// start may have founded two clusters, which must find each other even if no node is alone.
    /// </summary>
    private void Probe(ulong now)
    {
        if (now < _probeAt || !_advertises)
        {
            return;
        }

        _probeAt = now + PauseMs;
        foreach (var (_, socket) in _places)
        {
            if (socket.Group is { } group && Probes())
            {
                socket.Send(Question(new(BootPacketKind.Survey, SurveyRule.OtherClusters, group)), group);
            }
        }
    }

    private void SearchAnew(ulong pauseMs)
    {
        _phase = Phase.Searching;
        _searches.Clear();
        foreach (var (target, socket) in _places)
        {
            if (BootSearch.Create(target, _seed, Now, pauseMs) is { } search)
            {
                _searches.Add((search, socket));
            }
        }
    }

    private void StopSearching(Phase next)
    {
        _phase = next;
        foreach (var (search, _) in _searches)
        {
            search.Found();
        }
    }

    private byte[] Question(in BootQuestion question)
    {
        var key = (question.Kind, question.Distance);
        if (!_questions.TryGetValue(key, out var datagram))
        {
            datagram = Responder.Ask(
                question.Kind,
                _ns,
                _isClient && question.Distance == SurveyRule.AllPeers ? SurveyRule.FromClient : question.Distance
            );
            _questions[key] = datagram;
        }

        return datagram;
    }

    private void Receive(BootDatagram datagram, ulong now)
    {
        var send = Responder.Receive(datagram.Bytes, now, out var packet, out var answer);
        if (send != BootSend.Nothing)
        {
            datagram.Socket.Send(answer, send == BootSend.ToGroup && datagram.Socket.Group is { } group ? group : datagram.From);
        }

        if (packet is null || packet.Namespace != _ns || IsStranger(packet, datagram))
        {
            return;
        }

        _founding?.Hear(packet, now);

        // Skip the loopback addresses of a node on another host, because they would lead to this host. Use them only if that node has no
        // other addresses.
        var addresses = BootResponder.Addresses(packet, _ns).ToLookup(BootScope.IsLoopback);
        foreach (
            var address in IPAddress.IsLoopback(datagram.From.Address) || !addresses.Contains(false)
                ? addresses[false].Concat(addresses[true])
                : addresses[false]
        )
        {
            Meet(address, now);
        }

        // Complete only after all addresses are added: a client takes them at once, and may be able to reach only the last one.
        if (_found.Length > 0)
        {
            _met.TrySetResult();
        }
    }

    /// <summary>
    /// Whether to ignore a packet because this node would not admit its sender. A node must not wait to join such a peer, or for it
    /// to found the cluster.
    /// </summary>
    private bool IsStranger(BootPacket packet, BootDatagram datagram)
    {
        if (_admission.Refuse(packet.Peer, packet.Certificate.Span, asNode: true) is not { } reason)
        {
            return false;
        }

        if (packet.Kind != BootPacketKind.Response)
        {
            return true;
        }

        // Accept a peer whose certificate has the same signer as this node's. The signer may be a successor of the configured authority,
        // which a new node learns only after it has joined.
        if (
            !packet.Certificate.IsEmpty
            && !_key.Certificate.IsEmpty
            && MembershipCertificate.SignerOf(packet.Certificate.Span) == MembershipCertificate.SignerOf(_key.Certificate.Span)
        )
        {
            return false;
        }

        if (!_hasLoggedStranger)
        {
            _hasLoggedStranger = true;
            Log.StrangerIgnored(_logger, datagram.From.Address.ToString(), reason);
        }

        return true;
    }

    private void Meet(Multiaddr address, ulong now)
    {
        if (_phase != Phase.InCompany)
        {
            StopSearching(Phase.AwaitingMember);
            _searchAgainAt = now + CompanyMs;
        }

        if (!_found.Contains(address))
        {
            Log.PeerFound(_logger, address.ToString());
            _found = [.. _found.TakeLast(FoundMax - 1), address];
        }

        WhenFound?.Invoke(address);
    }
}
