using Microsoft.Extensions.Logging;

namespace Wetware.Host.Membership.Boot;

/// <summary>The log messages of the search for peers. Event ids are unique in the whole host.</summary>
internal static partial class Log
{
    [LoggerMessage(44, LogLevel.Information, "found a peer at {Address}")]
    public static partial void PeerFound(ILogger logger, string address);

    [LoggerMessage(45, LogLevel.Error, "the search for peers has failed; the node continues without it")]
    public static partial void BootFailed(ILogger logger, Exception failure);
}
