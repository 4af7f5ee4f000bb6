using System.CommandLine;
using Wetware.Cli.ConsoleIO;
using Wetware.Host.Backup;

namespace Wetware.Cli.Backups;

/// <summary><c>ww verify</c>: reads a data folder or a backup completely, and reports errors.</summary>
internal static class VerifyCommand
{
    public static Command Create()
    {
        var path = new Argument<string>("path") { Description = "The data folder of a stopped node, or a backup." };
        var identity = SharedOptions.Identity();
        var command = new Command(
            "verify",
            "Check a data folder or a backup, offline. Changes nothing. The exit code is 1 if there are errors."
        )
        {
            path,
            identity,
        };
        var line = ResultLine.ByFlag(command);
        command.SetAction(parsed => Run(parsed, line, parsed.GetValue(path)!, parsed.GetValue(identity)));
        return command;
    }

    private static int Run(ParseResult parsed, ResultLine line, string path, string? identity)
    {
        if (!File.Exists(path) && !Directory.Exists(path))
        {
            throw new FileNotFoundException(null, path);
        }

        Verifier result;
        using (var progress = new ProgressLine())
        {
            result = Verifier.Verify(path, progress.Show, identity);
        }

        var sound = result.Problems.Count == 0;
        string[] lines =
        [
            .. result.Found,
            .. result.Problems.Select(static problem => "wrong     " + problem),
            sound ? "sound" : "not sound",
        ];
        line.Print(
            parsed,
            new
            {
                sound,
                found = result.Found,
                problems = result.Problems,
            },
            string.Join(Environment.NewLine, lines)
        );
        return sound ? ExitCode.Success : ExitCode.Failure;
    }
}
