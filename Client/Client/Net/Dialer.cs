using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Core.Multiformats;
using Wetware.Rpc;

namespace Wetware.Client.Net;

/// <summary>Connects this process to nodes.</summary>
/// <param name="Key">The key for logins.</param>
/// <param name="Namespace">The namespace that nodes must have.</param>
/// <param name="Security">How connections are secured.</param>
/// <param name="Timeout">The timeout of one attempt, including the login.</param>
internal sealed record Dialer(PeerKey Key, string Namespace, IConnectionSecurity Security, TimeSpan Timeout)
{
    /// <summary>
    /// Whether code that awaits an answer continues on the thread pool. Set it for applications, whose code may block. A node's own code
    /// does not block.
    /// </summary>
    public bool ContinuesElsewhere { get; init; }

    /// <summary>Whether the key belongs to a node, which logs in as a peer of the cluster and not as a client.</summary>
    public bool IsPeer { get; init; }

    /// <summary>What the first login of each connection asks for.</summary>
    public SessionRequest Request { get; init; } = SessionRequest.Own;

    /// <summary>
    /// The release of this side, and the cluster level that other nodes must support.
    /// </summary>
    public LevelGate Gate { get; init; } = new(Protocol.Release.Current);

    /// <summary>
    /// The source of the certificate of a client's <c>Key</c>; null for a node. It is reloaded before each connection, and now and then
    /// while one is open.
    /// </summary>
    public ClientIdentity? Client { get; init; }

    /// <summary>Creates the quota for the memory that the peer of a new connection can take; null for the default.</summary>
    public Func<MemoryQuota>? NewQuota { get; init; }

    /// <summary>Finds an open connection to a relay, which is used instead of a new one.</summary>
    public Func<PeerId, RemoteNode?> FindRelay { get; init; } = static _ => null;

    /// <summary>
    /// Connects to a peer for which this node is the relay, through the peer's relay reservation. Returns null for other peers.
    /// </summary>
    public Func<PeerId, CancellationToken, Task<Circuit?>> OpenReserved { get; init; } = static (_, _) => Task.FromResult<Circuit?>(null);

    /// <summary>Opens the connections in a test cluster; otherwise null.</summary>
    public INetwork? Network { get; init; }

    /// <summary>The names of services that this side would like a node to offer. <c>Prefers</c> tests a node for them.</summary>
    public IReadOnlyList<string> PreferredServices { get; init; } = [];

    /// <summary>Whether a node has the <see cref="PreferredServices"/>.</summary>
    public bool Prefers(RemoteNode node) =>
        PreferredServices.Count == 0 || !Protocol.TextList.Read(node.Session.Wire.Local.Absent).Any(PreferredServices.Contains);

    /// <summary>Returns TLS security, or no security if <paramref name="isInsecure"/> is set.</summary>
    public static IConnectionSecurity NewSecurity(PeerKey key, string ns, bool isInsecure, IAdmission? admission = null) =>
        isInsecure ? new PlainSecurity() : new TlsSecurity(key, ns, TimeProvider.System, admission);

    /// <summary>Connects to a node and logs in.</summary>
    /// <param name="address">The address. If it contains a peer id, that peer must answer.</param>
    /// <param name="expected">The peer that must answer; <see cref="PeerId.None"/> to use only the address.</param>
    /// <param name="cancellationToken">Ends the attempt.</param>
    /// <exception cref="WetwareException">The node cannot be reached, or it refused the login.</exception>
    public Task<RemoteNode> DialAsync(Multiaddr address, PeerId expected, CancellationToken cancellationToken) =>
        RemoteNode.ConnectAsync(this, address, expected.IsNone ? address.Peer : expected, cancellationToken);

    /// <summary>Opens a connection to an address: to a socket, or through a relay.</summary>
    /// <exception cref="WetwareException">The address cannot be dialed, or the relay cannot be reached.</exception>
    public async Task<PeerConnection> OpenAsync(Multiaddr address, PeerId expected, CancellationToken cancellationToken)
    {
        if (!address.TrySplitCircuit(out var way))
        {
            var endPoint = Endpoints.ToEndPoint(address) ?? throw new WetwareException($"cannot dial {address}");
            if (Network is not null)
            {
                var stream = await Network.ConnectAsync(endPoint, cancellationToken).ConfigureAwait(false);
                return await Security.ConnectAsync(stream, $"{endPoint}", expected, cancellationToken).ConfigureAwait(false);
            }

            return await Security.ConnectAsync(endPoint, expected, cancellationToken).ConfigureAwait(false);
        }

        var circuit = way.Peer == Key.Peer ? await OpenReserved(expected, cancellationToken).ConfigureAwait(false) : null;
        circuit ??= await AskRelayAsync(way, expected, cancellationToken).ConfigureAwait(false);
        return await Security.ConnectAsync(circuit, address.ToString(), expected, cancellationToken).ConfigureAwait(false);
    }

    private async Task<Circuit> AskRelayAsync(Multiaddr way, PeerId expected, CancellationToken cancellationToken)
    {
        var living = FindRelay(way.Peer);
        var relay = living ?? await DialAsync(way, PeerId.None, cancellationToken).ConfigureAwait(false);
        try
        {
            return await Circuit
                .OpenAsync(Circuit.RelayOf(relay.Session), expected, living is null ? relay : null, cancellationToken)
                .ConfigureAwait(false);
        }
        catch when (living is null)
        {
            await relay.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }
}
