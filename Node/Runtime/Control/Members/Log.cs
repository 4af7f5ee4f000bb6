using Microsoft.Extensions.Logging;

namespace Wetware.Host.Control.Members;

/// <summary>The log messages about members. Event ids are unique across all parts of a node.</summary>
internal static partial class Log
{
    [LoggerMessage(320, LogLevel.Warning, "{What} ({Reason}); {Verb} it with another '--advertise' (option Advertise)")]
    public static partial void NodeUnreached(ILogger logger, string what, string reason, string verb);
}
