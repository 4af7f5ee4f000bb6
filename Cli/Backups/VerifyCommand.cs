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
        command.SetAction(parsed => Run(parsed.GetValue(path)!, parsed.GetValue(identity)));
        return command;
    }

    private static int Run(string path, string? identity)
    {
        if (!File.Exists(path) && !Directory.Exists(path))
        {
            throw new FileNotFoundException(null, path);
        }

        Verifier result;
        using (var progress = new ProgressLine())
        {
            var started = TimeProvider.System.GetTimestamp();
            result = Verifier.Verify(
                path,
                (what, done, total) => progress.Show(what, done, total, TimeProvider.System.GetElapsedTime(started)),
                identity
            );
        }

        foreach (var line in result.Found)
        {
            Console.WriteLine(line);
        }

        foreach (var problem in result.Problems)
        {
            Console.WriteLine("wrong     " + problem);
        }

        Console.WriteLine(result.Problems.Count == 0 ? "sound" : "not sound");
        return result.Problems.Count == 0 ? ExitCode.Success : ExitCode.Failure;
    }
}
