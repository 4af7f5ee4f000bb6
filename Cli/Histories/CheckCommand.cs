using System.CommandLine;
using System.Text;
using Wetware.Cli.ConsoleIO;
using Wetware.Linearizability;

namespace Wetware.Cli.Histories;

/// <summary><c>ww check</c>: decides whether a recorded history is linearizable. Exit code 1 has no other meaning here.</summary>
internal sealed class CheckCommand
{
    private readonly Argument<string> _history = new("history")
    {
        Description = "A file in JSON Lines, Jepsen's EDN or Jepsen's text log; - for standard input.",
    };

    private readonly Option<string> _model = new("--model") { Description = "The object that the calls use.", Required = true };
    private readonly Option<string?> _html = new("--html") { Description = "Write a timeline into this file.", HelpName = "file" };

    private readonly Option<double?> _time = Durations.Seconds("--time-limit", "The longest search, such as 90s or 10m. [default: 1m]");

    private readonly Option<ulong> _memory = SharedOptions.Limit(
        "--memory-limit",
        "The most memory for the search. [default: 1GiB]",
        "size"
    );

    public static Command Create()
    {
        var check = new CheckCommand();
        check._model.AcceptOnlyFromAmong([.. HistoryFile.Models]);
        var command = new Command(
            "check",
            "Check a recorded history for linearizability, without a node. Exit codes: 0 linearizable, 1 not linearizable, 2 bad input, "
                + "4 no such file, 6 undecided within the limits."
        )
        {
            check._history,
            check._model,
            check._html,
            check._time,
            check._memory,
        };
        var line = new ResultLine(command);

        // Reading standard input cannot be cancelled, so an interruption does not wait for it.
        command.SetAction((parsed, token) => Task.Run(() => check.Run(parsed, line, token), token).WaitAsync(token));
        return command;
    }

    private static DecodingReader Open(string path) =>
        path == "-"
            ? new(Console.OpenStandardInput(), "standard input")
            : new(new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite), path);

    private int Run(ParseResult parsed, ResultLine line, CancellationToken cancellationToken)
    {
        var (path, html, seconds) = (parsed.GetValue(_history)!, parsed.GetValue(_html), parsed.GetValue(_time));
        var mistake =
            seconds <= 0 ? "--time-limit must be above 0"
            : path.Length == 0 || html is "" ? "the name of a file is empty"
            : Directory.Exists(path) ? $"{path} is a folder, not a file"
            : html is not null && Path.GetFullPath(html) == Path.GetFullPath(path) ? "--html would overwrite the history"
            : null;
        if (mistake is not null)
        {
            return Complain(mistake);
        }

        if (path != "-")
        {
            InputFiles.Require(path);
        }

        var options = new CheckOptions
        {
            Timeout = seconds is null ? CheckOptions.Default.Timeout : TimeSpan.FromSeconds(seconds.Value),
            MemoryBytesMax = parsed.GetValue(_memory) is > 0 and var bytes
                ? long.CreateSaturating(bytes)
                : CheckOptions.Default.MemoryBytesMax,
        };
        try
        {
            using var text = Open(path);
            var file = HistoryFile.Read(text, cancellationToken);
            var result = file.Check(parsed.GetValue(_model)!, options, cancellationToken);
            var (verdict, code) = result.Verdict switch
            {
                Verdict.Linearizable => ("linearizable", ExitCode.Success),
                Verdict.NotLinearizable => ("not-linearizable", ExitCode.Failure),
                _ => ("undecided", ExitCode.Undecided),
            };
            var lines = result.Counterexample.Select(file.LineOf).ToArray();
            line.Print(
                parsed,
                new
                {
                    verdict,
                    operations = result.Operations,
                    lines,
                    explanation = result.Explanation,
                },
                result.Explanation
            );
            if (html is not null)
            {
                using var page = new StreamWriter(html, append: false, Encoding.UTF8);
                result.WriteHtml(page);
            }

            return code;
        }
        catch (HistoryFormatException failure)
        {
            return Complain($"{(path == "-" ? "standard input" : path)}, {failure.Message}");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return Complain(failure.Message);
        }
    }

    private static int Complain(string line) => Commands.Complain(Printable.Of(line), ExitCode.Usage);
}
