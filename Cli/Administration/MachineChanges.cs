using System.CommandLine;
using System.Text.Json;
using Wetware.Cli.Changes;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Client;
using Wetware.Protocol.Machines;

namespace Wetware.Cli.Administration;

/// <summary>The commands of <c>ww machine</c> that change an application's replicated state machine.</summary>
internal static class MachineChanges
{
    /// <summary>Makes a change, and returns what to print.</summary>
    private delegate Task<string> Change(ParseResult parsed, MachineClient machines, string name, CancellationToken stop);

    public static Command Upgrade() =>
        Of(
            new("upgrade", "Switch a machine to the version that its build holds back. Older builds cannot run it afterwards."),
            static async (_, machines, name, stop) =>
            {
                await machines.UpgradeAsync(name, stop).ConfigureAwait(false);
                return $"machine '{name}' has version {(await FindAsync(machines, name, stop).ConfigureAwait(false))?.Version}";
            }
        );

    public static Command Rename()
    {
        var newName = new Argument<string>("new-name") { Description = "Its new name, which no build may register yet." };
        var command = Of(
            new("rename", "Give a machine a new name. The former one works too, until 'ww machine rm' removes it."),
            async (parsed, machines, name, stop) =>
            {
                await machines.RenameAsync(name, parsed.GetRequiredValue(newName), stop).ConfigureAwait(false);
                return $"renamed machine '{name}' to '{parsed.GetValue(newName)}'";
            }
        );
        command.Add(newName);
        return command;
    }

    public static Command Remove()
    {
        var name = new Argument<string>("name") { Description = "The machine." };
        var command = new Command("rm", "Delete a machine that no member registers, or only the former name of a renamed one.") { name };
        var line = new ResultLine(command);
        var change = new ChangeOptions(command, line, ChangeOptions.Yes("Delete its state for good."));
        return ConnectOptions.Connected(command, async (parsed, client, timeout, stop) =>
        {
            var machines = client.Session.Machines;
            var given = parsed.GetRequiredValue(name);
            var machine = await RequestTimeout.WithinAsync(timeout, limit => FindAsync(machines, given, limit), stop);
            if (change.Require(parsed, DryRunClient.OfMachine(given, exists: machine?.Name == given)))
            {
                var result = await RequestTimeout.WithinAsync(timeout, RemoveAsync, stop);
                line.Print(
                    parsed,
                    new
                    {
                        machine = given,
                        change = command.Name,
                        result,
                    },
                    Printable.Of(result)
                );
            }

            async Task<string> RemoveAsync(CancellationToken limit)
            {
                await machines.RemoveAsync(given, limit);
                return machine?.FormerName == given
                    ? $"removed the former name '{given}' of machine '{machine.Name}'"
                    : $"removed machine '{given}'";
            }
        });
    }

    public static Command Accept() =>
        Of(
            new(
                "accept",
                "Give all replicas of a machine one state: that of a replica that still answers, or else that of the node at --join. What only the others have is lost."
            ),
            static async (_, machines, name, stop) =>
            {
                await machines.AcceptAsync(name, stop).ConfigureAwait(false);
                return $"all replicas of machine '{name}' take the state of one, and drop their own";
            }
        );

    private static async Task<MachineInfo?> FindAsync(MachineClient machines, string name, CancellationToken stop) =>
        (await machines.ListAsync(stop).ConfigureAwait(false)).FirstOrDefault(one => one.Name == name || one.FormerName == name);

    private static Command Of(Command command, Change change)
    {
        var name = new Argument<string>("name") { Description = "The machine." };
        var json = SharedOptions.Json();
        command.Add(name);
        command.Add(json);
        return ConnectOptions.Connected(command, async (parsed, client, timeout, stop) =>
        {
            var done = RequestTimeout.WithinAsync(
                timeout,
                limit => change(parsed, client.Session.Machines, parsed.GetRequiredValue(name), limit),
                stop
            );
            var result = await done.ConfigureAwait(false);
            Console.WriteLine(
                parsed.GetValue(json)
                    ? JsonSerializer.Serialize(
                        new
                        {
                            machine = parsed.GetValue(name),
                            change = command.Name,
                            result,
                        }
                    )
                    : Printable.Of(result)
            );
        });
    }
}
