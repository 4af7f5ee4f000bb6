using Microsoft.Extensions.Logging;

namespace Wetware.Host.Machines;

/// <summary>The log messages of the state machines of applications. Event ids are unique in the whole host.</summary>
internal static partial class Log
{
    [LoggerMessage(3250, LogLevel.Error, "{Reason}. The log keeps all its commands: correct the application, and start this node again")]
    public static partial void Stopped(ILogger logger, string reason, Exception? failure);

    [LoggerMessage(3251, LogLevel.Information, "machine '{Name}' has version {Version} at entry {Index}")]
    public static partial void Switched(ILogger logger, string name, int version, ulong index);

    [LoggerMessage(
        3252,
        LogLevel.Warning,
        "this node has a replica of machine '{Name}', but has not registered it; it only stores its data"
    )]
    public static partial void NotRegistered(ILogger logger, string name);
}
