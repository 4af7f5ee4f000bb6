using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Core;

namespace Wetware.Client.Hosting;

/// <summary>
/// Writes the failures of a session that no caller receives, such as those of its consumers, to the logger of its node or host.
/// </summary>
internal static partial class SessionLog
{
    /// <summary>Returns a value for <see cref="SessionOwner.Log"/>.</summary>
    public static Action<WetwareException>? For(ILogger logger) =>
        logger is NullLogger
            ? null
            : failure =>
            {
                if (failure is MessageException { IsDead: true })
                {
                    Died(logger, failure.InnerException, failure.Message);
                }
                else
                {
                    Failed(logger, (failure as MessageException)?.InnerException, failure.Message);
                }
            };

    [LoggerMessage(3105, LogLevel.Error, "{Reason}")]
    private static partial void Died(ILogger logger, Exception? failure, string reason);

    [LoggerMessage(3103, LogLevel.Warning, "{Reason}")]
    private static partial void Failed(ILogger logger, Exception? failure, string reason);
}
