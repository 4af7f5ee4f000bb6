using Microsoft.Extensions.Logging;

namespace Wetware.Host.Platform.Loops;

/// <summary>The log messages of event loops. Event ids are unique across all parts of a node.</summary>
internal static partial class Log
{
    [LoggerMessage(12, LogLevel.Critical, "the {Loop} loop has failed; the node stops")]
    public static partial void LoopFailed(ILogger logger, string loop, Exception failure);

    [LoggerMessage(1761, LogLevel.Critical, "a thread, timer or callback of the node has failed; the node stops")]
    public static partial void WorkFailed(ILogger logger, Exception failure);

    [LoggerMessage(1690, LogLevel.Error, "the upkeep of {Name} has ended; the node continues without it")]
    public static partial void JobDied(ILogger logger, string name, Exception failure);

    [LoggerMessage(1603, LogLevel.Warning, "the upkeep of {Name} failed and will be repeated: {Reason}")]
    public static partial void ChoreFailed(ILogger logger, string name, string reason, Exception? bug);

    [LoggerMessage(1604, LogLevel.Information, "the upkeep of {Name} waits: {Reason}")]
    public static partial void ChoreWaits(ILogger logger, string name, string reason);
}
