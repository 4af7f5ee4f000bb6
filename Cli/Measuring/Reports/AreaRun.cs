using System.Runtime.InteropServices;

namespace Wetware.Measuring.Reports;

/// <summary>One run of an area (a subcommand of <c>bench</c>). A history file stores each run as one line of JSON.</summary>
internal sealed record AreaRun(
    string Command,
    DateTimeOffset Began,
    string Machine,
    string Versions,
    string Load,
    int ExitCode,
    IReadOnlyList<string> Output
)
{
    /// <summary>The conditions of a run that begins now on this host.</summary>
    public static AreaRun Begin(string line, string version)
    {
        var load = SystemLines("/proc/loadavg").FirstOrDefault("unknown").Split(' ')[0];
        var model = SystemLines("/proc/cpuinfo").FirstOrDefault(static one => one.StartsWith("model name", StringComparison.Ordinal));
        var machine =
            $"{model?.Split(':')[1].Trim() ?? $"{RuntimeInformation.OSArchitecture}"}, {Environment.ProcessorCount} cores, "
            + $"{GC.GetGCMemoryInfo().TotalAvailableMemoryBytes >> 30} GiB, {RuntimeInformation.OSDescription}";
        return new(line, DateTimeOffset.UtcNow, machine, $"Wetware {version}, {RuntimeInformation.FrameworkDescription}", load, 0, []);
    }

    private static string[] SystemLines(string file) => File.Exists(file) ? File.ReadAllLines(file) : [];
}
