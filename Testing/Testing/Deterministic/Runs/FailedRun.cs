namespace Wetware.Testing.Deterministic.Runs;

/// <summary>A failed run, and its report.</summary>
internal sealed record FailedRun(RunPlan Plan, RunResult Result, Repetition Repetition = Repetition.NotTried)
{
    private const int ShownItemsMax = 30;
    private const int ShownLinesMax = 20;

    public string[] Ids => [.. Result.Items.Select(static item => item.Id)];

    public bool IsRepeatedBy(RunResult other) => other.Run == Result.Run && other.Cause == Result.Cause;

    public SimulationException ToException(int generated, string? folder)
    {
        var items = Result.Items;
        var stack = Result.Text.IndexOf("\n   at ", StringComparison.Ordinal) is >= 0 and var at ? at : Result.Text.Length;
        string[] lines =
        [
            Result.Text[..stack].TrimEnd(),
            .. Section("the application's last lines and the faults:", Result.ApplicationLog),
            .. Section("refused connections:", Result.Refusals),
            .. Section("thrown:", Result.Text[stack..]),
            FormattableString.Invariant(
                $"seed {Plan.Seed}, after {Result.Run.Elapsed.TotalSeconds:F3} virtual seconds, with {items.Length} of {generated} generated calls and faults"
            ),
            .. items
                .OrderByDescending(static item => item.IsFault)
                .Take(ShownItemsMax)
                .Select(static item => $"  {(item.IsFault ? "" : "generated: ")}{item.Text}"),
            "the log ends:",
            .. Result
                .Log.Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Where(static line => !IsStackFrame(line))
                .TakeLast(ShownLinesMax),
            .. Save(folder),
            $"schedule {Result.Run.Schedule:x16}"
                + Repetition switch
                {
                    Repetition.Exact => ", the same in a second process",
                    Repetition.OnlyAfterOtherRuns =>
                        ": a fresh process does NOT fail so. Earlier runs have left state behind; look for static fields, such as those of a package",
                    Repetition.Nondeterministic =>
                        ": fresh processes have OTHER schedules. Something escapes, such as native code or a real file",
                    _ => "",
                },
            $"replay: set Replay = \"{Plan}\" in the options, or WW_REPLAY={Plan}",
        ];
        return new(Result.Problem!.Value, string.Join('\n', lines))
        {
            Seed = Plan.Seed,
            Replay = Plan.ToString(),
            Log = Result.Log,
            Calls = items.Count(static item => !item.IsFault),
            Faults = items.Count(static item => item.IsFault),
        };
    }

    /// <summary>Whether a line of the log is part of a stack trace. A logger may have indented it, after the time and the host.</summary>
    private static bool IsStackFrame(string line) =>
        line.Contains("   at ", StringComparison.Ordinal) && line.Contains('(', StringComparison.Ordinal);

    private static string[] Section(string title, string text) => text.Trim('\n') is { Length: > 0 } body ? [title, body] : [];

    /// <summary>Writes the log and the timeline, and returns the lines that name their files.</summary>
    public string[] Save(string? folder)
    {
        if (folder is null)
        {
            return [];
        }

        try
        {
            var stem = Path.Combine(Directory.CreateDirectory(folder).FullName, $"{Plan.Seed}-{Result.Run.Schedule:x16}");
            File.WriteAllText($"{stem}.log", Result.Log);
            if (Result.Timeline is null)
            {
                return [$"log: {stem}.log"];
            }

            File.WriteAllText($"{stem}.html", Result.Timeline);
            return [$"log: {stem}.log", $"timeline: {stem}.html"];
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return [$"no log file: {failure.Message}"];
        }
    }
}
