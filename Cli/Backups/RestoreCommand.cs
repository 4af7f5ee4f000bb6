using System.CommandLine;
using Wetware.Cli.Changes;
using Wetware.Cli.Configuration;
using Wetware.Cli.ConsoleIO;
using Wetware.Host;
using Wetware.Host.Backup;

namespace Wetware.Cli.Backups;

/// <summary><c>ww restore</c>: creates the data folder of a new cluster's first node from a backup.</summary>
internal static class RestoreCommand
{
    public static Command Create()
    {
        var file = new Argument<string>("file") { Description = "The backup from 'ww backup'. '-' is standard input." };
        var command = new Command(
            "restore",
            "Create the data folder of a new cluster's first node from a backup, offline. Has the options of 'ww start'. Start the node "
                + "with the same options, and join the other nodes with empty folders."
        )
        {
            file,
        };
        var node = NodeOptions.AddTo(command, SharedOptions.DefaultAddress);
        var result = ResultLine.ByFlag(command);
        var change = new ChangeOptions(command, result);
        command.SetAction(parsed =>
        {
            if (!change.IsDry(parsed))
            {
                return Run(parsed, result, parsed.GetValue(file)!, node.Read(parsed));
            }

            change.Show(parsed, Restorer.Assess(parsed.GetValue(file)!, node.Read(parsed)));
            return ExitCode.Success;
        });
        return command;
    }

    private static int Run(ParseResult parsed, ResultLine result, string file, WetwareOptions options)
    {
        RestoreReport restored;
        using (var progress = new ProgressLine())
        {
            restored = Restorer.Run(file, options, (done, total) => progress.Show("written", done, total));
        }

        var fields = new
        {
            index = restored.Index,
            dataFolder = options.DataFolder,
            advice = restored.Advice,
            warnings = restored.Warnings,
        };
        result.Print(parsed, fields, $"restored index {restored.Index} into {options.DataFolder}; {restored.Advice}");
        foreach (var warning in restored.Warnings)
        {
            Console.Error.WriteLine($"ww: {warning}");
        }

        return ExitCode.Success;
    }
}
