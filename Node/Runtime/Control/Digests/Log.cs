using Microsoft.Extensions.Logging;

namespace Wetware.Host.Control.Digests;

/// <summary>The log messages about the comparison of replicas. Event ids are unique across all parts of a node.</summary>
internal static partial class Log
{
    [LoggerMessage(2111, LogLevel.Information, "group {Group}: no replica is known to differ any more")]
    public static partial void Agreed(ILogger logger, ulong group);

    [LoggerMessage(2112, LogLevel.Error, "cannot write or delete {File}: {Reason}")]
    public static partial void MarkerFailed(ILogger logger, string file, string reason);
}
