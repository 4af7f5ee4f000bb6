using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Sessions;

namespace Wetware.Host.Access;

/// <summary>
/// Finds out whether a change of the policy opens the cluster: whether it would give all clients, or a peer in the allow list, unrestricted
/// access. A policy only grants, so a shorter one usually allows less. There are two exceptions, and an empty or truncated file can cause
/// either. Without any policy, every client can read and change all data. And a peer in the allow list has all rights unless it has a
/// section.
/// </summary>
internal static class PolicyOpening
{
    /// <summary>
    /// The rights that give access to the data of all tenants, or allow changing the policy, when they are granted for all names
    /// (<c>*</c>).
    /// </summary>
    private static readonly (string Service, string Action)[] s_overAllData =
    [
        (ServiceNames.MemberAdmin, GrantText.Change),
        (ServiceNames.Queues, GrantText.Read),
        (ServiceNames.Queues, GrantText.Write),
        (ServiceNames.Queues, GrantText.Consume),
        (ServiceNames.Queues, GrantText.Manage),
    ];

    /// <summary>Says who would gain what; null if the change does not open the cluster.</summary>
    /// <param name="before">The current policy; null for none.</param>
    /// <param name="after">The new policy; null for none.</param>
    /// <param name="listed">The peers that need no certificate.</param>
    public static string? Find(ClusterPolicy? before, ClusterPolicy? after, IEnumerable<PeerId> listed)
    {
        if (after is null)
        {
            return before is null ? null : "without a policy, every client could read and change all data";
        }

        return FindLostSection(before, after, listed) ?? FindGainOfAnyone(before?.OfAnyone ?? GrantRules.WithoutPolicy, after.OfAnyone);
    }

    /// <summary>Says which listed peers would get all rights because they lose their sections; null if none would.</summary>
    public static string? FindLostSection(ClusterPolicy? before, ClusterPolicy after, IEnumerable<PeerId> listed) =>
        FindLostSection(listed.Where(peer => before?.Names(peer) == true), after);

    /// <summary>
    /// Says which of the restricted peers (those in the allow list that have a section so far) would get all rights because the new policy
    /// lacks their sections; null if none would.
    /// </summary>
    public static string? FindLostSection(IEnumerable<PeerId> restricted, ClusterPolicy after)
    {
        var peers = restricted.Where(peer => !after.Names(peer));
        var sections = string.Join(", ", peers.Select(static peer => $"[{ClusterPolicy.Peer}.{peer}]").Order(StringComparer.Ordinal));
        return sections.Length == 0 ? null : $"it lacks {sections}, and a peer in the allow list has all rights unless it has a section";
    }

    private static string? FindGainOfAnyone(SessionGrant before, SessionGrant after)
    {
        var gained = s_overAllData.Where(right => HasForAllNames(after, right) && !HasForAllNames(before, right));
        var rights = string.Join(", ", gained.Select(static right => $"{right.Service}.{right.Action}"));
        return rights.Length == 0 ? null : $"[{ClusterPolicy.Anyone}] would give every client {rights} without a limit";
    }

    private static bool HasForAllNames(SessionGrant grant, (string Service, string Action) right) =>
        grant.PatternsOf(right.Service, right.Action).Contains("*");
}
