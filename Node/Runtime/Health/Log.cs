using Microsoft.Extensions.Logging;

namespace Wetware.Host.Health;

/// <summary>The log messages of health checks.</summary>
internal static partial class Log
{
    [LoggerMessage(6580, LogLevel.Warning, "{Fault}")]
    public static partial void LinkFault(ILogger logger, string fault);
}
