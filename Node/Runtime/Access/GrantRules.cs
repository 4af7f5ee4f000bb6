using Wetware.Client;
using Wetware.Client.Identity;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Host.Sessions;

namespace Wetware.Host.Access;

/// <summary>
/// Decides what an account (the peer id that logged in) can do. Nodes and operators have all services. Clients have what the policy grants
/// to them; without a policy, they can do everything except change the cluster's members. Safe for concurrent use.
/// </summary>
/// <param name="options">The validated options.</param>
/// <param name="mode">How the node keeps strangers out.</param>
/// <param name="listed">The peers that need no certificate.</param>
internal sealed class GrantRules(RuntimeOptions options, AccessMode mode, IReadOnlySet<PeerId> listed)
{
    /// <summary>The role of a scraper's token. It sees the metrics and the status of nodes and no data, with or without a policy.</summary>
    public const string MetricsRole = "ww:metrics";

    private static readonly SessionGrant s_metrics = SessionGrant.Parse([
        ServiceNames.View,
        $"{ServiceNames.MemberAdmin}.{GrantText.Read}",
    ]);

    private readonly ISessionPolicy? _custom = ReferenceEquals(options.SessionPolicy, SessionPolicies.AllowAll)
        ? null
        : options.SessionPolicy;
    private readonly bool _isOpen = mode.IsOpen;
    private readonly TaskCompletionSource _known = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ClusterPolicy? _policy;

    /// <summary>The rights of a client if there is no policy.</summary>
    public static SessionGrant WithoutPolicy { get; } =
        SessionGrant.All.Within(ServiceNames.MemberAdmin, new NameScope([GrantText.Read], "*"));

    /// <summary>The peers that need no certificate.</summary>
    public IReadOnlySet<PeerId> Listed => listed;

    /// <summary>Whether every peer belongs to the cluster.</summary>
    public bool IsOpen => _isOpen;

    /// <summary>Whether certificates tell nodes from clients.</summary>
    public bool HasAuthority { get; } = options.Authority is not null || mode.HasSecret;

    /// <summary>Whether the application's own <c>ISessionPolicy</c> decides the rights, instead of a TOML policy.</summary>
    public bool IsCustom => _custom is not null;

    /// <summary>The policy for clients; null if there is none.</summary>
    public ClusterPolicy? Policy => Volatile.Read(ref _policy);

    /// <summary>
    /// Whether the node knows the policy, or knows that there is none. A new node must first learn that from the cluster.
    /// </summary>
    public bool IsKnown => IsOpen || IsCustom || _known.Task.IsCompleted;

    /// <summary>Completes when <see cref="IsKnown"/> is true.</summary>
    public Task WhenKnown => IsKnown ? Task.CompletedTask : _known.Task;

    /// <summary>Replaces the policy; null for none.</summary>
    public void Adopt(ClusterPolicy? policy)
    {
        Volatile.Write(ref _policy, policy);
        _known.TrySetResult();
    }

    /// <summary>
    /// Marks the policy as known without setting one. Called when this replica shows that the cluster has never had a policy.
    /// </summary>
    public void AdoptIfUnknown() => _known.TrySetResult();

    /// <summary>Returns the rights of an account. Called for each frame of gossip.</summary>
    public SessionGrant Decide(in PeerId peer, MembershipCertificate? certificate) => Decide(peer, certificate, Policy);

    /// <summary>Returns the rights that an account would have under the given policy, which need not be the current one.</summary>
    public SessionGrant Decide(in PeerId peer, MembershipCertificate? certificate, ClusterPolicy? policy)
    {
        var roles = certificate?.Roles ?? [];
        return roles is [MetricsRole] ? s_metrics
            : _custom is not null ? _custom.Decide(peer, roles)
            : IsTrusted(peer, roles, policy) ? SessionGrant.All
            : policy is not null ? policy.Decide(peer, roles)
            : WithoutPolicy;
    }

    /// <summary>Returns a human-readable description of the rule that determined an account's rights.</summary>
    public string Explain(in PeerId peer, MembershipCertificate? certificate)
    {
        var roles = certificate?.Roles ?? [];
        return roles is [MetricsRole] ? "the role for metrics"
            : _custom is not null ? "the session policy"
            : _isOpen ? "the open cluster"
            : SecretAuthority.IsOfHolder(certificate) ? "the cluster's secret"
            : HasAll(roles) ? "its role"
            : IsTrusted(peer, roles, Policy) ? "the list of allowed peers"
            : Policy is { } policy ? policy.Explain(peer, roles)
            : "the default for clients";
    }

    /// <summary>What a policy must contain so that a peer of the allow list can be a node.</summary>
    public static string SectionOfNode(in PeerId peer) => $"a section [{ClusterPolicy.Peer}.{peer}] with 'all = true'";

    /// <summary>Whether the roles include node or admin, which have all rights regardless of the policy.</summary>
    public static bool HasAll(IReadOnlyList<string> roles) =>
        roles.Contains(MembershipCertificate.NodeRole) || roles.Contains(MembershipCertificate.AdminRole);

    /// <summary>Whether a peer has all rights. A peer in the allow list has them only while there is no policy.</summary>
    private bool IsTrusted(in PeerId peer, IReadOnlyList<string> roles, ClusterPolicy? policy) =>
        _isOpen || HasAll(roles) || (listed.Contains(peer) && policy is null);
}
