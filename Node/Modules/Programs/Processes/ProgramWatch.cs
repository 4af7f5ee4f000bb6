using System.Diagnostics;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Protocol.Wire;

namespace Wetware.Host.Services.Processes;

/// <summary>Telemetry for one run of a program: a span below the call that started it, and a duration.</summary>
internal readonly struct ProgramWatch : IDisposable
{
    private readonly Activity? _span;
    private readonly long _started;

    private ProgramWatch(Activity? span) => (_span, _started) = (span, Stopwatch.GetTimestamp());

    /// <summary>Starts the measurement for a program that has just started.</summary>
    public static ProgramWatch Begin(Cid cid, uint pid, uint parent)
    {
        var span = WetwareTelemetry.Activities.StartActivity("program.run");
        if (span is { IsAllDataRequested: true })
        {
            span.SetTag("wetware.program.cid", cid.ToString());
            span.SetTag("wetware.program.pid", (long)pid);
            span.SetTag("wetware.program.parent_pid", (long)parent);
        }

        return new ProgramWatch(span);
    }

    /// <summary>Records the end of the program.</summary>
    public void End(in ProcessEnd end)
    {
        var ending = SpanErrors.Word(end.Ending);
        Metrics.ProgramDuration.Record(
            Stopwatch.GetElapsedTime(_started).TotalSeconds,
            new KeyValuePair<string, object?>("wetware.program.ending", ending)
        );
        _span?.SetTag("wetware.program.ending", ending);
        _span?.SetTag("process.exit.code", (long)end.ExitCode);
        if (end.Ending != Ending.Exited || end.ExitCode != 0)
        {
            _span.Fail(end.Ending == Ending.Exited ? "exit_code" : ending, end.Reason);
        }
    }

    public void Dispose() => _span?.Dispose();
}
