using System.Collections.Concurrent;
using System.Net.Sockets;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Core.Threading;
using Wetware.Protocol.Health;

namespace Wetware.Client;

/// <summary>
/// A connection to a cluster, through one of its nodes at a time. If that node is lost, the client continues with another one, from the
/// given addresses or the cluster's routing table. Commands for queues, keys and state machines are repeated there, and take effect once.
/// Most calls that are safe to repeat, such as reads, are repeated too. Other calls in progress fail as unavailable. Whatever the client
/// had created on the lost node, such as running programs, ends. Dispose the client to close the connection.
/// </summary>
public sealed class WetwareClient : IAsyncDisposable
{
    /// <summary>How long an address is tried before the next one is tried too. A healthy node answers in milliseconds.</summary>
    private static readonly TimeSpan s_nextAddressAfter = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan s_pauseMin = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan s_pauseMax = TimeSpan.FromSeconds(2);

    private readonly Multiaddr[] _given;
    private readonly Dialer _dialer;
    private readonly SessionSwitch _source;
    private readonly ConcurrentBag<GrantedServices> _parts = [];
    private readonly CancellationTokenSource _stop = new();
    private volatile ClusterLink? _link;
    private Task _dialing = Task.CompletedTask;
    private volatile bool _keepsNode;
    private int _isDisposed;

    private WetwareClient(Multiaddr[] given, Dialer dialer, WetwareClientOptions options)
    {
        (_given, _dialer) = (given, dialer);
        _source = new SessionSwitch("the client is not connected; it connects when the host starts", options.OutageMax);
        _source.Owner.RetriesQueries = options.RetriesQueries;
        _source.Owner.OutagesEndWatches = options.ExplicitOutageMax is not null;
        Session = new WetwareSession(_source);
        Session.Queues.Commands.Held = options.Held;
    }

    /// <summary>The capabilities that the cluster grants to this client.</summary>
    public WetwareSession Session { get; }

    /// <summary>The address of the node to which the client is connected.</summary>
    /// <exception cref="WetwareException">The client was registered with a .NET host, and has not connected yet.</exception>
    public Multiaddr Address => Link.Remote.Address;

    /// <summary>
    /// Whether <c>Address</c> contains a peer id. If not, any node may have answered; <see cref="WetwareSession.Peer"/> tells which.
    /// </summary>
    public bool IsPinned => !Link.Remote.Address.Peer.IsNone;

    /// <summary>
    /// The id of the cluster's incarnation (one continuous history of its data); zero until the first node has joined a cluster. It changes
    /// when the client reaches a cluster that was restored, recovered or founded anew. Queues are then found again by their names, and
    /// watches reset. Leases, readers and crawls from before the change fail as conflicts. Offsets that the application has stored can
    /// stand for other messages.
    /// </summary>
    public ulong Incarnation => _source.Current.Incarnation.Id;

    /// <summary>Completes when the connection to the current node has ended. The client then looks for another node.</summary>
    public Task Closed => _link?.Remote.Closed ?? WaitForFirstCloseAsync();

    /// <summary>The addresses of nodes that the client has learned from the cluster. They stay readable after it is disposed.</summary>
    public IReadOnlyList<string> Addresses => [.. Learned.Select(static node => Endpoints.ToPeer(node.Address, node.Peer).ToString())];

    /// <summary>The nodes of <see cref="Addresses"/>.</summary>
    internal IReadOnlyList<(Multiaddr Address, PeerId Peer)> Learned => _link?.Learned ?? [];

    /// <summary>Opens further connections with the identity of this client. Borrowed.</summary>
    internal Dialer Dialer => _dialer;

    internal SessionOwner Owner => _source.Owner;

    /// <summary>The condition that currently prevents writes through this client; null if writes can commit.</summary>
    internal HealthCondition? Outage => _source.IsAttached ? Link.Outage : new(ConditionKind.Disconnected, default, _source.Reason);

    /// <summary>Whether the client is disposed.</summary>
    internal bool IsDisposed => _source.HasEnded;

    private ClusterLink Link => _link ?? throw new WetwareException(FailureReason.Unavailable, _source.Reason);

    /// <summary>Connects to the first of several nodes that answers.</summary>
    /// <param name="addresses">
    /// The multiaddrs of nodes. If an address ends in <c>/p2p/</c> and a peer id, only that peer is accepted.
    /// </param>
    /// <param name="options">The options of the client.</param>
    /// <param name="cancellationToken">Ends the attempt.</param>
    /// <exception cref="WetwareException">No node answered. The message contains the reason for the last one.</exception>
    /// <exception cref="WetwareOptionsException">An address is malformed, or the secret is invalid.</exception>
    /// <exception cref="StorageException">The identity file cannot be used.</exception>
    public static async Task<WetwareClient> ConnectAsync(
        IReadOnlyList<string> addresses,
        WetwareClientOptions options,
        CancellationToken cancellationToken = default
    )
    {
        var client = Create(addresses, options);
        try
        {
            await client.DialAsync(cancellationToken).ConfigureAwait(false);
            return client;
        }
        catch
        {
            await client.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Creates a client whose calls wait until <see cref="KeepDialing"/> has reached a node.</summary>
    internal static WetwareClient Create(IReadOnlyList<string> addresses, WetwareClientOptions options)
    {
        ArgumentNullException.ThrowIfNull(addresses);
        ArgumentNullException.ThrowIfNull(options);
        PackageVersions.RequireSame();
        var parsed = addresses.Select(Endpoints.ParseDial).ToArray();
        var identity = new ClientIdentity(options);
        var key = identity.Key;
        var dialer = new Dialer(key, options.Namespace, Dialer.NewSecurity(key, options.Namespace, options.Insecure), options.Timeout)
        {
            ContinuesElsewhere = true,
            PreferredServices = [.. options.PreferredServices],
            Network = options.Network,
            Client = identity,
        };
        return new WetwareClient(parsed, dialer, options);
    }

    /// <summary>Dials in the background until a node answers, or the client is disposed.</summary>
    /// <returns>The failure of the first pass through the addresses; null if a node has answered in that pass.</returns>
    internal Task<WetwareException?> KeepDialing()
    {
        var first = new TaskCompletionSource<WetwareException?>(TaskCreationOptions.RunContinuationsAsynchronously);
        _source.Detach("no node has answered yet");
        _dialing = RunAsync(_stop.Token);
        return first.Task;

        async Task RunAsync(CancellationToken stop)
        {
            for (var retry = new Retry(s_pauseMin) { DelayMax = s_pauseMax }; ; await retry.DelayAsync(stop).ConfigureAwait(false))
            {
                try
                {
                    await DialAsync(stop).ConfigureAwait(false);
                    first.TrySetResult(null);
                    return;
                }
                catch (WetwareException failure)
                {
                    _source.Detach($"no node has answered yet: {failure.Message}");
                    first.TrySetResult(failure);
                }
            }
        }
    }

    /// <summary>
    /// Opens another session with the connected node. The session has a subset of this client's rights, and is meant for a WebAssembly
    /// program or for another component. It ends with the connection to this node.
    /// </summary>
    /// <param name="grants">The rights of the session, written as in policies: <c>view</c>, <c>queues.publish=orders/*</c>.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="WetwareException">A grant is invalid, or the node was lost.</exception>
    public Task<WetwareSession> OpenSessionAsync(IReadOnlyList<string> grants, CancellationToken cancellationToken = default) =>
        RpcFailures.TranslateAsync(
            async () =>
            {
                ArgumentNullException.ThrowIfNull(grants);
                var request = SessionRequest.Own with { Grants = grants };
                _ = await _source.WaitAsync(cancellationToken).ConfigureAwait(false)
                    ?? throw new ObjectDisposedException(null, _source.Reason);
                var source = new FixedSession(await Link.Remote.NewSessionAsync(request, cancellationToken).ConfigureAwait(false))
                {
                    Owner = Owner,
                    ReadLineage = () => Link.Remote.Directions.Clusters,
                };
                _parts.Add(source.Current);
                var part = new WetwareSession(source);
                part.Queues.Commands.Held = Session.Queues.Commands.Held;
                return part;
            },
            cancellationToken
        );

    /// <summary>
    /// Runs work that lives on one node, such as a subscription. Each time that its node is lost, the work starts again on the next one.
    /// </summary>
    /// <param name="work">Uses <see cref="Session"/>, and must not catch the exception of a lost connection.</param>
    /// <param name="cancellationToken">Ends the wait for another node.</param>
    /// <exception cref="WetwareException">No other node answered within <see cref="WetwareClientOptions.OutageMax"/>.</exception>
    public Task<T> KeepRunningAsync<T>(Func<Task<T>> work, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(work);
        return _source.AskAsync(_ => work(), cancellationToken);
    }

    /// <summary>
    /// Makes the client stay with its node unless that node is lost. By default, the client also leaves a node that knows no leader, as
    /// during a slow election, and leaving ends the programs that the client started there.
    /// </summary>
    public void KeepNode()
    {
        _keepsNode = true;
        _link?.KeepsNode = true;
    }

    /// <summary>Closes the connection. Calls in progress fail, and later ones throw <see cref="ObjectDisposedException"/>.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0)
        {
            return;
        }

        _source.End(ClusterLink.Disposed);
        await _stop.CancelAsync().ConfigureAwait(false);
        await _dialing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach (var part in _parts)
        {
            part.End(ClusterLink.Disposed);
            part.Session.Dispose();
        }

        if (_link is { } link)
        {
            await link.DisposeAsync().ConfigureAwait(false);
        }

        _dialer.Security.Dispose();
        _dialer.Key.Dispose();
        _stop.Dispose();
    }

    private async Task DialAsync(CancellationToken cancellationToken)
    {
        var remote = await DialPreferredAsync(_given, cancellationToken).ConfigureAwait(false);
        var link = _link = new ClusterLink(remote, _dialer, _given, _source.OutageMax, _source.Current.Incarnation);
        link.KeepsNode = _keepsNode;
        _source.Attach(link);
    }

    private async Task<RemoteNode> DialPreferredAsync(Multiaddr[] addresses, CancellationToken cancellationToken)
    {
        var remote = await DialAnyAsync(_dialer, addresses, cancellationToken).ConfigureAwait(false);
        if (_dialer.Prefers(remote) || Array.FindAll(addresses, one => !one.Equals(remote.Address)) is not [_, ..] others)
        {
            return remote;
        }

        Invariant.Check(others.Length < addresses.Length);
        var next = DialPreferredAsync(others, cancellationToken);
        await ((Task)next).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (next.Exception?.InnerException is WetwareException)
        {
            return remote;
        }

        await remote.DisposeAsync().ConfigureAwait(false);
        return await next.ConfigureAwait(false);
    }

    private async Task WaitForFirstCloseAsync()
    {
        await _dialing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await (_link?.Remote.Closed ?? Task.CompletedTask).ConfigureAwait(false);
    }

    /// <summary>
    /// Tries the addresses in their order. If one does not answer soon, the next one is tried at the same time, because a frozen node
    /// accepts connections and never answers.
    /// </summary>
    private static async Task<RemoteNode> DialAnyAsync(Dialer dialer, IEnumerable<Multiaddr> addresses, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var (waiting, attempts) = (new Queue<Multiaddr>(addresses), new List<Task<RemoteNode>>());
        var last = new WetwareException(FailureReason.Invalid, "there is no address to connect to");
        while (waiting.Count + attempts.Count > 0)
        {
            if (waiting.TryDequeue(out var address))
            {
                attempts.Add(dialer.DialAsync(address, PeerId.None, stop.Token));
            }

            var pause = Task.Delay(waiting.Count > 0 ? s_nextAddressAfter : Timeout.InfiniteTimeSpan, stop.Token);
            if (await Task.WhenAny([.. attempts, pause]).ConfigureAwait(false) is not Task<RemoteNode> ended)
            {
                cancellationToken.ThrowIfCancellationRequested();
                continue;
            }

            attempts.Remove(ended);
            try
            {
                var remote = await ended.ConfigureAwait(false);
                await stop.CancelAsync().ConfigureAwait(false);
                attempts.ForEach(static late => _ = CloseAsync(late));
                return remote;
            }
            catch (WetwareException failure)
            {
                // Prefer the more informative error: a refusal by a running node says more than an address at which nothing listens.
                last = IsAbsent(failure) && !IsAbsent(last) && last.Reason != FailureReason.Invalid ? last : failure;
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                // The attempt was cancelled through a linked token, but the caller expects its own token in the exception.
                throw new OperationCanceledException(cancellationToken);
            }
        }

        throw last;

        static bool IsAbsent(Exception failure) =>
            failure.GetBaseException() is SocketException { SocketErrorCode: SocketError.ConnectionRefused };
    }

    /// <summary>Closes a connection that is no longer needed, if it is established at all.</summary>
    private static async Task CloseAsync(Task<RemoteNode> late)
    {
        await ((Task)late).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (late.IsCompletedSuccessfully)
        {
            await late.Result.DisposeAsync().ConfigureAwait(false);
        }
    }
}
