using Microsoft.Extensions.Logging;

namespace Wetware.Host.Placement;

/// <summary>The log messages about replicas. Event ids are unique in the whole host.</summary>
internal static partial class Log
{
    [LoggerMessage(530, LogLevel.Information, "group {Group} has moved to other members; this node deletes its replica")]
    public static partial void ReplicaDeleted(ILogger logger, ulong group);
}
