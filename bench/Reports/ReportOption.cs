using System.CommandLine;
using System.Text.RegularExpressions;
using Wetware.Measuring.Reports;

namespace Wetware.Bench.Reports;

/// <summary>Gives a command the option <c>--report</c>, which also writes its output as a page.</summary>
internal static partial class ReportOption
{
    /// <summary>Sets the action of a command. A failed check ends it with one line and exit code 1, and is in the report.</summary>
    public static Command WithReport(this Command command, Func<ParseResult, CancellationToken, Task> run, string? defaultPath = null)
    {
        var report = new Option<FileInfo?>("--report")
        {
            Description = "The HTML page to write.",
            DefaultValueFactory = defaultPath is null ? null : _ => new(defaultPath),
        };
        command.Add(report);
        command.SetAction(
            async (parsed, stop) =>
            {
                try
                {
                    var line = string.Join(
                        ' ',
                        parsed.Tokens.Select(static token => token.Value.Contains(' ') ? $"'{token.Value}'" : token.Value)
                    );
                    line = Passwords().Replace(line, "***");
                    await (parsed.GetValue(report) is { } file ? RecordAsync(line, file, () => run(parsed, stop)) : run(parsed, stop));
                    return 0;
                }
                catch (Exception failure)
                    when (failure is InvalidDataException or TimeoutException or IOException or UnauthorizedAccessException)
                {
                    await Console.Error.WriteLineAsync($"bench: {failure.Message}", CancellationToken.None);
                    return 1;
                }
                catch (Exception failure) when (!stop.IsCancellationRequested)
                {
                    // The client of each rival has its own exceptions. Their stack trace shows which system has failed.
                    await Console.Error.WriteLineAsync($"{failure}\nbench: {failure.Message}", CancellationToken.None);
                    return 1;
                }
            }
        );
        return command;
    }

    /// <summary>A report is passed on, and the address of a server can have a password or token.</summary>
    [GeneratedRegex(@"(?<=://)[^/ ]+(?=@)|(?<=password=)[^, ]+", RegexOptions.IgnoreCase, 10_000)]
    private static partial Regex Passwords();

    private static async Task RecordAsync(string line, FileInfo file, Func<Task> run)
    {
        // A path that cannot be written fails before the run.
        file.Directory!.Create();
        await File.AppendAllTextAsync(file.FullName, "");
        var record = AreaProcess.Begin(line);
        var console = Console.Out;
        await using var output = new StringWriter { NewLine = "\n" };
        Console.SetOut(output);
        try
        {
            await run();
        }
        catch (Exception failure)
        {
            record = record with { ExitCode = 1, Output = [failure.Message, ""] };
            throw;
        }
        finally
        {
            Console.SetOut(console);
            Console.Write(output);
            record = record with { Output = [.. record.Output, .. output.ToString().Split('\n')] };
            await File.WriteAllTextAsync(file.FullName, ReportPage.Render([record], []));
            await Console.Error.WriteLineAsync($"wrote {file}");
        }
    }
}
