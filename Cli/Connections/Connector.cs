using System.Net.Sockets;
using Wetware.Cli.ConsoleIO;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Core.Multiformats;
using Wetware.Host.Membership.Boot;
using Wetware.Protocol.Routing;

namespace Wetware.Cli.Connections;

/// <summary>Opens a command's connections to a cluster. A command can use it again to reconnect.</summary>
internal sealed class Connector(IReadOnlyList<string> addresses, IReadOnlyList<string> discover, WetwareClientOptions options)
{
    private IReadOnlyList<string>? _found;
    private string? _relay;
    private WetwareClient? _last;

    /// <summary>How long to wait for a node to answer.</summary>
    public TimeSpan Timeout => options.Timeout;

    /// <summary>How long to try other nodes after a command has lost its node.</summary>
    public TimeSpan OutageMax { get; init; } = options.OutageMax;

    /// <summary>The provider of keys and TLS.</summary>
    public CryptoProvider Crypto => options.Crypto;

    /// <summary>Name of the cluster.</summary>
    public string Namespace => options.Namespace;

    /// <summary>
    /// A copy of this connector that logs in with the key of the cluster's certificate authority, so that the user needs no operator's
    /// certificate.
    /// </summary>
    public Connector AsAuthority(PeerKey authority) => new(addresses, discover, CertificateRenewal.LogInAs(authority, options));

    /// <summary>
    /// Connects to the first node that answers, among the given addresses and the nodes that the last connection has discovered.
    /// </summary>
    public async Task<WetwareClient> ConnectAsync(CancellationToken cancellationToken)
    {
        using var notice = WaitNotice.Begin("a connection", Timeout);
        try
        {
            return await DialAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (WetwareException failure) when (failure is not (WetwareOptionsException or StorageException))
        {
            throw new ConnectException(
                failure,
                IsAbsent(failure) ? ". Is a node running? 'ww start' starts one, and --join names another" : ""
            );
        }
    }

    /// <summary>Whether nothing listens at the addresses, and no node has ever answered this command.</summary>
    private bool IsAbsent(WetwareException failure) =>
        _last is null
        && (
            (discover.Count > 0 && _found is null && failure.InnerException is OperationCanceledException)
            || failure.GetBaseException()
                is SocketException { SocketErrorCode: SocketError.ConnectionRefused or SocketError.AddressNotAvailable }
        );

    private async Task<WetwareClient> DialAsync(CancellationToken cancellationToken)
    {
        RootCertificates.Skip();
        if (discover.Count > 0)
        {
            _found ??= await BootFinder.FindAsync(discover, options, cancellationToken).ConfigureAwait(false);
        }

        var client = await WetwareClient
            .ConnectAsync([.. _found ?? addresses, .. _last?.Addresses ?? []], options, cancellationToken)
            .ConfigureAwait(false);
        _last = client;
        // A node at a Unix socket cannot be named as a relay: the socket's path extends to the end of the address, so nothing can be
        // appended.
        var isUnix = client.Address.TryFind(MultiaddrProtocol.Unix, out _);
        _relay = isUnix ? null : $"{client.Address}{(client.IsPinned ? "" : "/p2p/" + client.Session.Peer)}";
        return client;
    }

    /// <summary>
    /// Connects to a peer that a query returned: directly, or through the queried node if the peer cannot be reached directly.
    /// </summary>
    public Task<WetwareClient> ConnectAsync(ClusterRecord peer, CancellationToken cancellationToken)
    {
        var direct = peer.Addresses.Select(static address => address.ToString());
        return WetwareClient.ConnectAsync(
            [.. _relay is null ? direct : direct.Append($"{_relay}/p2p-circuit/p2p/{peer.Peer}")],
            options,
            cancellationToken
        );
    }
}
