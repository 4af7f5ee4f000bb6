using Microsoft.Extensions.Logging;

namespace Wetware.Host.Control.Upgrades;

/// <summary>The log messages about upgrades. Event ids are unique across all parts of a node.</summary>
internal static partial class Log
{
    [LoggerMessage(2100, LogLevel.Information, "finalized the upgrade: the cluster is at level {Level}")]
    public static partial void Finalized(ILogger logger, int level);
}
