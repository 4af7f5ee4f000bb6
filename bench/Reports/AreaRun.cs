namespace Wetware.Bench.Reports;

/// <summary>One run of an area (a subcommand of <c>bench</c>). A history file stores each run as one line of JSON.</summary>
internal sealed record AreaRun(
    string Command,
    DateTimeOffset Began,
    string Machine,
    string Versions,
    string Load,
    int ExitCode,
    IReadOnlyList<string> Output
);
