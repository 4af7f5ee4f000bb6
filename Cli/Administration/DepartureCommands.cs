using System.CommandLine;
using Wetware.AspNetCore.Display;
using Wetware.Cli.Changes;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;

namespace Wetware.Cli.Administration;

/// <summary><c>ww member drain</c> and <c>remove</c>: the two steps with which a node leaves the cluster.</summary>
internal static class DepartureCommands
{
    public static Command Drain()
    {
        var member = new Argument<string>("member") { Description = MemberCommand.Named };
        var command = new Command(
            "drain",
            "Move the votes, replicas, programs and blobs of a member to others, and give it no new ones until 'ww member add'. Exit "
                + "codes: 0 it has nothing left, 1 something cannot move."
        )
        {
            member,
        };
        var result = ResultLine.ByFlag(command);
        var change = new ChangeOptions(command, result);
        return ConnectOptions.ConnectedWithExitCode(command, async (parsed, client, timeout, stop) =>
        {
            var session = client.Session;
            var node = MemberDisplay.Find(await session.Members.ListAsync(stop), parsed.GetValue(member)!).Node;
            if (!await change.ShowAsync(parsed, session.DryRun.DrainMemberAsync(node, stop)))
            {
                return ExitCode.Success;
            }

            var left = await session.Members.DrainAsync(node, timeout, stop);
            var isEmpty = left.Effects.Count == 0;
            string[] lines =
            [
                isEmpty ? $"{node} is drained, and has nothing left" : $"{node} is drained, but this cannot move:",
                .. left.Effects.Select(static effect => "  " + ChangeOptions.Line(effect)),
            ];
            var fields = new
            {
                nodeName = node.ToString(),
                isEmpty,
                effects = AssessmentDisplay.Rows(left),
            };
            result.Print(parsed, fields, string.Join(Environment.NewLine, lines));
            return isEmpty ? ExitCode.Success : ExitCode.Failure;
        });
    }

    public static Command Remove()
    {
        var member = new Argument<string>("member") { Description = MemberCommand.Named };
        var command = new Command(
            "remove",
            "Remove a member, whether it is running or not. It returns only after 'ww member add', or with an empty data folder."
        )
        {
            member,
        };
        var result = ResultLine.ByFlag(command);
        var change = new ChangeOptions(command, result, ChangeOptions.Force("the member has the last copy of a private folder or a blob"));
        return ConnectOptions.Connected(command, async (parsed, client, timeout, stop) =>
        {
            var session = client.Session;
            var found = MemberDisplay.Find(await session.Members.ListAsync(stop), parsed.GetValue(member)!);
            if (await change.ShowAsync(parsed, session.DryRun.RemoveMemberAsync(found.Node, stop)))
            {
                await change.MembersOf(parsed, session).RemoveAsync(found.Node, timeout, stop);
                result.Print(parsed, MemberText.Ids(found));
            }
        });
    }
}
