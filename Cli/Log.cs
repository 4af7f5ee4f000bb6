using Microsoft.Extensions.Logging;

namespace Wetware.Cli;

/// <summary>The log messages of ww itself, apart from those of its node. Their event ids do not overlap with the node's.</summary>
internal static partial class Log
{
    [LoggerMessage(90, LogLevel.Information, "exporting {Signal} to {Endpoint}")]
    public static partial void Exporting(ILogger logger, string signal, string endpoint);

    [LoggerMessage(89, LogLevel.Error, "not exporting {Signal}: {Reason}")]
    public static partial void NotExporting(ILogger logger, string signal, string reason);

    [LoggerMessage(91, LogLevel.Warning, "traces or metrics were not exported: {Reason}")]
    public static partial void ExportFailed(ILogger logger, string reason);

    [LoggerMessage(94, LogLevel.Warning, "the node restarts: {Reason}")]
    public static partial void Restarting(ILogger logger, string reason);

    [LoggerMessage(93, LogLevel.Error, "the node restarts to repair its log from its peers: {Reason}")]
    public static partial void Repairing(ILogger logger, string reason);

    [LoggerMessage(1801, LogLevel.Warning, "every process on this machine has all rights at {Url}, because of --http-anonymous-dashboard")]
    public static partial void HttpWithoutLogin(ILogger logger, string url);

    [LoggerMessage(2843, LogLevel.Information, "SIGHUP: reading the policy file and the certificates again")]
    public static partial void Reloading(ILogger logger);

    [LoggerMessage(2844, LogLevel.Error, "the HTTP port keeps its certificate: {Reason}")]
    public static partial void HttpsNotReloaded(ILogger logger, string reason);
}
