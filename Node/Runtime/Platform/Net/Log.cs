using System.Net;
using Microsoft.Extensions.Logging;

namespace Wetware.Host.Platform.Net;

/// <summary>The log messages of connections. Event ids are unique across all parts of a node.</summary>
internal static partial class Log
{
    [LoggerMessage(20, LogLevel.Debug, "connection from {Remote} closed: {Reason}")]
    public static partial void ConnectionClosed(ILogger logger, string remote, string reason);

    [LoggerMessage(29, LogLevel.Error, "connection with {Remote} lost: {Reason}")]
    public static partial void ConnectionFault(ILogger logger, string remote, string reason);

    [LoggerMessage(21, LogLevel.Debug, "cannot reach {Address}: {Reason}")]
    public static partial void DialFailed(ILogger logger, string address, string reason);

    [LoggerMessage(22, LogLevel.Debug, "connected to peer {Peer} at {Address}")]
    public static partial void Connected(ILogger logger, string peer, string address);

    [LoggerMessage(23, LogLevel.Warning, "connection from {Remote} refused: {Reason}{More}")]
    public static partial void ConnectionRefused(ILogger logger, string remote, string reason, string more);

    [LoggerMessage(82, LogLevel.Debug, "connection from {Remote} refused: {Reason}")]
    public static partial void ConnectionRefusedToo(ILogger logger, string remote, string reason);

    [LoggerMessage(
        26,
        LogLevel.Warning,
        "too many connections: of {Max} descriptors (ulimit -n), the last {Reserve} are reserved for the node itself; connections to "
            + "{Address} wait, and those without a login are closed"
    )]
    public static partial void DescriptorsScarce(ILogger logger, int max, int reserve, string address);

    [LoggerMessage(391, LogLevel.Warning, "connection from {Remote} is slowed down: more than {Rate} calls per second fail or pile up")]
    public static partial void Paused(ILogger logger, string remote, int rate);

    [LoggerMessage(12601, LogLevel.Warning, "a call from {Remote} has failed with error {Id}")]
    public static partial void HandlerFailed(ILogger logger, string remote, string id, Exception failure);

    [LoggerMessage(392, LogLevel.Warning, "new connections from {Address} wait in a line: more than {Rate} of them fail in a second")]
    public static partial void BacksOff(ILogger logger, IPAddress address, int rate);
}
