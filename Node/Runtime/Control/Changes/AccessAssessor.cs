using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Core.Threading;
using Wetware.Host.Access;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Control.Groups;
using Wetware.Host.Control.Placement;
using Wetware.Host.Sessions;
using Wetware.Protocol.Changes;
using Wetware.Protocol.Health;

namespace Wetware.Host.Control.Changes;

/// <summary>
/// Predicts the effects of a new policy, a revocation or a rotation of the authority's key, before it is made. Safe for concurrent use.
/// </summary>
internal sealed class AccessAssessor(
    RaftGroup first,
    GroupSurveyor surveyor,
    MemberAssessor members,
    IReadOnlyList<IDependents> dependents,
    ClusterAdmission admission,
    RevocationBook revocations,
    HoldingsReader holdings,
    string ns,
    TimeProvider time
)
{
    private const string Reissue = "run 'ww auth renew --clients' with the new key first";

    /// <summary>
    /// How long an assessment waits for nodes to load new certificates. A node takes up to a second, and a script may revoke the old key
    /// immediately after writing the certificates.
    /// </summary>
    private static readonly TimeSpan s_reloadMax = TimeSpan.FromSeconds(3);

    /// <summary>
    /// Assesses a new policy: its effects on rights, on the roles in use, and on work that accounts own, such as programs.
    /// </summary>
    public async Task<Assessment> AssessAsync(PolicyChange policy, CancellationToken stop)
    {
        var certificates = Collect([holdings.ReadOwn()]);
        var change = new AccessChange([], Compare, "keep its owner's rights in the policy");
        return new([
            .. policy.Effects,
            .. OfRolesInUse(policy, certificates.Values),
            .. await AskDependentsAsync(change, stop).ConfigureAwait(false),
        ]);

        (SessionGrant, SessionGrant) Compare(PeerId account, ReadOnlyMemory<byte> stored)
        {
            var certificate = Choose(certificates, account, stored);
            return (
                admission.Rules.Decide(account, certificate, policy.Before),
                admission.Rules.Decide(account, certificate, policy.After)
            );
        }
    }

    /// <summary>
    /// Assesses a revocation, or a succession: the naming of the authority's next key. The assessment is empty if the statement is already
    /// in force.
    /// </summary>
    /// <exception cref="WetwareException">The statement is invalid, or there is no majority.</exception>
    public async Task<Assessment> AssessAsync(ReadOnlyMemory<byte> signed, CancellationToken stop)
    {
        await revocations.ReadAsync(isLinear: true).WaitAsync(stop).ConfigureAwait(false);
        var statement = admission.Authorities.Check(signed.Span);
        var isAuthority = admission.Authorities.IndexOf(statement.Peer) >= 0;
        if (statement.IsRevocation ? admission.Authorities.IsRevoked(statement.Peer) : isAuthority)
        {
            return new([]);
        }

        if (!statement.IsRevocation)
        {
            return new(OfRotation(statement, await surveyor.TakeAsync(isLinear: false, stop).ConfigureAwait(false)));
        }

        var retry = new Retry(s_reloadMax / 10, time) { Timeout = s_reloadMax };
        while (true)
        {
            var found = isAuthority ? OfAuthorityAsync(statement.Peer, stop) : OfPeerAsync(statement.Peer, stop);
            var assessment = new Assessment(await found.ConfigureAwait(false));
            if (!isAuthority || !assessment.IsDangerous || !await retry.TryAgainAsync(stop).ConfigureAwait(false))
            {
                return assessment;
            }
        }
    }

    private static Effect Depends(ConditionSeverity severity, string subject, string message, string remedy) =>
        new(EffectKind.Dependent, severity, subject, message) { Remedy = remedy };

    /// <summary>
    /// Reports removed sections whose role is still in clients' certificates. A truncated file or a typo is the likeliest cause.
    /// </summary>
    private static IEnumerable<Effect> OfRolesInUse(PolicyChange policy, IEnumerable<MembershipCertificate> known) =>
        from certificate in known
        from role in certificate.Roles
        let section = $"{ClusterPolicy.Role}.{role}"
        where policy.Before?.Sections.Contains(section) == true && policy.After?.Sections.Contains(section) == false
        group certificate by role into same
        select new Effect(
            EffectKind.RightLost,
            ConditionSeverity.Warning,
            $"role {same.Key}",
            $"the new policy has no section [{ClusterPolicy.Role}.{same.Key}], and {same.Count()} known clients have that role"
        );

    private static IEnumerable<Effect> OfRotation(Statement succession, ClusterSurvey survey)
    {
        var old = succession.Signer;
        var next = succession.Peer;
        yield return new(EffectKind.RightGained, ConditionSeverity.Info, $"key {next}", $"key {next} can sign certificates and revoke");
        yield return new(
            EffectKind.RightLost,
            ConditionSeverity.Info,
            $"key {old}",
            $"key {old} can no longer revoke; its certificates stay valid"
        )
        {
            Remedy = $"afterwards, 'ww auth revoke {old} --dry-run' lists what depends on them",
        };
        foreach (var site in survey.Sites.Where(static site => !site.IsUp))
        {
            var message = $"member {site.Node} is down, and misses the rotation";
            yield return Depends(
                ConditionSeverity.Warning,
                $"member {site.Node}",
                message,
                "start it once with its former --authority (option Authority)"
            );
        }
    }

    private async Task<List<Effect>> OfPeerAsync(PeerId peer, CancellationToken stop)
    {
        var subject = $"peer {peer}";
        List<Effect> effects = [new(EffectKind.RightLost, ConditionSeverity.Info, subject, $"peer {peer} loses all access for good")];
        var survey = await surveyor.TakeAsync(isLinear: false, stop).ConfigureAwait(false);
        var remedy =
            $"first replace and remove the member: 'ww member drain {NodeName.Of(peer)}', then 'ww member remove {NodeName.Of(peer)}'";
        var afterwards = $"it cannot return, so start a node with a new key, and run 'ww member remove {NodeName.Of(peer)}'";
        effects.AddRange(
            new QuorumEffects(survey)
                .OfExclusion(node => MemberInfo.IsOf(node, peer), remedy)
                .Select(static one => one.Severity == ConditionSeverity.Critical ? one : one with { Remedy = "" })
        );
        effects.AddRange(OfHolder(peer));
        foreach (var member in first.Directory.Members.Where(member => member.Peer == peer))
        {
            effects.Add(Depends(ConditionSeverity.Warning, $"member {member.Node}", $"member {member.Node} has this key", afterwards));
            effects.AddRange(await members.AskDependentsAsync(member.Node, LossKind.Removal, stop).ConfigureAwait(false));
        }

        if (admission.Rules.Policy is { } policy && policy.Names(peer))
        {
            var message = $"{policy.Source} has a section [{ClusterPolicy.Peer}.{peer}]";
            effects.Add(Depends(ConditionSeverity.Warning, "policy", message, "give its grants to the key that replaces this one"));
        }

        if (admission.Rules.Listed.Contains(peer))
        {
            effects.Add(Depends(ConditionSeverity.Warning, subject, $"peer {peer} is in the allow list, which no longer admits it", ""));
        }

        var change = new AccessChange([peer], (account, _) => (SessionGrant.All, account == peer ? SessionGrant.None : SessionGrant.All));
        return [.. effects, .. await AskDependentsAsync(change, stop).ConfigureAwait(false)];
    }

    /// <summary>
    /// Warns if the peer to revoke is unknown to the cluster. Revoking a mistyped id succeeds, and the intended key keeps its access.
    /// </summary>
    private IEnumerable<Effect> OfHolder(PeerId peer)
    {
        var subject = $"peer {peer}";
        var isNamed =
            first.Directory.Members.Any(member => member.Peer == peer)
            || admission.Rules.Listed.Contains(peer)
            || admission.Rules.Policy?.Names(peer) == true;
        if (!isNamed && admission.CertificateOf(peer) is null)
        {
            yield return new(EffectKind.Unchecked, ConditionSeverity.Warning, subject, $"the cluster knows no certificate of peer {peer}")
            {
                Remedy = "compare the id with that of 'ww auth id FILE', or with 'ww auth list'",
            };
        }

        var now = time.GetUtcNow();
        var operators = admission.Certificates.Where(one =>
            one.End >= now && one.Peer != one.Issuer && one.Roles.Contains(MembershipCertificate.AdminRole)
        );
        if (operators.Select(static one => one.Peer).SequenceEqual([peer]))
        {
            var message = $"peer {peer} is the only operator that the cluster has seen";
            yield return Depends(ConditionSeverity.Warning, subject, message, "'ww auth issue FILE --role admin' makes another");
        }
    }

    /// <summary>
    /// Assesses the revocation of a key of the authority. The folders and blobs of the excluded peers do not count as lost, because new
    /// certificates would admit those peers again.
    /// </summary>
    private async Task<List<Effect>> OfAuthorityAsync(PeerId key, CancellationToken stop)
    {
        var all = first.Directory.Members.OrderBy(static member => member.Node).ToList();
        var asked = Task.WhenAll(all.Select(member => holdings.AskAsync(member.Peer, stop)));
        var survey = await surveyor.TakeAsync(isLinear: false, stop).ConfigureAwait(false);
        var certificates = Collect(await asked.ConfigureAwait(false));
        var now = time.GetUtcNow();
        var ending = certificates.Values.Where(one => Ends(one.Peer, one) && one.End >= now && one.Peer != key).ToList();
        var excluded = ending.Select(static one => one.Peer).ToHashSet();

        // If a member is down and no running node has seen its certificate, it is unknown which key signed that certificate.
        var doubted = all.FindAll(member => !certificates.ContainsKey(member.Peer) && admission.NeedsCertificate(member.Peer));
        var unseen = "clients that no running node has seen since its start are not listed; 'ww auth list' with the old key has them all";
        var change = new AccessChange(
            excluded,
            (account, stored) =>
                (SessionGrant.All, Ends(account, Choose(certificates, account, stored)) ? SessionGrant.None : SessionGrant.All),
            Reissue
        );
        return
        [
            .. new QuorumEffects(survey).OfExclusion(node => excluded.Any(peer => MemberInfo.IsOf(node, peer)), Reissue),
            .. from one in ending
            let who = all.Find(member => member.Peer == one.Peer) is { } member ? $"member {member.Node}" : $"peer {one.Peer}"
            orderby who
            select Depends(ConditionSeverity.Warning, who, $"{who} has a certificate of this key for '{string.Join(',', one.Roles)}'", ""),
            .. from member in doubted
            let message = $"member {member.Node} does not answer, and may have a certificate of this key"
            select new Effect(EffectKind.Unchecked, ConditionSeverity.Warning, $"member {member.Node}", message),
            .. await AskDependentsAsync(change, stop).ConfigureAwait(false),
            new(EffectKind.Unchecked, ConditionSeverity.Info, $"key {key}", unseen),
        ];

        bool Ends(PeerId peer, MembershipCertificate? certificate) => certificate?.Issuer == key && admission.NeedsCertificate(peer);
    }

    /// <summary>
    /// Returns the best certificate of each peer among those that the given nodes know: from the newest key of the authority, and then with
    /// the latest expiry.
    /// </summary>
    private Dictionary<PeerId, MembershipCertificate> Collect(IEnumerable<Holdings?> nodes) =>
        nodes
            .SelectMany(static node => node?.Certificates ?? [])
            .DistinctBy(static bytes => Convert.ToBase64String(bytes.Span))
            .Select(Open)
            .OfType<MembershipCertificate>()
            .GroupBy(static one => one.Peer)
            .ToDictionary(static same => same.Key, same => same.MaxBy(Rank)!);

    private MembershipCertificate? Choose(Dictionary<PeerId, MembershipCertificate> known, PeerId account, ReadOnlyMemory<byte> stored) =>
        new[] { known.GetValueOrDefault(account), Open(stored) }.OfType<MembershipCertificate>().MaxBy(Rank);

    private (int Issuer, DateTimeOffset End) Rank(MembershipCertificate certificate) =>
        (admission.Authorities.IndexOf(certificate.Issuer), certificate.End);

    private MembershipCertificate? Open(ReadOnlyMemory<byte> bytes) =>
        MembershipCertificate.TryRead(bytes.Span, ns, out var certificate) && admission.Authorities.IndexOf(certificate.Issuer) >= 0
            ? certificate
            : null;

    private async Task<IEnumerable<Effect>> AskDependentsAsync(AccessChange change, CancellationToken stop) =>
        (await Task.WhenAll(dependents.Select(some => some.AssessAsync(change, stop))).ConfigureAwait(false)).SelectMany(static all => all);
}
