using System.Diagnostics.Tracing;
using System.Globalization;
using Microsoft.Extensions.Logging;
using Wetware.Host.Platform.Net;

namespace Wetware.Cli.Start;

/// <summary>
/// Logs why telemetry does not reach its collector, because OpenTelemetry's libraries do not. At most one line per minute.
/// </summary>
internal sealed class ExportErrorListener(ILogger logger) : EventListener
{
    private readonly LogThrottle _throttle = new(linesAtOnce: 1, secondsEach: 60, TimeProvider.System);

    protected override void OnEventSourceCreated(EventSource eventSource)
    {
        if (eventSource.Name.StartsWith("OpenTelemetry-", StringComparison.Ordinal))
        {
            EnableEvents(eventSource, EventLevel.Error);
        }
    }

    protected override void OnEventWritten(EventWrittenEventArgs eventData)
    {
        if (_throttle.TryTake(out _))
        {
            var text = string.Format(CultureInfo.InvariantCulture, eventData.Message ?? "{0}", [.. eventData.Payload ?? []]);
            // Log only the first line. The rest is a stack trace.
            Log.ExportFailed(logger, text.ReplaceLineEndings("\n").Split('\n')[0]);
        }
    }
}
