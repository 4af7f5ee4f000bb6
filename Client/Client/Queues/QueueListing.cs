using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>The queues of a cluster in which some placement groups (shards) may not answer.</summary>
/// <param name="Queues">The queues of the groups that have answered.</param>
/// <param name="Missing">The names of the other queues, with their groups.</param>
public sealed record QueueListing(IReadOnlyList<QueueInfo> Queues, IReadOnlyList<(string Name, GroupId Group)> Missing)
{
    private const int NamedMax = 20;

    /// <summary>A message that describes the missing queues; null if the listing is complete.</summary>
    internal string? Gap =>
        Missing.Count == 0
            ? null
            : $"no answer from group {string.Join(", ", Missing.Select(static one => one.Group).Distinct())}, so the list lacks "
                + string.Join(", ", Missing.Take(NamedMax).Select(static one => $"'{one.Name}'"))
                + (Missing.Count > NamedMax ? $" and {Missing.Count - NamedMax} more" : "")
                + "; see 'ww group ls'";
}
