using Wetware.Client;

namespace Wetware.Host.Sessions;

/// <summary>Compares grants by what they allow, not by their texts: <c>queues=a/*</c> adds nothing to <c>queues=*</c>.</summary>
internal static class GrantDifference
{
    /// <summary>Lists the rights that <paramref name="grant"/> has and <paramref name="other"/> lacks, in policy syntax.</summary>
    public static List<string> Beyond(SessionGrant grant, SessionGrant other, IEnumerable<string> services) =>
        [.. services.Where(grant.Includes).SelectMany(service => Beyond(grant, other, service))];

    /// <summary>The limits for programs and the quota, in the form of policies.</summary>
    public static List<string> LimitsOf(SessionGrant grant) =>
        [
            .. grant.Programs.Describe().Select(static limit => $"{ServiceNames.Processes}.{limit}"),
            .. grant.QueueBytesMax is { } bytes ? [GrantText.DescribeQuota(bytes)] : Array.Empty<string>(),
        ];

    private static List<string> Beyond(SessionGrant grant, SessionGrant other, string service)
    {
        var actions = GrantText.ActionsOf(service);
        if (!other.Includes(service) && actions.All(action => grant.PatternsOf(service, action).Contains("*")))
        {
            return [service];
        }

        return
        [
            .. from action in actions
            from pattern in grant.PatternsOf(service, action)
            where !other.Allows(service, action, pattern)
            let shared = other.PatternsOf(service, action).Where(narrow => Covers(pattern, narrow)).ToList()
            select $"{service}.{action}{(pattern == "*" ? "" : $"={pattern}")}{(shared.Count > 0 ? $" (except {string.Join(' ', shared)})" : "")}",
        ];
    }

    private static bool Covers(string pattern, string narrow) => new NameScope([""], pattern).Allows("", narrow);
}
