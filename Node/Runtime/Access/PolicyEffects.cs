using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Sessions;
using Wetware.Protocol.Changes;
using Wetware.Protocol.Health;

namespace Wetware.Host.Access;

/// <summary>Says who gains or loses which right by a change of the policy.</summary>
internal static class PolicyEffects
{
    /// <summary>
    /// The services other than queues that store data. Applications commonly grant them to everyone, so such a grant needs no confirmation.
    /// </summary>
    private static readonly string[] s_withData = [ServiceNames.Machines, ServiceNames.Blobs, ServiceNames.Detach];

    /// <param name="before">The current policy; null for none.</param>
    /// <param name="after">The new policy; null for none.</param>
    /// <param name="listed">The peers that need no certificate.</param>
    /// <param name="services">The names of the node's services.</param>
    public static IEnumerable<Effect> Find(
        ClusterPolicy? before,
        ClusterPolicy? after,
        IReadOnlyCollection<PeerId> listed,
        IReadOnlyCollection<string> services
    )
    {
        if (PolicyOpening.Find(before, after) is { } opening)
        {
            yield return new(
                EffectKind.RightGained,
                ConditionSeverity.Critical,
                "cluster",
                $"this change would open the cluster: {opening}"
            );
        }

        // The peers of the allow list have all rights while there is no policy.
        var trusted = listed.Select(static peer => $"{ClusterPolicy.Peer}.{peer}").ToHashSet(StringComparer.Ordinal);
        var sections = (before?.Sections ?? [])
            .Union(after?.Sections ?? [])
            .Union(before is null || after is null ? trusted : [])
            .Union([ClusterPolicy.Anyone]);
        foreach (var section in sections.Order(StringComparer.Ordinal))
        {
            var old = RightsOf(before, section);
            var next = RightsOf(after, section);
            var subject = section.Replace('.', ' ');
            var who = section == ClusterPolicy.Anyone ? "a client without a section" : $"[{section}]";
            if (GrantDifference.Beyond(next, old, services) is [_, ..] gained)
            {
                var isWide = section == ClusterPolicy.Anyone && gained.Exists(static right => s_withData.Contains(right.Split('.')[0]));
                yield return new(
                    EffectKind.RightGained,
                    isWide ? ConditionSeverity.Warning : ConditionSeverity.Info,
                    subject,
                    $"{who} gains {string.Join(", ", gained)}"
                );
            }

            if (GrantDifference.Beyond(old, next, services) is [_, ..] lost)
            {
                yield return new(EffectKind.RightLost, ConditionSeverity.Info, subject, $"{who} loses {string.Join(", ", lost)}");
            }

            var oldLimits = GrantDifference.LimitsOf(old);
            var nextLimits = GrantDifference.LimitsOf(next);
            foreach (var limit in oldLimits.Except(nextLimits).Where(limit => next.Includes(limit.Split('.')[0])))
            {
                yield return new(EffectKind.RightGained, ConditionSeverity.Info, subject, $"{who} no longer has the limit {limit}");
            }

            foreach (var limit in nextLimits.Except(oldLimits))
            {
                yield return new(EffectKind.RightLost, ConditionSeverity.Info, subject, $"{who} gets the limit {limit}");
            }
        }

        SessionGrant RightsOf(ClusterPolicy? policy, string section) =>
            policy?.With(section) ?? (trusted.Contains(section) ? SessionGrant.All : GrantRules.WithoutPolicy);
    }
}
