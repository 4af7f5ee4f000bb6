using Microsoft.Extensions.Logging;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>The log messages of the state machines of applications. Event ids are unique across the runtime and its modules.</summary>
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

    [LoggerMessage(3253, LogLevel.Error, "{Reason}. The last good snapshot and all later commands are kept")]
    public static partial void SaveFailed(ILogger logger, string reason, Exception? failure);

    [LoggerMessage(3254, LogLevel.Error, "machine '{Name}' hangs: its code has not returned, after entry {Index}")]
    public static partial void Hung(ILogger logger, string name, ulong index);

    [LoggerMessage(3255, LogLevel.Warning, "machine '{Name}' cannot read a command in entry {Index}, and has rejected it")]
    public static partial void Unreadable(ILogger logger, string name, ulong index);

    [LoggerMessage(3257, LogLevel.Warning, "machine '{Name}' continues after entry {Index}, where {Finding}")]
    public static partial void Refused(ILogger logger, string name, ulong index, string finding);

    [LoggerMessage(3259, LogLevel.Warning, "machine '{Name}' has loaded the snapshot of an earlier version, and {Finding}")]
    public static partial void Lost(ILogger logger, string name, string finding);

    [LoggerMessage(
        3260,
        LogLevel.Warning,
        "machine '{Name}' is not checked for shared state, because a new instance saves over 16 MiB; give it a Digest"
    )]
    public static partial void SharingUnchecked(ILogger logger, string name);

    [LoggerMessage(3261, LogLevel.Warning, "machine '{Name}' may lose data: {Problem}")]
    public static partial void MayLoseData(ILogger logger, string name, string problem);

    [LoggerMessage(3262, LogLevel.Warning, "machine '{Name}' has applied no command for {Milliseconds} ms, during a {Cause}; {Remedy}")]
    public static partial void Stalled(ILogger logger, string name, long milliseconds, string cause, string remedy);

    [LoggerMessage(
        3263,
        LogLevel.Warning,
        "machine '{Name}' stops its commands for snapshots, because the result of CopyState cannot be used: {Problem}"
    )]
    public static partial void CopyUnused(ILogger logger, string name, string problem);

    [LoggerMessage(3256, LogLevel.Warning, "the disposal of an instance of machine '{Name}' has failed")]
    public static partial void DisposalFailed(ILogger logger, string name, Exception failure);

    [LoggerMessage(12303, LogLevel.Warning, "machine '{Name}' has adopted the state that one replica had at entry {Index}")]
    public static partial void Adopted(ILogger logger, string name, ulong index);

    [LoggerMessage(12304, LogLevel.Error, "the other replicas of machine '{Name}' cannot adopt the state of this one: {Reason}")]
    public static partial void NotOffered(ILogger logger, string name, string reason);
}
