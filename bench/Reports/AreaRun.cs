namespace Wetware.Bench.Reports;

/// <summary>One run of an area, which is one line of a history file.</summary>
internal sealed record AreaRun(
    string Command,
    DateTimeOffset Began,
    string Machine,
    string Versions,
    string Load,
    int ExitCode,
    IReadOnlyList<string> Output
);
