using System.Diagnostics.Metrics;
using Wetware.Core;

namespace Wetware.Host.Services.Processes;

/// <summary>The metrics of programs.</summary>
internal static class Metrics
{
    public static Histogram<double> ProgramDuration { get; } =
        WetwareTelemetry.Meter.CreateHistogram(
            "wetware.program.duration",
            "s",
            "Duration of programs, by how they ended.",
            tags: null,
            new InstrumentAdvice<double> { HistogramBucketBoundaries = [0.001, 0.01, 0.1, 1, 10, 60, 600, 3_600, 86_400] }
        );

    public static Counter<long> OutputsLost { get; } =
        WetwareTelemetry.Meter.CreateCounter<long>(
            "wetware.program.outputs_lost",
            "{stream}",
            "Output streams of programs that lost their reader."
        );
}
