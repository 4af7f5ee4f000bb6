using System.CommandLine;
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
        command.SetAction(parsed => Run(parsed.GetValue(file)!, node.Read(parsed)));
        return command;
    }

    private static int Run(string file, WetwareOptions options)
    {
        (ulong Index, int MissingBlobs) restored;
        using (var progress = new ProgressLine())
        {
            var started = TimeProvider.System.GetTimestamp();
            restored = Restorer.Run(file, options, (done, total) =>
                progress.Show("written", done, total, TimeProvider.System.GetElapsedTime(started))
            );
        }

        Console.WriteLine($"restored index {restored.Index} into {options.DataFolder}; start the node with the same options");
        if (restored.MissingBlobs > 0)
        {
            Console.Error.WriteLine(
                $"ww: the backup lacks the content of {restored.MissingBlobs} pinned blobs; add them again, or remove their pins"
            );
        }

        if (options.Authority is not null || options.Allow.Count > 0)
        {
            Console.Error.WriteLine("ww: the revocations and the policy are those of the backup; repeat later ones before clients connect");
        }

        return ExitCode.Success;
    }
}
