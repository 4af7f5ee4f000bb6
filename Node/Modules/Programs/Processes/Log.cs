using Microsoft.Extensions.Logging;

namespace Wetware.Host.Services.Processes;

/// <summary>The log messages of programs. Event ids are unique across all parts of a node.</summary>
internal static partial class Log
{
    [LoggerMessage(60, LogLevel.Information, "process {Pid} of {Parent} runs {Cid}")]
    public static partial void ProcessStarted(ILogger logger, uint pid, uint parent, string cid);

    [LoggerMessage(61, LogLevel.Information, "process {Pid} {Ending} with code {Code} {Reason}")]
    public static partial void ProcessEnded(ILogger logger, uint pid, string ending, uint code, string reason);

    [LoggerMessage(1601, LogLevel.Warning, "programs do not run on {Engine}: {Reason}")]
    public static partial void EngineUnavailable(ILogger logger, string engine, string reason);

    [LoggerMessage(1602, LogLevel.Warning, "{Trouble}")]
    public static partial void CodeNotCached(ILogger logger, string trouble);

    [LoggerMessage(12602, LogLevel.Warning, "a call from a program has failed with error {Id}")]
    public static partial void CallFailed(ILogger logger, string id, Exception failure);
}
