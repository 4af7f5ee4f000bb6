using System.CommandLine;
using Wetware.Cli.Changes;
using Wetware.Cli.ConsoleIO;
using Wetware.Host;
using Wetware.Host.Control.Changes;
using Wetware.Protocol.Changes;

namespace Wetware.Cli.Backups;

/// <summary><c>ww recover</c>: creates a new cluster from the data of one remaining node. Works offline.</summary>
internal static class RecoverCommand
{
    public static Command Create()
    {
        var data = new Option<string>("--data-folder", "-d", "--data")
        {
            Description = "Data folder of a remaining node, which must be stopped. If there are several, name the others with --with.",
            HelpName = "folder",
            Required = true,
        };
        var with = new Option<string[]>("--with")
        {
            Description = "Data folder of another remaining node, for the groups of which it has more. Can be repeated.",
            HelpName = "folder",
        };
        var yes = new Option<bool>("--yes") { Description = "Do not ask for confirmation." };
        var (ns, identity) = (SharedOptions.Namespace(), SharedOptions.Identity());
        var command = new Command(
            "recover",
            "Create a new cluster from the data of one node, when a majority of the voters is lost permanently: 2 of 3, or 3 of 5. "
                + "Prints what it finds and what may be lost, and asks for confirmation. The old log is kept."
        )
        {
            data,
            with,
            identity,
            ns,
            yes,
        };
        var result = ResultLine.ByFlag(command);
        var change = new ChangeOptions(command, result, ChangeOptions.Force("the folder is that of a removed member"));
        command.SetAction(parsed =>
        {
            var (folder, others) = (parsed.GetValue(data)!, parsed.GetValue(with) ?? []);
            if (others.Contains(""))
            {
                throw new Core.WetwareOptionsException("--with needs a folder");
            }

            if (others.Prepend(folder).FirstOrDefault(static one => !Path.Exists(one)) is { } missing)
            {
                throw new FileNotFoundException(null, missing);
            }

            using var recovery = ClusterRecovery.Open(folder, parsed.GetValue(identity), parsed.GetValue(ns)!);
            foreach (
                var other in others
                    .Prepend(folder)
                    .DistinctBy(static one => Path.TrimEndingDirectorySeparator(Path.GetFullPath(one)))
                    .Skip(1)
            )
            {
                recovery.Include(other);
            }

            recovery.RequireRoom();
            var assessment = recovery.Assess();
            if (change.IsDry(parsed))
            {
                change.Show(parsed, assessment);
                return;
            }

            if (assessment.IsDangerous && !change.IsConfirmed(parsed))
            {
                throw new CommandException(Refusal.Of(assessment, "--force"));
            }

            Run(recovery, assessment, parsed.GetValue(yes), result.IsJson(parsed) ? Console.Error : Console.Out);
            result.Print(
                parsed,
                new
                {
                    peer = recovery.Peer.ToString(),
                    dataFolder = folder,
                    oldLogFolder = recovery.KeptFolder,
                }
            );
        });
        return command;
    }

    private static void Run(ClusterRecovery recovery, Assessment assessment, bool isAgreed, TextWriter output)
    {
        var voters = recovery.Voters.Count;
        var lost = voters - (voters / 2);
        output.WriteLine(
            $"""
            peer {recovery.Peer}, {(voters == 1 ? "the only voter" : $"one of {voters} voters")}
            It has everything up to entry {recovery.Last}; up to {recovery.Committed} is known to be committed.
            """
        );
        foreach (var effect in assessment.Effects)
        {
            output.WriteLine(ChangeOptions.Line(effect));
        }

        if (recovery.Groups > 1)
        {
            output.WriteLine(
                $"The cluster has {recovery.Groups} groups. Each continues from its longest log in the given folders, so name all "
                    + "that remain with --with. What follows applies to each group and its own voters."
            );
        }

        if (voters > 1)
        {
            output.WriteLine(
                $"""

                A new cluster will start with this node as its only member, and with all its data.
                - Data that other nodes acknowledged, but this node never received, is lost.
                - Operations in progress during the failure may take effect, although no client got a confirmation.
                - The old data folders of the other nodes must never be used again, because with them the old cluster could continue.
                Continue only if at least {lost} of the {voters} voters are lost permanently.
                If they can come back, start them instead. Then nothing is lost.
                """
            );
        }
        else
        {
            output.WriteLine(
                "\nThe node will start with a new log that contains all this data. That is only necessary if it cannot start."
            );
        }

        if (!isAgreed)
        {
            output.Write("\nType yes to continue: ");
            if (Console.ReadLine()?.Trim() != "yes")
            {
                throw new CommandException("nothing was changed");
            }
        }

        recovery.Run(force: assessment.IsDangerous);
        output.WriteLine(
            $"""

            Done. The old log is in {recovery.KeptFolder}. Delete it when nothing is missing.
            Start this node as before; other nodes join it with --join and empty data folders.
            """
        );
    }
}
