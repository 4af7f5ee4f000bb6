using Microsoft.Extensions.Logging;

namespace Wetware.Host.Repair;

/// <summary>The log messages of repairs. Event ids are unique in the whole host.</summary>
internal static partial class Log
{
    [LoggerMessage(310, LogLevel.Error, "the stored state is damaged: {Reason}")]
    public static partial void Damaged(ILogger logger, string reason);

    [LoggerMessage(311, LogLevel.Information, "{Work} the stored state: {Done} of {Total} MiB")]
    public static partial void Progress(ILogger logger, string work, long done, long total);

    [LoggerMessage(312, LogLevel.Information, "replaced the damaged state by that of member {Member} at {Index}")]
    public static partial void Repaired(ILogger logger, string member, ulong index);

    [LoggerMessage(313, LogLevel.Error, "{Reason}")]
    public static partial void NotRepaired(ILogger logger, string reason);
}
