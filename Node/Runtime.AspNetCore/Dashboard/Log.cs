using System.Net;
using Microsoft.Extensions.Logging;
using Wetware.Core;

namespace Wetware.AspNetCore.Dashboard;

/// <summary>The log messages of the dashboard. Event ids do not overlap with those of the node.</summary>
internal static partial class Log
{
    [LoggerMessage(1800, LogLevel.Information, "{Done}, as {Account} asked over HTTP from {Address}")]
    public static partial void HttpAction(ILogger logger, string done, PeerId account, IPAddress? address);
}
