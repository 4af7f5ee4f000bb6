using Microsoft.Extensions.Logging;

namespace Wetware.Host.Membership.Boot;

/// <summary>The log messages of the search for peers. Event ids are unique across all parts of a node.</summary>
internal static partial class Log
{
    [LoggerMessage(44, LogLevel.Information, "found a peer at {Address}")]
    public static partial void PeerFound(ILogger logger, string address);

    [LoggerMessage(45, LogLevel.Error, "the search for peers has failed; the node continues without it")]
    public static partial void BootFailed(ILogger logger, Exception failure);

    [LoggerMessage(
        5310,
        LogLevel.Warning,
        "discovery stays on this machine, although the node listens on a network; to find other machines, use --discover lan (option Discover)"
    )]
    public static partial void SearchIsLocal(ILogger logger);

    [LoggerMessage(
        5311,
        LogLevel.Warning,
        "discovery stays on this machine, because the node listens only on loopback; to find other machines, add --listen :8822 (option Listen)"
    )]
    public static partial void NodeIsLocal(ILogger logger);

    [LoggerMessage(5312, LogLevel.Warning, "discovery ignores the node at {Address}, and others like it: {Reason}")]
    public static partial void StrangerIgnored(ILogger logger, string address, string reason);
}
