using Microsoft.Extensions.Logging;

namespace Wetware.Host.Services.Groups;

/// <summary>The log messages about the placement. Event ids are unique in the whole host.</summary>
internal static partial class Log
{
    [LoggerMessage(534, LogLevel.Information, "group {Group} moves to the members {Members}")]
    public static partial void GroupMoves(ILogger logger, ulong group, string members);

    [LoggerMessage(535, LogLevel.Warning, "{Count} groups have not reached their places for a minute, such as group {Group}: {Reason}")]
    public static partial void GroupsWait(ILogger logger, int count, ulong group, string reason);
}
