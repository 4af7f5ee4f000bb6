using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Host.Sessions;

namespace Wetware.Host.Access;

/// <summary>
/// The rights of the accounts that have logged in to a closed cluster, kept so that a change of the policy or of a certificate applies to
/// their open sessions. The number of accounts is limited by the certificates that exist. Safe for concurrent use.
/// </summary>
/// <param name="rules">Decides about the rights.</param>
/// <param name="permits">The node-wide limits on concurrent calls, which all accounts share.</param>
internal sealed class OpenRights(GrantRules rules, AccountLimiter.Shared permits)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<PeerId, Entry> _entries = [];
    private readonly List<(SessionRights, string)> _ended = [];

    /// <summary>Returns the current rights of an account.</summary>
    public SessionRights Get(in PeerId peer, MembershipCertificate? certificate)
    {
        lock (_lock)
        {
            return Renew(peer, certificate).Rights;
        }
    }

    /// <summary>Stops following an account's rights, without ending them.</summary>
    public void Forget(in PeerId peer)
    {
        lock (_lock)
        {
            _entries.Remove(peer);
        }
    }

    /// <summary>Compares the rights of all accounts with the rules.</summary>
    /// <param name="refuse">Returns why a peer no longer belongs to the cluster; null if it does.</param>
    /// <param name="certificate">Returns the certificate of a peer.</param>
    /// <returns>The rights that are no longer valid, and why. The caller must revoke them with <c>SessionRights.End</c>.</returns>
    public IReadOnlyList<(SessionRights Rights, string Reason)> Renew(
        Func<PeerId, string?> refuse,
        Func<PeerId, MembershipCertificate?> certificate
    )
    {
        lock (_lock)
        {
            foreach (var (peer, known) in _entries.ToArray())
            {
                if (refuse(peer) is { } refusal)
                {
                    _ended.Add((known.Rights, $"peer {peer} no longer belongs to the cluster: {refusal}"));
                    Invariant.Check(_entries.Remove(peer));
                }
                else
                {
                    Renew(peer, certificate(peer));
                }
            }

            var ended = _ended.ToArray();
            _ended.Clear();
            return ended;
        }
    }

    private Entry Renew(in PeerId peer, MembershipCertificate? certificate)
    {
        var policy = rules.Policy;
        var isKnown = _entries.TryGetValue(peer, out var known);
        if (isKnown && !rules.IsCustom && ReferenceEquals(known!.Policy, policy) && ReferenceEquals(known.Rights.Certificate, certificate))
        {
            return known;
        }

        var grant = rules.Decide(peer, certificate);
        var rule = rules.Explain(peer, certificate);
        if (isKnown && known!.Grant.IsSame(grant))
        {
            return _entries[peer] = new Entry(known.Rights.Explained(rule, certificate), grant, policy);
        }

        if (isKnown)
        {
            _ended.Add((known!.Rights, $"the rights of peer {peer} have changed; it can log in again"));
        }

        return _entries[peer] = new Entry(new SessionRights(peer, grant, rule, certificate, permits), grant, policy);
    }

    private sealed record Entry(SessionRights Rights, SessionGrant Grant, ClusterPolicy? Policy);
}
