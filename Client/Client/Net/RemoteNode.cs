using System.Net.Sockets;
using Wetware.Client.Identity;
using Wetware.Core;
using Wetware.Core.Files;
using Wetware.Core.Identity;
using Wetware.Core.Multiformats;
using Wetware.Core.Threading;
using Wetware.Protocol;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Client.Net;

/// <summary>A connection to a node after the login, with the granted session. Owns the connection and the references.</summary>
internal sealed class RemoteNode : IAsyncDisposable
{
    /// <summary>
    /// How long a node may send nothing while calls wait for it. A busy node may take seconds to answer a ping, but a frozen node must not
    /// block its callers for ever.
    /// </summary>
    private static readonly TimeSpan s_silenceMax = TimeSpan.FromSeconds(10);

    private readonly RpcConnection _connection;
    private readonly Dialer _dialer;
    private readonly PeerConnection _secured;
    private readonly Guide.Client _guide;

    /// <summary>The last membership certificate of this side that the node has been shown.</summary>
    private ReadOnlyMemory<byte> _shown;

    private RemoteNode(
        RpcConnection connection,
        Dialer dialer,
        PeerConnection secured,
        Multiaddr address,
        Terminal.LoginResults.Reader login
    )
    {
        _connection = connection;
        _dialer = dialer;
        _secured = secured;
        Address = address;
        IsRelayed = address.TrySplitCircuit(out _);
        Directions = NodeDirections.Read(login.Directions);
        Session = HeldSession.From(login.Session);
        var wire = Session.Wire;
        Peer = PeerId.TryFromBytes(wire.Local.Peer.Utf8, out var peer) ? peer : PeerId.None;
        (Consensus, Gossip, _guide) = (login.Peering.Consensus.AddRef(), login.Peering.Gossip.AddRef(), login.Guide.AddRef());
    }

    /// <summary>The dialed address.</summary>
    public Multiaddr Address { get; }

    /// <summary>The peer that answered.</summary>
    public PeerId Peer { get; }

    /// <summary>Whether the connection goes through a relay, because this node cannot reach the peer directly.</summary>
    public bool IsRelayed { get; }

    /// <summary>What the node reported at the login about its leader and the other nodes.</summary>
    public NodeDirections Directions { get; }

    /// <summary>The granted capabilities.</summary>
    public HeldSession Session { get; }

    /// <summary>The peer's Raft service for members; null unless both are nodes of one cluster.</summary>
    public Consensus.Client Consensus { get; }

    /// <summary>The peer's gossip service for members; null unless both are nodes of one cluster.</summary>
    public Gossip.Client Gossip { get; }

    /// <summary>Completes when the connection has ended.</summary>
    public Task<CloseReason> Closed => _connection.Closed;

    /// <inheritdoc cref="RpcConnection.ReceiveCount"/>
    public long ReceiveCount => _connection.ReceiveCount;

    /// <summary>Connects to a node and logs in.</summary>
    /// <param name="dialer">The identity and the options of the connection.</param>
    /// <param name="address">The address of the node.</param>
    /// <param name="expected">The peer that must answer; <see cref="PeerId.None"/> for any.</param>
    /// <param name="cancellationToken">Ends the attempt.</param>
    /// <exception cref="WetwareException">The node cannot be reached, or it refused the login.</exception>
    public static async Task<RemoteNode> ConnectAsync(
        Dialer dialer,
        Multiaddr address,
        PeerId expected,
        CancellationToken cancellationToken
    )
    {
        using var limit = cancellationToken.WithTimeout(dialer.Timeout);
        dialer.Client?.Reload();
        ReadOnlyMemory<byte> ofNode = default;
        try
        {
            var shown = dialer.Key.Certificate;
            var secured = await dialer.OpenAsync(address, expected, limit.Token).ConfigureAwait(false);
            ofNode = secured.Membership;
            var remote = await LogInAsync(
                    dialer,
                    address,
                    secured with
                    {
                        Peer = secured.Peer.IsNone ? expected : secured.Peer,
                    },
                    limit.Token
                )
                .ConfigureAwait(false);
            remote._shown = shown;
            return remote;
        }
        catch (Exception failure) when (failure is OperationCanceledException or RpcException && limit.IsCancellationRequested)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw new UnansweredException($"{address} did not answer within {dialer.Timeout.TotalSeconds:0.#} s", failure);
        }
        catch (RpcException failure) when (failure.Type == RpcErrorType.Disconnected && dialer.Security is PlainSecurity)
        {
            throw new WetwareException(
                FailureReason.Unavailable,
                $"cannot connect to {address}: {failure.Message} (if it speaks TLS, leave out --insecure or the option Insecure)",
                failure
            );
        }
        catch (RpcException failure) when (failure.Type == RpcErrorType.Disconnected)
        {
            // In TLS 1.3, a client learns that the server has rejected its certificate only after the client's handshake has completed.
            throw new WetwareException(
                FailureReason.Unavailable,
                $"{address} ended the connection: {GuessRefusal(dialer, ofNode.Span)} ({failure.Message})",
                failure
            );
        }
        catch (HandshakeException failure) when (!failure.Other.IsNone)
        {
            throw new OtherPeerException(
                FailureReason.Unavailable,
                $"cannot connect to {address}: {failure.Message}",
                failure.Other,
                failure
            );
        }
        catch (Exception failure) when (failure is RpcException or SocketException or HandshakeException)
        {
            throw new WetwareException(
                failure is WetwareException refused ? refused.Reason : FailureReason.Unavailable,
                $"cannot connect to {address}: {failure.Message}",
                failure
            );
        }
    }

    /// <summary>
    /// Logs in again over the same connection. The new session has its own executor (the capability that runs programs) and its own count
    /// towards the limit on running programs.
    /// </summary>
    /// <param name="request">The account to log in as, and the subset of its rights that the session gets.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="RpcException">The node refused or was lost.</exception>
    public async Task<HeldSession> NewSessionAsync(SessionRequest request, CancellationToken cancellationToken)
    {
        using var answer = LogIn(_connection, _dialer, SignerFor(_dialer, _secured), isPeer: false, request, cancellationToken);
        return HeldSession.From((await answer.ConfigureAwait(false)).Session);
    }

    /// <summary>
    /// Shows a renewed certificate to the node, which would otherwise end the connection when the old certificate expires.
    /// </summary>
    /// <exception cref="RpcException">The node refused or was lost.</exception>
    public async Task FollowRenewalAsync(CancellationToken cancellationToken)
    {
        _dialer.Client?.Reload();
        var certificate = _dialer.Key.Certificate;
        if (!certificate.Equals(_shown))
        {
            using var session = await NewSessionAsync(SessionRequest.Own with { Certificate = certificate }, cancellationToken)
                .ConfigureAwait(false);
            _shown = certificate;
        }
    }

    /// <summary>Asks the node for its current leader and the other nodes.</summary>
    public async Task<NodeDirections> AskAsync(CancellationToken cancellationToken)
    {
        using var answer = _guide.Directions(cancellationToken);
        return NodeDirections.Read((await answer.ConfigureAwait(false)).Directions);
    }

    /// <summary>
    /// Ends the connection. The session is not disposed but left to the garbage collector, because calls may still be reading it.
    /// </summary>
    public ValueTask CloseAsync() => _connection.DisposeAsync();

    /// <summary>Says why a node may have refused this side, by comparing the certificates of both.</summary>
    private static string GuessRefusal(Dialer dialer, ReadOnlySpan<byte> ofNode)
    {
        var own = dialer.Key.Certificate.Span;
        var isRead = MembershipCertificate.TryRead(own, dialer.Namespace, out var certificate);
        if (!isRead && !own.IsEmpty)
        {
            return $"the certificate of this key is not for namespace '{dialer.Namespace}'; see 'ww auth issue --namespace'";
        }

        var hasNodeSecret = SecretAuthority.IsOfHolder(ofNode, dialer.Namespace);
        if (certificate?.End < TimeProvider.System.GetUtcNow())
        {
            var remedy = hasNodeSecret
                ? "run 'ww auth issue' for it"
                : $"run 'ww auth renew {certificate.Peer}' where the authority's key is";
            return $"the certificate of this key expired at {certificate.End:u}; {remedy}";
        }

        if (!hasNodeSecret || MembershipCertificate.SignerOf(ofNode) == certificate?.Issuer)
        {
            return $"it may not let peer {dialer.Key.Peer} in, whose key this is; that key must be listed, or have a valid certificate";
        }

        var cause =
            certificate is null ? "it needs a secret, and none was given"
            : dialer.Client?.Secret is { } secret ? $"it has another secret than {secret}"
            : SecretAuthority.IsOfHolder(certificate) ? "it has another secret than this node"
            : "it has a secret that has not signed the certificate of this key";
        return $"{cause}; name the cluster's secret with --secret-file, {SecretFiles.FileVariable}, or the option SecretFile or Secret";
    }

    /// <summary>Checks that a node belongs to the cluster of a client that has a certificate, before the client sends any data.</summary>
    private static void RequireOwnCluster(Dialer dialer, Multiaddr address, PeerConnection secured, Terminal.LoginResults.Reader login)
    {
        var authority = MembershipCertificate.SignerOf(dialer.Key.Certificate.Span);
        if (dialer.IsPeer || secured.Peer.IsNone || authority.IsNone)
        {
            return;
        }

        if (NodeCredentials.Prove(login.Credentials, secured.Peer, authority, dialer.Namespace))
        {
            // Only a closed node reports the roles in a client's certificate.
            if (login.Session.Account.Roles.Count > 0)
            {
                dialer.Client?.NoteClosedNode();
            }
        }
        else if (dialer.Client is not { AcceptsOpenNodes: true })
        {
            var lack = dialer.Client?.Secret is { } secret
                ? $"it does not have {secret}; check the address, and give the nodes the secret before their clients"
                : $"it has no certificate of authority {authority} for namespace '{dialer.Namespace}'; "
                    + "check the address, or run 'ww auth issue' for that node's key";
            throw new WetwareException(FailureReason.Denied, $"{address} is not a node of this client's cluster: {lack}");
        }
        else if (secured.Ends is var (own, other) && LocalSockets.FindOtherUser(own, other) is { } user)
        {
            // Any user can listen at the port of a stopped node.
            throw new WetwareException(
                FailureReason.Denied,
                $"{address} is not a node of this client's cluster: it does not have {dialer.Client.Secret}, and belongs to another user "
                    + $"of this host ({user}). If you mean that node, use the address {address}/p2p/{secured.Peer}"
            );
        }
    }

    private static SignerServer SignerFor(Dialer dialer, PeerConnection secured) =>
        new(dialer.Key, secured.Peer, dialer.Namespace, secured.Binding);

    private static Answer<Terminal.LoginResults.Reader, Terminal.LoginResults.Pipeline> LogIn(
        RpcConnection connection,
        Dialer dialer,
        SignerServer account,
        bool isPeer,
        SessionRequest request,
        CancellationToken cancellationToken
    )
    {
        Answer<Terminal.LoginResults.Reader, Terminal.LoginResults.Pipeline> answer;
        using (var terminal = connection.Bootstrap<Terminal.Client>())
        using (var signer = Signer.Client.Serve(account))
        {
            var login = terminal.LoginRequest();
            login.Params.SetAccount(signer);
            login.Params.AsPeer = isPeer;
            TextList.Write(login.Params.InitGrants(request.Grants.Count), request.Grants);
            login.Params.SetClient(request.Client.Bytes);
            login.Params.SetCertificate(request.Certificate.Span);
            dialer.Gate.Own.Write(login.Params.InitRelease());
            answer = login.Send(cancellationToken);
        }

        return answer;
    }

    private static async Task<RemoteNode> LogInAsync(
        Dialer dialer,
        Multiaddr address,
        PeerConnection secured,
        CancellationToken cancellationToken
    )
    {
        var connection = RpcConnection.Start(
            secured.Transport,
            RpcOptions.Default with
            {
                RunContinuationsAsynchronously = dialer.ContinuesElsewhere,
                ReceiveThreadsMax = Rpc.Limits.ClusterReceiveThreadsMax,
                SilenceMax = s_silenceMax,
                RelaysDisconnects = true,
                Memory = dialer.NewQuota?.Invoke(),
            }
        );
        var signer = SignerFor(dialer, secured);
        try
        {
            using var answer = LogIn(connection, dialer, signer, dialer.IsPeer, dialer.Request, cancellationToken);
            var results = await answer.ConfigureAwait(false);

            var release = Protocol.Release.Read(results.Session.Local.Release);
            if ((dialer.IsPeer ? dialer.Gate.Refuse(release) : dialer.Gate.RefuseServer(release)) is { } refusal)
            {
                throw new WetwareException(FailureReason.Unsupported, $"cannot connect to {address}: {refusal}");
            }

            RequireOwnCluster(dialer, address, secured, results);

            var remote = new RemoteNode(connection, dialer, secured, address, results);
            if (!secured.Peer.IsNone && remote.Peer != secured.Peer)
            {
                var claimed = remote.Peer;
                await remote.DisposeAsync().ConfigureAwait(false);
                throw new OtherPeerException(
                    FailureReason.Denied,
                    $"cannot connect to {address}: it is peer {secured.Peer}, but says that it is {claimed}",
                    claimed
                );
            }

            connection = null;
            return remote;
        }
        catch (RpcException failure) when (connection?.CloseReason is { Kind: CloseKind.Silent })
        {
            // Report a timeout, not a refusal: the node may only be frozen, and answer a later attempt.
            throw new UnansweredException($"{address} did not answer within {s_silenceMax.TotalSeconds:0.#} s", failure);
        }
        catch (RpcException failure) when (dialer.Security is PlainSecurity && !signer.Other.IsNone)
        {
            throw new OtherPeerException(
                FailureReason.Unavailable,
                $"cannot connect to {address}: {failure.Message}",
                signer.Other,
                failure
            );
        }
        finally
        {
            connection?.Dispose();
        }
    }

    public ValueTask DisposeAsync() => DisposeAsync(reason: null);

    /// <param name="reason">The message with which the calls in progress fail; null for the connection's default message.</param>
    public async ValueTask DisposeAsync(string? reason)
    {
        if (reason is not null)
        {
            _connection.Close(reason);
        }

        Session.Dispose();
        Consensus.Dispose();
        Gossip.Dispose();
        _guide.Dispose();
        await _connection.DisposeAsync().ConfigureAwait(false);
    }
}
