using Microsoft.Extensions.Logging;

namespace Wetware.Host.Membership;

/// <summary>The log messages of the membership. Event ids are unique across all parts of a node.</summary>
internal static partial class Log
{
    [LoggerMessage(
        210,
        LogLevel.Error,
        "another process runs with the identity of this node, from a copy of its data folder or key; one of the two will stop"
    )]
    public static partial void Twin(ILogger logger);

    [LoggerMessage(
        211,
        LogLevel.Error,
        "another process with the identity of this node, from a copy of its data folder or key, has tried to start; it was told to stop"
    )]
    public static partial void TwinRefused(ILogger logger);

    [LoggerMessage(25, LogLevel.Debug, "a membership frame for {Peer} was lost: {Reason}")]
    public static partial void FrameLost(ILogger logger, string peer, string reason);

    [LoggerMessage(EventId = 1802, Message = "node {Name} {News}")]
    public static partial void News(ILogger logger, LogLevel level, string name, string news);

    [LoggerMessage(
        246,
        LogLevel.Warning,
        "no UDP datagram reaches this node, so it gossips over connections, which costs more; open or map its port for UDP too"
    )]
    public static partial void NoDatagrams(ILogger logger);
}
