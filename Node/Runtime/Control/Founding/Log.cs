using Microsoft.Extensions.Logging;

namespace Wetware.Host.Control.Founding;

/// <summary>The log messages about founding a cluster. Event ids are unique across all parts of a node.</summary>
internal static partial class Log
{
    [LoggerMessage(220, LogLevel.Error, "{Advice}")]
    public static partial void ClusterAdvice(ILogger logger, string advice);

    [LoggerMessage(
        221,
        LogLevel.Information,
        "the data folder is empty: for {Seconds} s, the node waits for members of an older cluster before it founds a new one"
    )]
    public static partial void Listens(ILogger logger, double seconds);

    [LoggerMessage(2842, LogLevel.Warning, "the data folder has lost its log: for {Seconds} s, the node waits for members of its cluster")]
    public static partial void LogLost(ILogger logger, double seconds);

    [LoggerMessage(222, LogLevel.Warning, "there is already a cluster with this name: the node joins it, and does not found another one")]
    public static partial void Belongs(ILogger logger);

    [LoggerMessage(6642, LogLevel.Warning, "not a member of a cluster yet: {Awaited}")]
    public static partial void NoClusterYet(ILogger logger, string awaited);

    [LoggerMessage(
        6643,
        LogLevel.Warning,
        "{Doubt}: with an empty data folder, this node founds a cluster of its own. "
            + "Give all copies the same Join and ExpectedNodes; for a single node, set ExpectedNodes to 1"
    )]
    public static partial void FoundsAlone(ILogger logger, string doubt);

    [LoggerMessage(223, LogLevel.Information, "founded a new cluster")]
    public static partial void Founded(ILogger logger);

    [LoggerMessage(
        242,
        LogLevel.Error,
        "{Advice}. To continue with this cluster instead, stop the nodes of the other one, delete {File}, and restart this node"
    )]
    public static partial void Superseded(ILogger logger, string advice, string file);
}
