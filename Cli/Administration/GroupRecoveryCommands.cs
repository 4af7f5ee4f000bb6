using System.CommandLine;
using Wetware.Cli.Changes;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;

namespace Wetware.Cli.Administration;

/// <summary>
/// <c>ww group recover</c> and <c>drop</c>: bring a placement group (a shard) back into service after it has lost the majority of its
/// voters. <c>recover</c> keeps the data of the best remaining replica, and <c>drop</c> leaves the group empty.
/// </summary>
internal static class GroupRecoveryCommands
{
    public static Command Recover() =>
        Create(
            new("recover", "Continue a group whose majority is lost for good, from its best remaining replica. The others keep serving."),
            drops: false
        );

    public static Command Drop() =>
        Create(
            new("drop", "Give up the data of a group whose majority is lost for good. It continues empty, and the others keep serving."),
            drops: true
        );

    private static Command Create(Command command, bool drops)
    {
        var group = new Argument<ulong>("group") { Description = "The number of the group." };
        command.Add(group);
        var line = new ResultLine(command);
        var change = new ChangeOptions(command, line, ChangeOptions.Yes("Do it. Otherwise, only show what would happen."));
        return ConnectOptions.Connected(command, async (parsed, client, timeout, stop) =>
        {
            var id = parsed.GetValue(group);
            var dry = client.Session.DryRun;
            if (!change.Require(parsed, await (drops ? dry.DropGroupAsync(new(id), stop) : dry.RecoverGroupAsync(new(id), stop))))
            {
                return;
            }

            var groups = client.Session.Groups;
            var founder = await (drops ? groups.DropAsync(new(id), timeout, stop) : groups.RecoverAsync(new(id), timeout, stop));
            line.Print(
                parsed,
                new
                {
                    placementGroup = id,
                    nodeName = founder.ToString(),
                    dropped = drops,
                },
                $"member {founder} continues group {id}; restart its consumers and readers, and remove the lost members"
            );
        });
    }
}
