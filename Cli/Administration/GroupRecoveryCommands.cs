using System.CommandLine;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;

namespace Wetware.Cli.Administration;

/// <summary><c>ww group recover</c> and <c>drop</c>: continue a placement group that has lost its majority.</summary>
internal static class GroupRecoveryCommands
{
    public static Command Recover() =>
        Create(
            new("recover", "Continue a group whose majority is lost for good, from its best remaining replica. The others keep serving."),
            drops: false,
            "writes that this member never received would be lost"
        );

    public static Command Drop() =>
        Create(
            new("drop", "Give up the data of a group whose majority is lost for good. It continues empty, and the others keep serving."),
            drops: true,
            "ALL ITS QUEUES, KEYS AND MACHINE STATE WOULD BE LOST"
        );

    private static Command Create(Command command, bool drops, string loss)
    {
        var group = new Argument<ulong>("group") { Description = "The number of the group." };
        var yes = new Option<bool>("--yes", "-y") { Description = "Do it. Otherwise, only show what would happen." };
        command.Add(group);
        command.Add(yes);
        var line = new ResultLine(command);
        return ConnectOptions.Connected(command, async (parsed, client, timeout, stop) =>
        {
            var id = parsed.GetValue(group);
            var founder = await client
                .Session.Groups.ContinueAsync(new(id), drops, isDry: !parsed.GetValue(yes), timeout, stop)
                .ConfigureAwait(false);
            if (!parsed.GetValue(yes))
            {
                throw new CommandException(
                    $"member {founder} would continue group {id}, and {loss}. If its other members can come back, start them instead. "
                        + "Otherwise make sure that they are stopped, and repeat the command with --yes"
                );
            }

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
