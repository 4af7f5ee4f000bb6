using Microsoft.Extensions.Logging;

namespace Wetware.Host.Sessions;

/// <summary>The log messages of sessions. Event ids are unique across all parts of a node.</summary>
internal static partial class Log
{
    [LoggerMessage(24, LogLevel.Warning, "login of {Account} denied: {Reason}")]
    public static partial void LoginRefused(ILogger logger, string account, string reason);
}
