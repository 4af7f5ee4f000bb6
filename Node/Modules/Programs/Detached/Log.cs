using Microsoft.Extensions.Logging;

namespace Wetware.Host.Services.Detached;

/// <summary>The log messages of detached programs. Event ids are unique across all parts of a node.</summary>
internal static partial class Log
{
    [LoggerMessage(5300, LogLevel.Information, "program {Name}: {Event}")]
    public static partial void ProgramChanged(ILogger logger, string name, string @event);
}
