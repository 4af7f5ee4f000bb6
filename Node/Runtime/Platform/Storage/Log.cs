using Microsoft.Extensions.Logging;

namespace Wetware.Host.Platform.Storage;

/// <summary>The log messages about the data folder. Event ids are unique across all parts of a node.</summary>
internal static partial class Log
{
    [LoggerMessage(
        3258,
        LogLevel.Warning,
        "data folder {Folder}: its file system takes no locks ({Reason}), so nothing keeps a second node from destroying its data"
    )]
    public static partial void FolderUnlocked(ILogger logger, string folder, string reason);
}
