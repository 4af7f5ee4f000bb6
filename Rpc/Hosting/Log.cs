using Microsoft.Extensions.Logging;

namespace Wetware.Hosting;

/// <summary>The log messages of this package. Their event ids do not collide with those that a Wetware node logs.</summary>
internal static partial class Log
{
    [LoggerMessage(1700, LogLevel.Information, "serving Cap'n Proto on {Address}")]
    public static partial void Listening(ILogger logger, object address);

    [LoggerMessage(1701, LogLevel.Warning, "accepting a connection failed: {Reason}")]
    public static partial void AcceptFailed(ILogger logger, string reason);

    [LoggerMessage(1702, LogLevel.Warning, "refused {Peer}: {Count} connections are open (ConnectionsMax)")]
    public static partial void Refused(ILogger logger, string peer, int count);

    [LoggerMessage(1703, LogLevel.Error, "the server for {Peer} could not be created or disposed")]
    public static partial void ServeFailed(ILogger logger, string peer, Exception failure);

    [LoggerMessage(EventId = 1704, Message = "the connection of {Peer} ended: {Reason}")]
    public static partial void Closed(ILogger logger, LogLevel level, string peer, string reason);

    [LoggerMessage(1705, LogLevel.Warning, "a capability was not disposed ({Count} so far): {Origin}")]
    public static partial void Leaked(ILogger logger, long count, string origin);

    [LoggerMessage(1706, LogLevel.Error, "disposing an RPC server, canceling a call or other work without a caller failed")]
    public static partial void CleanupFailed(ILogger logger, Exception failure);

    [LoggerMessage(12603, LogLevel.Error, "a call of {Peer} has failed with error {Id}")]
    public static partial void HandlerFailed(ILogger logger, string peer, string id, Exception failure);
}
