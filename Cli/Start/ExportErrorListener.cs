using System.Diagnostics.Tracing;
using System.Globalization;
using Microsoft.Extensions.Logging;

namespace Wetware.Cli.Start;

/// <summary>
/// Logs why telemetry does not reach its collector, because OpenTelemetry's libraries do not. At most one line per minute.
/// </summary>
internal sealed class ExportErrorListener(ILogger logger) : EventListener
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMinutes(1);
    private long _loggedAt;

    protected override void OnEventSourceCreated(EventSource eventSource)
    {
        if (eventSource.Name.StartsWith("OpenTelemetry-", StringComparison.Ordinal))
        {
            EnableEvents(eventSource, EventLevel.Error);
        }
    }

    protected override void OnEventWritten(EventWrittenEventArgs eventData)
    {
        var last = Interlocked.Read(ref _loggedAt);
        if (last != 0 && TimeProvider.System.GetElapsedTime(last) < s_pause)
        {
            return;
        }

        if (Interlocked.CompareExchange(ref _loggedAt, TimeProvider.System.GetTimestamp(), last) == last)
        {
            var text = string.Format(CultureInfo.InvariantCulture, eventData.Message ?? "{0}", [.. eventData.Payload ?? []]);
            // The rest is a stack trace.
            Log.ExportFailed(logger, text.ReplaceLineEndings("\n").Split('\n')[0]);
        }
    }
}
