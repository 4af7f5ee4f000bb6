using Microsoft.Extensions.Logging;

namespace Wetware.Host.Migration;

/// <summary>The log messages of migrations. Event ids are unique across the runtime and its modules.</summary>
internal static partial class Log
{
    [LoggerMessage(2900, LogLevel.Information, "data folder {Folder} has format 2; migrating it")]
    public static partial void Migrating(ILogger logger, string folder);

    [LoggerMessage(2901, LogLevel.Information, "migrated the data folder; its old log is in {Kept}, which you can delete")]
    public static partial void Migrated(ILogger logger, string kept);

    [LoggerMessage(2902, LogLevel.Warning, "queue '{Name}' has a reserved name, and becomes '{NewName}'")]
    public static partial void QueueRenamed(ILogger logger, string name, string newName);
}
