using Wetware.Client;
using Wetware.Host.Sessions;

namespace Wetware.Host.Access;

/// <summary>
/// Finds out whether a change of the policy opens the cluster: whether it would give all clients unrestricted access. Without any policy,
/// every client can read and change all data.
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
    public static string? Find(ClusterPolicy? before, ClusterPolicy? after)
    {
        if (after is null)
        {
            return before is null ? null : "without a policy, every client could read and change all data";
        }

        return FindGainOfAnyone(before?.OfAnyone ?? GrantRules.WithoutPolicy, after.OfAnyone);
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
