using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Core.Multiformats;
using Wetware.Core.Threading;
using Wetware.Rpc;

namespace Wetware.Client;

/// <summary>
/// Hands renewed certificates to a cluster while it serves. Each node gets all of them over a connection of its own, so that this also
/// works when the nodes already refuse each other. The cluster replicates them for the nodes that do not answer.
/// </summary>
/// <param name="client">A client that is logged in with the key of the cluster's certificate authority; see <see cref="LogInAs"/>.</param>
/// <param name="timeout">The longest wait for a leader, and for each answer.</param>
internal sealed class CertificateRenewal(WetwareClient client, TimeSpan timeout)
{
    /// <summary>The maximum number of nodes that are contacted at the same time.</summary>
    private const int ConnectionsMax = 16;

    /// <summary>
    /// How long the certificate for the login is valid. It is useless without the authority's key, so it can safely be long enough to cover
    /// any clock error.
    /// </summary>
    private static readonly TimeSpan s_loginValidity = TimeSpan.FromDays(3_650);

    /// <summary>
    /// How long to keep retrying a node that refuses the connection. A node learns within a second that the authority's key was rotated.
    /// </summary>
    private static readonly TimeSpan s_refusalMax = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(200);

    /// <summary>
    /// The node that the client is connected to (the "first node"), with the address that the client used. The operator's host may be
    /// unable to reach the addresses that this node advertises to members.
    /// </summary>
    private readonly (Multiaddr Address, PeerId Peer) _entry = (client.Address, client.Session.Peer);

    /// <summary>
    /// Returns options with which the certificate authority logs in as an operator. This works even if the certificates of all operators
    /// have expired.
    /// </summary>
    /// <param name="authority">The key of the certificate authority. This method gives it a self-signed operator certificate.</param>
    /// <param name="options">The other options.</param>
    public static WetwareClientOptions LogInAs(PeerKey authority, WetwareClientOptions options)
    {
        var end = TimeProvider.System.GetUtcNow() + s_loginValidity;
        authority.Certificate = MembershipCertificate.Issue(
            authority,
            options.Namespace,
            authority.Peer,
            end,
            MembershipCertificate.AdminRole
        );
        return options with { IdentityFile = null, Key = authority };
    }

    /// <summary>
    /// Lists the nodes, and the clients that the cluster has seen. A malicious node can list any peer, so the caller must check the list.
    /// </summary>
    /// <exception cref="WetwareException">The node does not answer, or its release does not support certificate renewal.</exception>
    public Task<List<CertificateHolder>> ListAsync(CancellationToken cancellationToken) =>
        AskAsync(
            _entry.Address,
            _entry.Peer,
            async (members, limit) =>
            {
                using var answer = members.Certificates(limit);
                return Read(await answer.ConfigureAwait(false));
            },
            cancellationToken
        );

    /// <summary>Delivers certificates, and returns what has become of each.</summary>
    /// <param name="renewals">One certificate for each peer.</param>
    /// <param name="holders">The result of <see cref="ListAsync"/>.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="WetwareException">
    /// The node to which the client is connected refuses the certificates, or does not answer.
    /// </exception>
    public async Task<Dictionary<PeerId, RenewalOutcome>> DeliverAsync(
        IReadOnlyList<MembershipCertificate> renewals,
        IReadOnlyList<CertificateHolder> holders,
        CancellationToken cancellationToken
    )
    {
        var first = await RenewAsync(_entry.Address, _entry.Peer, renewals, cancellationToken).ConfigureAwait(false);
        var receipts = new Dictionary<PeerId, Receipt> { [_entry.Peer] = first };
        foreach (var some in holders.Where(one => one.IsNode && one.Peer != _entry.Peer).Chunk(ConnectionsMax))
        {
            var answers = await Task.WhenAll(some.Select(node => VisitAsync(node, renewals, cancellationToken))).ConfigureAwait(false);
            foreach (var (node, receipt) in some.Zip(answers))
            {
                receipts[node.Peer] = receipt;
            }
        }

        var isStored = receipts.Values.Any(static one => one.IsStored);
        var retry = new Retry(s_pause) { Timeout = timeout };
        while (!isStored && await retry.TryAgainAsync(cancellationToken).ConfigureAwait(false))
        {
            isStored = (await RenewAsync(_entry.Address, _entry.Peer, renewals, cancellationToken).ConfigureAwait(false)).IsStored;
        }

        var known = holders.ToDictionary(static one => one.Peer, static one => one.Certificate);
        return renewals.ToDictionary(
            static renewal => renewal.Peer,
            renewal =>
                receipts.TryGetValue(renewal.Peer, out var receipt)
                    ? JudgeNode(renewal, receipt, isStored)
                    : JudgeClient(renewal, known.GetValueOrDefault(renewal.Peer), isStored)
        );
    }

    private static RenewalOutcome JudgeNode(MembershipCertificate renewal, Receipt receipt, bool isStored) =>
        receipt switch
        {
            { Failure: { Reason: FailureReason.Unavailable } failure } when isStored => new(RenewalState.Pending, failure.Message),
            { Failure: { } failure } => new(RenewalState.Failed, failure.Message),
            { Own: { } own } when own.Issuer == renewal.Issuer && own.End >= renewal.End => Compare(renewal, own),
            _ => new(RenewalState.Failed, $"the node has not taken it; a node needs the role '{MembershipCertificate.NodeRole}'"),
        };

    private static RenewalOutcome JudgeClient(MembershipCertificate renewal, MembershipCertificate? known, bool isStored) =>
        isStored
            ? Compare(renewal, known)
            : new(RenewalState.Failed, "the cluster has not stored it, because it has no leader or refuses writes; see 'ww status'");

    private static RenewalOutcome Compare(MembershipCertificate renewal, MembershipCertificate? used) =>
        used?.Issuer == renewal.Issuer && used.End > renewal.End
            ? new(RenewalState.Kept, $"its certificate is valid until {used.End:u}")
            : new(RenewalState.Renewed);

    private List<CertificateHolder> Read(Protocol.Wire.MemberAdmin.CertificatesResults.Reader results)
    {
        var holders = new List<CertificateHolder>();
        foreach (var wire in results.Holders)
        {
            var addresses = new List<Multiaddr>();
            foreach (var bytes in wire.Addrs)
            {
                addresses.AddRange(Multiaddr.TryFromBytes(bytes.Span, out var address) ? [address] : []);
            }

            if (PeerId.TryFromBytes(wire.Peer.Span, out var peer))
            {
                holders.Add(new(peer, Open(wire.Certificate.Span, peer), wire.IsNode, addresses));
            }
        }

        return [.. holders.DistinctBy(static one => one.Peer)];
    }

    private MembershipCertificate? Open(ReadOnlySpan<byte> bytes, PeerId peer) =>
        MembershipCertificate.TryRead(bytes, client.Dialer.Namespace, out var certificate) && certificate.Peer == peer ? certificate : null;

    /// <summary>
    /// Delivers the certificates to one node. Tries the node's own addresses, and then uses the node to which the client is connected as a
    /// relay.
    /// </summary>
    private async Task<Receipt> VisitAsync(CertificateHolder node, IReadOnlyList<MembershipCertificate> renewals, CancellationToken stop)
    {
        // A Unix path extends to the end of an address, so no relay suffix can follow it.
        Multiaddr[] relayed = _entry.Address.TryFind(MultiaddrProtocol.Unix, out _)
            ? []
            : [Multiaddr.Parse($"{Endpoints.ToPeer(_entry.Address, _entry.Peer)}/p2p-circuit/p2p/{node.Peer}")];
        var retry = new Retry(s_pause) { Timeout = s_refusalMax };
        WetwareException? first = null;
        do
        {
            foreach (var address in node.Addresses.Where(static one => Endpoints.ToEndPoint(one) is not null).Concat(relayed))
            {
                try
                {
                    return await RenewAsync(address, node.Peer, renewals, stop).ConfigureAwait(false);
                }
                catch (WetwareException failure) when (failure.Reason is FailureReason.Unsupported)
                {
                    return new(null, IsStored: false, failure);
                }
                catch (WetwareException failure)
                {
                    first ??= failure;
                }
            }
        } while (await retry.TryAgainAsync(stop).ConfigureAwait(false));

        return new(null, IsStored: false, first ?? new(FailureReason.Unavailable, "it has no address"));
    }

    private Task<Receipt> RenewAsync(
        Multiaddr address,
        PeerId node,
        IReadOnlyList<MembershipCertificate> renewals,
        CancellationToken stop
    ) =>
        AskAsync(
            address,
            node,
            async (members, limit) =>
            {
                var request = members.RenewRequest();
                var wire = request.Params.InitCertificates(renewals.Count);
                for (var i = 0; i < renewals.Count; i++)
                {
                    wire.SetData(i, renewals[i].Bytes.Span);
                }

                using var answer = request.Send(limit);
                var results = await answer.ConfigureAwait(false);
                return new Receipt(Open(results.Own.Span, node), results.IsStored, null);
            },
            stop
        );

    private async Task<T> AskAsync<T>(
        Multiaddr address,
        PeerId node,
        Func<Protocol.Wire.MemberAdmin.Client, CancellationToken, Task<T>> ask,
        CancellationToken stop
    )
    {
        var remote = await client.Dialer.DialAsync(address, node, stop).ConfigureAwait(false);
        await using (remote.ConfigureAwait(false))
        {
            using var limit = stop.WithTimeout(timeout);
            try
            {
                return await ask(remote.Session.Wire.Members, limit.Token).ConfigureAwait(false);
            }
            catch (Exception failure) when (failure is OperationCanceledException or RpcException && limit.IsCancellationRequested)
            {
                stop.ThrowIfCancellationRequested();
                throw new WetwareException(
                    FailureReason.Unavailable,
                    $"{address} did not answer within {timeout.TotalSeconds:0.#} s",
                    failure
                );
            }
        }
    }

    /// <summary>The answer of a node, or why there is none.</summary>
    private sealed record Receipt(MembershipCertificate? Own, bool IsStored, WetwareException? Failure);
}
