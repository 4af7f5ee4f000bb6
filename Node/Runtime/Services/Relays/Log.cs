using Microsoft.Extensions.Logging;

namespace Wetware.Host.Services.Relays;

/// <summary>The log messages of relays. Event ids are unique across the runtime and its modules.</summary>
internal static partial class Log
{
    [LoggerMessage(395, LogLevel.Information, "others can connect to this node through the relay {Relay}")]
    public static partial void Reserved(ILogger logger, string relay);

    [LoggerMessage(396, LogLevel.Warning, "others cannot connect to this node through the relay {Relay}: {Reason}; it keeps trying")]
    public static partial void NotReserved(ILogger logger, string relay, string reason);
}
