using Microsoft.Extensions.Logging;

namespace Wetware.Host.Control.Groups;

/// <summary>The log messages about the placement of groups. Event ids are unique across all parts of a node.</summary>
internal static partial class Log
{
    [LoggerMessage(534, LogLevel.Information, "group {Group} moves to the members {Members}")]
    public static partial void GroupMoves(ILogger logger, ulong group, string members);

    [LoggerMessage(1694, LogLevel.Information, "this node stops once other members have taken its votes")]
    public static partial void HandingOver(ILogger logger);

    [LoggerMessage(
        1695,
        LogLevel.Warning,
        "{Cause}, so this node stops with votes in {Count} groups ({Groups}). At risk: {Risk}. Keep its data folder, and stop no other "
            + "node until 'ww member can-stop' allows it"
    )]
    public static partial void HandoverIncomplete(ILogger logger, string cause, int count, string groups, string risk);

    [LoggerMessage(535, LogLevel.Warning, "{Count} groups have not reached their places for a minute, such as group {Group}: {Reason}")]
    public static partial void GroupsWait(ILogger logger, int count, ulong group, string reason);
}
