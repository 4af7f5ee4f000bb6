using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Reflection;

namespace Wetware.Core;

/// <summary>
/// The only source of traces and the only meter of all Wetware packages. Both have the same name, to which an exporter subscribes. Names,
/// units and attributes are listed in docs/reference/telemetry.md. Without a listener, nothing is measured and nothing is allocated.
/// </summary>
public static class WetwareTelemetry
{
    /// <summary>The name of the <see cref="ActivitySource"/> and of the <see cref="Meter"/>.</summary>
    public const string Name = "Wetware";

    /// <summary>The version of the product, without the commit that it was built from.</summary>
    internal static string Version { get; } = Build()[0];

    /// <summary>The commit that the product was built from; empty if it was built outside a repository.</summary>
    internal static string Commit { get; } = Build() is [_, var commit, ..] ? commit : "";

    /// <summary>Makes the spans.</summary>
    internal static ActivitySource Activities { get; } = new(Name, Version);

    /// <summary>Makes the instruments.</summary>
    internal static Meter Meter { get; } = new(Name, Version);

    /// <summary>The bucket boundaries that OpenTelemetry's semantic conventions advise for durations in seconds.</summary>
    internal static InstrumentAdvice<double> Seconds { get; } =
        new() { HistogramBucketBoundaries = [0.005, 0.01, 0.025, 0.05, 0.075, 0.1, 0.25, 0.5, 0.75, 1, 2.5, 5, 7.5, 10] };

    private static string[] Build() =>
        typeof(WetwareTelemetry).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion.Split('+')
        ?? ["0"];
}
