using Microsoft.Extensions.Logging;

namespace Wetware.Host.Services.Queues.Recurring;

/// <summary>The log messages of recurring publishes. Event ids are unique across the runtime and its modules.</summary>
internal static partial class Log
{
    [LoggerMessage(6640, LogLevel.Warning, "recurring publish '{Name}' waits: {Problem}")]
    public static partial void Blocked(ILogger logger, string name, string problem);

    [LoggerMessage(6641, LogLevel.Information, "recurring publish '{Name}' leaves out missed occurrences, the first of {Time:u}")]
    public static partial void Skipped(ILogger logger, string name, DateTimeOffset? time);
}
