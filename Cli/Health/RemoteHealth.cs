using Wetware.Host.Health;
using Wetware.Protocol;

namespace Wetware.Cli.Health;

internal static class RemoteHealth
{
    /// <summary>The health of a node, from its answer to a request for its status.</summary>
    public static HealthReport Of(IReadOnlyList<GroupStatus> groups) => new([.. groups.SelectMany(static group => group.Conditions)]);
}
