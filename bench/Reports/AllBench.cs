using System.CommandLine;
using System.CommandLine.Invocation;
using System.Text.Json;
using Wetware.Measuring.Reports;
using Wetware.Tooling;

namespace Wetware.Bench.Reports;

/// <summary>
/// <c>bench all</c>: runs each area (a subcommand of <c>bench</c>) in a process of its own, and collects what they print into one page.
/// </summary>
internal static class AllBench
{
    public static Command Command(Area[] areas)
    {
        var chosen = new Argument<string[]>("area")
        {
            Description = "The areas, by the names of their commands. [default: all]",
            HelpName = "area",
            Arity = ArgumentArity.ZeroOrMore,
        };
        chosen.AcceptOnlyFromAmong([.. areas.Select(static area => area.Command.Name)]);
        var report = new Option<FileInfo>("--report")
        {
            Description = "The page to write.",
            DefaultValueFactory = _ => new("artifacts/bench.html"),
        };
        var history = new Option<FileInfo?>("--history")
        {
            Description = "Compare with the last results in this file, and add the new ones.",
        };
        var minutes = new CountOption("--minutes", 120, "After this time, an area is stopped and counts as failed.", min: 1);
        var smoke = new SmokeOption();
        var command = new Command("all", "Every area against the installed rivals, as one HTML page.")
        {
            chosen,
            report,
            history,
            minutes,
            smoke,
        };
        command.SetAction(
            (parsed, stop) =>
            {
                var lines =
                    from area in areas
                    where parsed.GetValue(chosen) is [] || parsed.GetValue(chosen)!.Contains(area.Command.Name)
                    from arguments in parsed.GetValue(smoke) ? area.Smoke : [area.Full]
                    select (
                        $"{area.Command.Name} {arguments}".Trim(),
                        area.Command.Parse(arguments).Action is AsynchronousCommandLineAction
                    );
                return RunAsync(
                    lines,
                    parsed.GetValue(report)!,
                    parsed.GetValue(history),
                    TimeSpan.FromMinutes(parsed.GetValue(minutes)),
                    stop
                );
            }
        );
        return command;
    }

    private static async Task<int> RunAsync(
        IEnumerable<(string Line, bool CanCancel)> lines,
        FileInfo report,
        FileInfo? history,
        TimeSpan time,
        CancellationToken stop
    )
    {
        try
        {
            report.Directory!.Create();
            history?.Directory!.Create();
            var stored = history is { Exists: true } ? await File.ReadAllLinesAsync(history.FullName, stop) : [];
            var earlier = stored.Select(static line => JsonSerializer.Deserialize<AreaRun>(line, JsonSerializerOptions.Strict)!).ToList();
            var runs = new List<AreaRun>();
            foreach (var (line, canCancel) in lines)
            {
                // Both files are written after each area, so an interrupted run keeps its results.
                runs.Add(await AreaProcess.RunAsync(line, canCancel, time, stop));
                await File.WriteAllTextAsync(report.FullName, ReportPage.Render(runs, earlier), stop);
                if (history is not null && runs[^1].ExitCode == 0)
                {
                    await File.AppendAllLinesAsync(history.FullName, [JsonSerializer.Serialize(runs[^1])], stop);
                }
            }

            var failed = runs.Count(static run => run.ExitCode != 0);
            Console.WriteLine($"wrote {report}: {runs.Count} runs, {failed} failed");
            return failed == 0 ? 0 : 1;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or JsonException)
        {
            Console.Error.WriteLine($"bench: {(failure is JsonException ? $"{history} is not a history: " : "")}{failure.Message}");
            return 1;
        }
    }
}
