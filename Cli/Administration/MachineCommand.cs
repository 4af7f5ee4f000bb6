using System.CommandLine;
using System.Text.Json;
using Wetware.AspNetCore.Display;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Core;
using Wetware.Protocol.Health;
using Wetware.Protocol.Machines;

namespace Wetware.Cli.Administration;

/// <summary><c>ww machine</c>: shows and changes the replicated state machines of applications.</summary>
internal static class MachineCommand
{
    public static Command Create() =>
        new("machine", "Show, upgrade, rename and remove the replicated state machines of applications.")
        {
            List(),
            MachineChanges.Upgrade(),
            MachineChanges.Rename(),
            MachineChanges.Remove(),
            MachineChanges.Accept(),
        };

    /// <summary>Formats the machines as the lines of a table, with a header.</summary>
    public static IEnumerable<string> Table(IReadOnlyList<MachineInfo> machines)
    {
        string[][] rows =
        [
            ["MACHINE", "GROUP", "VERSION", "COMMANDS", "REPLICAS", "STATE"],
            .. machines.Select(static machine =>
                (string[])
                    [
                        Printable.Of(machine.Name),
                        $"{machine.Group}",
                        $"{machine.Version}",
                        machine.Version == 0 || machine.Replicas.Any(static one => one.Applied > LogIndex.Zero || one.Commands > 0)
                            ? $"{MachineDisplay.Commands(machine)}"
                            : "unknown",
                        string.Join(' ', machine.Replicas.Select(static replica => $"{replica.Node}{(replica.IsLeader ? "*" : "")}")),
                        Printable.Of(MachineDisplay.State(machine)),
                    ]
            ),
        ];
        return TextTable.Lines(rows);
    }

    private static bool IsDown(MachineReplicaInfo replica) =>
        replica
            is { Condition: ConditionKind.MachineUnregistered }
                or { Severity: >= ConditionSeverity.Error, Condition: not ConditionKind.MachineBehind };

    private static Command List()
    {
        var json = SharedOptions.Json();
        var command = new Command(
            "ls",
            "List the machines: group, version, commands, replicas with a star for the leader, state. Fails if no replica of one works."
        )
        {
            json,
        };
        return ConnectOptions.Connected(command, async (parsed, client, timeout, stop) =>
        {
            var machines = await RequestTimeout.WithinAsync(timeout, client.Session.Machines.ListAsync, stop).ConfigureAwait(false);
            foreach (
                var line in parsed.GetValue(json)
                    ? machines.Select(static one => JsonSerializer.Serialize(MachineDisplay.Row(one)))
                    : Table(machines)
            )
            {
                Console.WriteLine(line);
            }

            if (machines.FirstOrDefault(static one => one.Version > 0 && one.Replicas.All(IsDown)) is { } down)
            {
                throw new WetwareException(
                    FailureReason.Unavailable,
                    $"no replica of machine '{Printable.Of(down.Name)}' works; see its state"
                );
            }
        });
    }
}
