using System.CommandLine;
using System.Text;
using Wetware.Cli.ConsoleIO;
using Wetware.Core.Files;
using Wetware.Linearizability;

namespace Wetware.Cli.Histories;

/// <summary>
/// <c>ww check</c>: decides whether a recorded history is linearizable. Exit code 1 means only that the history is not linearizable, never
/// that the command failed.
/// </summary>
internal sealed class CheckCommand
{
    private readonly Argument<string> _history = new("history")
    {
        Description = "A file in JSON Lines, a JSON array, Jepsen's EDN or Jepsen's text log; - for standard input.",
    };

    private readonly Option<string> _model = new("--model") { Description = "The object that the calls use.", Required = true };
    private readonly Option<string?> _html = new("--html") { Description = "Write a timeline into this file.", HelpName = "file" };

    private readonly Option<double?> _time = Durations.Seconds(
        "--time-limit",
        "The longest time to read, search and explain, such as 90s or 10m. [default: 1m of search]"
    );

    private readonly Option<ulong> _memory = SharedOptions.Limit(
        "--memory-limit",
        "The most memory for the history and the search. [default: 1GiB for the search]",
        "size"
    );

    private readonly Option<string?> _initial = new("--initial")
    {
        Description = "The object's first value, in JSON or EDN. [default: null, 0 or empty]",
        HelpName = "value",
    };

    private readonly Option<bool?> _independent = new("--independent")
    {
        Description = "Each value is [key, value], and each key an object of its own. [default: detected]",
    };

    private readonly Option<string> _failedSwap = new Option<string>("--failed-cas")
    {
        Description = "Whether a cas that fails without an error has found another value. [default: mismatch in a text log, else ignored]",
    }.AcceptOnlyFromAmong("ignored", "mismatch");

    private readonly Option<string> _nullRead = new Option<string>("--null-read")
    {
        Description = "What a register's read of null means. [default: value]",
    }.AcceptOnlyFromAmong("value", "unknown");

    private readonly Option<string> _order = new Option<string>("--order")
    {
        Description = "What orders the events, if their times contradict their lines.",
    }.AcceptOnlyFromAmong("lines", "time");

    public static Command Create()
    {
        var check = new CheckCommand();
        check._model.AcceptOnlyFromAmong([.. HistoryFile.Models]);
        var command = new Command(
            "check",
            "Check a recorded history for linearizability, without a node. Exit codes: 0 linearizable, 1 not linearizable, 2 bad input, "
                + "4 no such file, 6 undecided within the limits or without a known outcome."
        )
        {
            check._history,
            check._model,
            check._html,
            check._time,
            check._memory,
            check._initial,
            check._independent,
            check._failedSwap,
            check._nullRead,
            check._order,
        };
        var line = new ResultLine(command);

        // Reading standard input cannot be cancelled, so an interruption does not wait for it.
        command.SetAction((parsed, token) => Task.Run(() => check.Run(parsed, line, token), token).WaitAsync(token));
        return command;
    }

    private static TextFileReader Open(string path) =>
        path == "-"
            ? new(Console.OpenStandardInput(), "standard input")
            : new(new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite), path);

    /// <summary>
    /// Reads a history file. Returns null if the input blocks beyond the time limit, which the parser cannot notice while it waits in a
    /// read.
    /// </summary>
    private static HistoryFile? Read(string path, HistoryOptions meaning, CancellationToken cancellationToken)
    {
        var reading = Task.Run(
            () =>
            {
                using var text = Open(path);
                return HistoryFile.ReadWith(text, meaning, cancellationToken);
            },
            cancellationToken
        );
        var patience = meaning.Timeout is { } limit ? int.CreateSaturating(limit.TotalMilliseconds + 1000) : Timeout.Infinite;
        return Task.WaitAny([reading], patience, cancellationToken) < 0 ? null : reading.GetAwaiter().GetResult();
    }

    private static CheckOptions BudgetsOf(HistoryOptions limits) =>
        new()
        {
            Timeout = limits.Timeout ?? CheckOptions.Default.Timeout,
            MemoryBytesMax = limits.MemoryBytesMax ?? CheckOptions.Default.MemoryBytesMax,
        };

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

        var meaning = new HistoryOptions
        {
            Timeout = seconds is null ? null : TimeSpan.FromSeconds(seconds.Value),
            MemoryBytesMax = parsed.GetValue(_memory) is > 0 and var bytes ? long.CreateSaturating(bytes) : null,
            Initial = parsed.GetValue(_initial),
            HasIndependentKeys = parsed.GetValue(_independent),
            FailedSwapIsMismatch = parsed.GetValue(_failedSwap) is { } swap ? swap == "mismatch" : null,
            NullReadIsUnknown = parsed.GetValue(_nullRead) is { } read ? read == "unknown" : null,
            IsOrderedByTime = parsed.GetValue(_order) is { } order ? order == "time" : null,
        };
        try
        {
            if (Read(path, meaning, cancellationToken) is not { } file)
            {
                return Commands.Complain("undecided: the history was not read within --time-limit", ExitCode.Undecided);
            }

            var result = file.Check(parsed.GetValue(_model)!, BudgetsOf(meaning), cancellationToken);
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
                    known = result.Counts.Known,
                    failed = result.Counts.Failed,
                    unknown = result.Counts.Unknown,
                    overlapping = result.Counts.Overlapping,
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
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return Complain(failure.Message);
        }
    }

    private static int Complain(string line) => Commands.Complain(Printable.Of(line), ExitCode.Usage);
}
