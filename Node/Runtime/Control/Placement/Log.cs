using Microsoft.Extensions.Logging;

namespace Wetware.Host.Control.Placement;

/// <summary>The log messages about replicas. Event ids are unique across all parts of a node.</summary>
internal static partial class Log
{
    [LoggerMessage(530, LogLevel.Information, "group {Group} has moved to other members; this node deletes its replica")]
    public static partial void ReplicaDeleted(ILogger logger, ulong group);

    [LoggerMessage(5050, LogLevel.Warning, "an operator has recovered group {Group}; this node continues it with {State}")]
    public static partial void GroupRecovered(ILogger logger, ulong group, string state);
}
