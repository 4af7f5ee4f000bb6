using System.Collections.Concurrent;
using Wetware.Client;
using Wetware.Client.Identity;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Host.Sessions;

namespace Wetware.Host.Access;

/// <summary>
/// Decides which peers belong to the cluster, by the options of the node: the listed peers, and those with a certificate of the cluster's
/// authority or secret. In an open cluster, all peers belong to it. Revoked keys never do. Safe for concurrent use.
/// </summary>
internal sealed class ClusterAdmission : IAdmission
{
    /// <summary>
    /// The maximum size in bytes of a certificate that is kept although its issuer is not known yet. Larger ones are dropped.
    /// </summary>
    private const int EarlyBytesMax = 2_048;

    /// <summary>
    /// How long a login can wait for a new node to receive the cluster's policy. It is shorter than the time in which a connection must log
    /// in.
    /// </summary>
    private static readonly TimeSpan s_policyTimeout = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How long a client that holds the secret is remembered after its last connection or request. Each run of <c>ww</c> has a new key, so
    /// they cannot all be kept.
    /// </summary>
    private static readonly TimeSpan s_holderMemory = TimeSpan.FromMinutes(1);

    private readonly PeerId _self;
    private readonly AccessMode _mode;
    private readonly string _ns;
    private readonly HashSet<PeerId> _listed = [];
    private readonly AccountLimiter.Shared _permits;
    private readonly OpenRights _rights;
    private readonly TimeProvider _clock;

    /// <summary>
    /// The certificates that peers have presented. Invariant: the authority signed all of them. That limits their number, except for
    /// the clients in <c>_holders</c>.
    /// </summary>
    private readonly ConcurrentDictionary<PeerId, MembershipCertificate> _shown = new();

    /// <summary>
    /// Certificates that peers have presented from an issuer that this node does not know yet. They are kept for later, because a peer's
    /// gossip record, which carries its certificate, is read only once.
    /// </summary>
    private readonly ConcurrentDictionary<PeerId, byte[]> _early = new();

    /// <summary>The timestamp at which each client that holds the secret was last asked about.</summary>
    private readonly ConcurrentDictionary<PeerId, long> _holders = new();

    /// <param name="self">This node, which always belongs to the cluster.</param>
    /// <param name="options">The validated options.</param>
    /// <param name="mode">How the node keeps strangers out.</param>
    /// <param name="authorities">The keys that sign certificates.</param>
    /// <param name="clock">The clock for the validity of certificates.</param>
    public ClusterAdmission(in PeerId self, RuntimeOptions options, AccessMode mode, Authorities authorities, TimeProvider clock)
    {
        _self = self;
        _mode = mode;
        _ns = options.Namespace;
        _clock = clock;
        Authorities = authorities;
        foreach (var peer in options.Allow)
        {
            _listed.Add(PeerId.Parse(peer));
        }

        Rules = new GrantRules(options, mode, _listed);
        _permits = new AccountLimiter.Shared(options.Budget);
        _rights = new OpenRights(Rules, _permits);
    }

    /// <summary>Whether every peer that can connect belongs to the cluster.</summary>
    public bool IsOpen => _mode.IsOpen;

    /// <summary>
    /// Whether an application's <c>AllowAnonymous</c> reaches the data: the cluster is open, or nobody has chosen any access control for it.
    /// </summary>
    public bool AllowsAnonymous => IsOpen || (_mode.HasAutomaticSecret && Rules.Policy is null);

    /// <summary>The keys of the authority, and the revoked peers.</summary>
    public Authorities Authorities { get; }

    /// <summary>Decides what accounts can do.</summary>
    public GrantRules Rules { get; }

    /// <summary>The known issued certificates that admit their peers, including those that have expired.</summary>
    public IEnumerable<MembershipCertificate> Certificates => _shown.Select(static one => one.Value).Where(Counts);

    /// <summary>Whether a peer is admitted only with a certificate: it is neither in the allow list nor revoked.</summary>
    public bool NeedsCertificate(in PeerId peer) => !Authorities.IsNone && !_listed.Contains(peer) && !Authorities.IsRevoked(peer);

    /// <summary>Whether a certificate admits its peer until it expires. That of a holder of the secret never expires.</summary>
    public bool Counts(MembershipCertificate certificate) =>
        NeedsCertificate(certificate.Peer) && Authorities.IndexOf(certificate.Issuer) >= 0 && !SecretAuthority.IsOfHolder(certificate);

    /// <summary>Whether a peer of a node with a secret is admitted only because the node is open.</summary>
    public bool LacksSecret(PeerId peer) => IsOpen && Authorities.IsOfSecret && peer != _self && CertificateOf(peer) is null;

    /// <summary>
    /// Whether a certificate should replace <paramref name="other"/>, the known certificate of the same peer. True if none is known.
    /// </summary>
    public bool Outranks(MembershipCertificate certificate, MembershipCertificate? other) =>
        other is null || Rank(certificate).CompareTo(Rank(other)) > 0;

    /// <summary>
    /// Remembers a certificate that its holder did not present itself, if the authority issued it and it outranks the known one.
    /// </summary>
    public void Learn(MembershipCertificate certificate)
    {
        if (Authorities.IndexOf(certificate.Issuer) >= 0)
        {
            _shown.AddOrUpdate(certificate.Peer, certificate, (_, known) => Outranks(certificate, known) ? certificate : known);
        }
    }

    public string? Refuse(in PeerId peer, ReadOnlySpan<byte> certificate, bool asNode)
    {
        var refusal = Judge(peer, certificate, asNode);
        if (IsOfHoldingClient(CertificateOf(peer)))
        {
            _holders[peer] = _clock.GetTimestamp();
        }

        return refusal;
    }

    /// <summary>Returns the rights of an accepted peer. Clients of a new node wait until it has received the cluster's policy.</summary>
    /// <exception cref="WetwareException">The policy did not arrive in time.</exception>
    public async ValueTask<SessionRights> RightsOfAsync(PeerId peer)
    {
        if (!Rules.IsKnown && peer != _self && !GrantRules.HasAll(CertificateForRights(peer)?.Roles ?? []))
        {
            try
            {
                await Rules.WhenKnown.WaitAsync(s_policyTimeout, _clock).ConfigureAwait(false);
            }
            catch (TimeoutException)
            {
                throw new WetwareException(
                    FailureReason.Unavailable,
                    "this node has not received the cluster's policy yet; use another node, or try again"
                );
            }
        }

        return RightsOf(peer);
    }

    /// <summary>
    /// Returns rights to no service, for an accepted node that asks about the election of a founder. Null once the policy is known.
    /// </summary>
    /// <remarks>
    /// Say A, B and C start with empty folders and one allow list. Only the policy tells nodes from clients, and only a cluster has a
    /// policy. If their logins waited for it, they would never found that cluster.
    /// </remarks>
    public SessionRights? RightsBeforePolicy(PeerId peer) =>
        Rules.IsKnown ? null : new(peer, SessionGrant.Parse(ServiceNames.Peering), "the election of a founder", permits: _permits);

    /// <summary>Returns the rights of an accepted peer by the known policy.</summary>
    public SessionRights RightsOf(in PeerId peer)
    {
        var certificate = CertificateForRights(peer);
        return peer == _self ? new SessionRights(peer, SessionGrant.All, "this node", permits: _permits)
            : IsOpen ? Unwatched(peer)
            : _rights.Get(peer, certificate);
    }

    /// <summary>Returns the rights that are no longer valid, and why. The caller must revoke them with <c>SessionRights.End</c>.</summary>
    /// <remarks>Call it just after asking <see cref="Refuse"/> about all connected peers, which keeps them from being forgotten.</remarks>
    public IReadOnlyList<(SessionRights Rights, string Reason)> RenewRights()
    {
        ForgetHolders();
        return _rights.Renew(peer => Judge(peer, default, asNode: false), peer => CertificateForRights(peer));
    }

    /// <summary>Returns the rights of HTTP requests without a token, where <see cref="AllowsAnonymous"/> is true.</summary>
    public SessionRights RightsOfAnonymous() => Unwatched(IdempotencyKeys.Anonymous);

    /// <summary>
    /// Whether stored work that its owner's certificate no longer admits goes on as this node. That holds under a secret, for an owner who
    /// had all rights: a holder of an earlier secret, or a client of the cluster while it was open. The key of such a client lasted for one
    /// command, so nobody could certify it again.
    /// </summary>
    public bool Adopts(PeerId owner, ReadOnlySpan<byte> stored)
    {
        if (!Authorities.IsOfSecret || Authorities.IsRevoked(owner) || Rules.IsCustom || Judge(owner, stored, asNode: false) is null)
        {
            return false;
        }

        return stored.IsEmpty ? Rules is { IsKnown: true, Policy: null } : SecretAuthority.IsOfHolder(stored, _ns);
    }

    /// <summary>The best known certificate of a peer, which may have expired.</summary>
    public MembershipCertificate? CertificateOf(in PeerId peer) => _shown.GetValueOrDefault(peer);

    /// <summary>
    /// The certificate whose roles an admitted peer has. A listed peer stays admitted when its certificate ends, and then loses the roles.
    /// </summary>
    private MembershipCertificate? CertificateForRights(in PeerId peer)
    {
        var known = CertificateOf(peer);
        if (known is not null && _listed.Contains(peer) && (known.End < _clock.GetUtcNow() || Authorities.IndexOf(known.Issuer) < 0))
        {
            return null;
        }

        return known;
    }

    /// <summary>The rights of an account without a certificate, which no change of the policy ends.</summary>
    private SessionRights Unwatched(in PeerId peer) => new(peer, Rules.Decide(peer, null), Rules.Explain(peer, null), permits: _permits);

    private static bool IsOfHoldingClient(MembershipCertificate? certificate) =>
        SecretAuthority.IsOfHolder(certificate) && certificate!.Roles is not [MembershipCertificate.NodeRole];

    private string? Judge(in PeerId peer, ReadOnlySpan<byte> certificate, bool asNode)
    {
        if (peer == _self)
        {
            return null;
        }

        if (Authorities.IsRevoked(peer))
        {
            return "its key was revoked";
        }

        var refusal = WhyNoMember(peer, certificate, asNode);
        if (refusal is not null || !asNode || Rules.Decide(peer, CertificateForRights(peer)).Includes(ServiceNames.Peering))
        {
            return refusal;
        }

        return Rules.IsCustom || !_listed.Contains(peer)
            ? "the session policy does not let it be a node"
            : $"the policy does not let it be a node, which needs {GrantRules.SectionOfNode(peer)}";
    }

    /// <summary>
    /// Forgets the clients with the secret that have left. Their rights do not end: work that still has them, such as a detached program,
    /// goes on.
    /// </summary>
    private void ForgetHolders()
    {
        foreach (var holder in _holders)
        {
            if (_clock.GetElapsedTime(holder.Value) < s_holderMemory || !_holders.TryRemove(holder))
            {
                continue;
            }

            if (CertificateOf(holder.Key) is { } known && IsOfHoldingClient(known))
            {
                _rights.Forget(holder.Key);
                _shown.TryRemove(KeyValuePair.Create(holder.Key, known));
                _early.TryRemove(holder.Key, out _);
            }
        }
    }

    private string? WhyNoMember(in PeerId peer, ReadOnlySpan<byte> certificate, bool asNode)
    {
        if (IsOpen || _listed.Contains(peer))
        {
            // The peer needs no certificate. But an open node lists who lacks the secret, and a listed peer has the rights of its roles.
            if (!Authorities.IsNone)
            {
                _ = Find(peer, certificate);
            }

            return null;
        }

        if (Authorities.IsNone)
        {
            return "it is not among the peers that this node allows";
        }

        return Find(peer, certificate) is not { } found ? WhyUnknown(certificate)
            : found.End < _clock.GetUtcNow() ? $"its certificate ended at {found.End:u}"
            : asNode && !found.Roles.Contains(MembershipCertificate.NodeRole) ? "its certificate is not for a node"
            : null;
    }

    /// <summary>
    /// Explains why a certificate was not accepted. The signature covers the namespace, so a certificate for another namespace cannot be
    /// told from a forged one.
    /// </summary>
    private string WhyUnknown(ReadOnlySpan<byte> certificate)
    {
        if (!certificate.IsEmpty && Authorities.IndexOf(MembershipCertificate.SignerOf(certificate)) >= 0)
        {
            return $"its certificate is not for this peer in namespace '{_ns}'; see 'ww auth issue --namespace'";
        }

        if (!Authorities.IsOfSecret)
        {
            return "it shows no certificate of this cluster's authority";
        }

        // Strangers read this over HTTP, so it names no file.
        var own = _mode.GivenSecret is null ? "the automatic secret of its user" : "the secret of its cluster";
        return certificate.IsEmpty
            ? $"it has no secret, and this node needs {own} (an open cluster is closed in two rolls, the first with --open, option Open)"
            : $"it has another secret than this node, which has {(_mode.GivenSecret is null ? own : "a given one")}; give both the same, as SecretFile or Secret";
    }

    /// <summary>Records the certificate that a peer presents, and returns the peer's best known certificate.</summary>
    private MembershipCertificate? Find(in PeerId peer, ReadOnlySpan<byte> certificate)
    {
        if (_early.TryGetValue(peer, out var early) && Authorities.IndexOf(MembershipCertificate.SignerOf(early)) >= 0)
        {
            Show(peer, early);
            _early.TryRemove(KeyValuePair.Create(peer, early));
        }

        if (!certificate.IsEmpty)
        {
            Show(peer, certificate);
        }

        return CertificateOf(peer) is { } known && Authorities.IndexOf(known.Issuer) >= 0 ? known : null;
    }

    /// <summary>Remembers a certificate if it is the best one of its peer.</summary>
    private void Show(in PeerId peer, ReadOnlySpan<byte> certificate)
    {
        var known = CertificateOf(peer);
        if (known is not null && certificate.SequenceEqual(known.Bytes.Span))
        {
            return;
        }

        var issuer = MembershipCertificate.SignerOf(certificate);
        if (Authorities.IndexOf(issuer) < 0)
        {
            if (known is not null && !Authorities.IsRevoked(issuer) && certificate.Length <= EarlyBytesMax)
            {
                _early[peer] = certificate.ToArray();
            }
        }
        else if (MembershipCertificate.TryOpen(certificate, _ns, issuer, out var opened) && opened.Peer == peer)
        {
            // Keep the better certificate: an older gossip record may still arrive, and a peer may not know of its renewal.
            _shown.AddOrUpdate(peer, opened, (_, best) => Outranks(best, opened) ? best : opened);
        }
    }

    /// <summary>
    /// The sort key of a certificate: one from a newer key of the authority ranks higher, and then one that expires later. That of a client
    /// with the secret ranks last, so that it replaces neither a node's certificate nor one with fewer rights for the same key.
    /// </summary>
    private (bool, int, DateTimeOffset) Rank(MembershipCertificate certificate) =>
        (!IsOfHoldingClient(certificate), Authorities.IndexOf(certificate.Issuer), certificate.End);
}
