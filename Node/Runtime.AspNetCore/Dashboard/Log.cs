using System.Net;
using Microsoft.Extensions.Logging;
using Wetware.Core;

namespace Wetware.AspNetCore.Dashboard;

/// <summary>The log messages of the dashboard. Event ids are unique together with the host's.</summary>
internal static partial class Log
{
    [LoggerMessage(1800, LogLevel.Information, "{Done}, as {Account} asked over HTTP from {Address}")]
    public static partial void HttpAction(ILogger logger, string done, PeerId account, IPAddress? address);
}
