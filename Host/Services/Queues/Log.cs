using Microsoft.Extensions.Logging;

namespace Wetware.Host.Services.Queues;

/// <summary>The log messages of the queues. Event ids are unique in the whole host.</summary>
internal static partial class Log
{
    [LoggerMessage(
        300,
        LogLevel.Warning,
        "queued messages stay in memory, because they cannot be written to the data folder: {Reason}; later ones are tried again"
    )]
    public static partial void PayloadsStay(ILogger logger, string reason);

    [LoggerMessage(
        301,
        LogLevel.Warning,
        "the disk does not finish a read of queued messages; the consensus of this node waits for it, and stops after {Seconds} s"
    )]
    public static partial void PayloadsAwaited(ILogger logger, double seconds);
}
