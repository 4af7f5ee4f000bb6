using Microsoft.Extensions.Logging;

namespace Wetware.Host.Services.Blobs;

/// <summary>The log messages about blobs. Event ids are unique across all parts of a node.</summary>
internal static partial class Log
{
    [LoggerMessage(
        538,
        LogLevel.Warning,
        "this node may stop with the last copy of {Count} pinned blobs, so keep its data folder: {Cause}"
    )]
    public static partial void BlobsLeft(ILogger logger, int count, string cause);
}
