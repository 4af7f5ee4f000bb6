using System.CommandLine;
using Wetware.AspNetCore.Display;
using Wetware.Cli.Changes;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Core;
using Wetware.Protocol.Changes;
using Wetware.Protocol.Health;
using Wetware.Protocol.Members;

namespace Wetware.Cli.Administration;

/// <summary><c>ww member drain</c>, <c>remove</c> and <c>replace</c>: the steps with which a node leaves the cluster.</summary>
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
            if (!await change.ShowAsync(parsed, PlanAsync(session.DryRun.DrainMemberAsync(node, stop), change.IsDry(parsed))))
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
        var change = new ChangeOptions(command, result, ChangeOptions.Force("the member has the last copy of a private folder or a blob"))
        {
            Forbids = EffectKind.QuorumAtRisk,
        };
        return ConnectOptions.Connected(command, async (parsed, client, timeout, stop) =>
        {
            var session = client.Session;
            var found = MemberDisplay.Find(await session.Members.ListAsync(stop), parsed.GetValue(member)!);
            var assessing = session.DryRun.RemoveMemberAsync(found.Node, stop);
            if (await change.ShowAsync(parsed, assessing))
            {
                await change.MembersOf(parsed, session).RemoveAsync(found.Node, timeout, stop);
                await change.ShowLeftOutAsync(parsed, assessing);
                result.Print(parsed, MemberText.Ids(found));
            }
        });
    }

    public static Command Replace()
    {
        var member = new Argument<string?>("member") { Description = MemberCommand.Named, Arity = ArgumentArity.ZeroOrOne };
        var with = new Option<string?>("--with")
        {
            Description = "The learner that becomes a voter. [default: one in the zone with the fewest voters]",
            HelpName = "member",
        };
        var dead = new Option<bool>("--dead") { Description = "Replace every dead voter for which there is a running learner." };
        var command = new Command("replace", "Replace a voter by a learner in one step.") { member, with, dead };
        var line = ResultLine.ByFlag(command);
        var change = new ChangeOptions(command, line);
        command.Validators.Add(result =>
        {
            if (
                result.GetValue(dead) == (result.GetValue(member) is not null)
                || (result.GetValue(dead) && result.GetValue(with) is not null)
            )
            {
                result.AddError("specify a member, with or without --with, or only --dead.");
            }
        });
        return ConnectOptions.Connected(command, async (parsed, client, timeout, stop) =>
        {
            var session = client.Session;
            var members = await session.Members.ListAsync(stop);
            var isForDead = parsed.GetValue(dead);
            MemberStatus[] voters = isForDead
                ? [.. members.Where(static member => member is { Role: MemberRole.Voter, IsLive: false })]
                : [MemberDisplay.Find(members, parsed.GetValue(member)!)];
            if (voters is [{ Role: MemberRole.Learner } learner])
            {
                throw new CommandException($"member {learner.Node} does not vote, so it cannot be replaced");
            }

            var substitute = parsed.GetValue(with) is { } named ? MemberDisplay.Find(members, named).Node : NodeId.None;
            if (!await change.ShowAsync(parsed, PlanAsync(AssessAsync(), change.IsDry(parsed))))
            {
                return;
            }

            foreach (var voter in voters)
            {
                await session.Members.ReplaceAsync(voter.Node, substitute, timeout, stop);
                line.Print(parsed, MemberText.Ids(voter), isForDead ? $"replaced {voter.Node}" : null);
            }

            if (voters.Length == 0 && !line.IsJson(parsed))
            {
                Console.WriteLine("no voter is down");
            }

            async Task<Assessment> AssessAsync()
            {
                var each = await Task.WhenAll(voters.Select(voter => session.DryRun.ReplaceMemberAsync(voter.Node, substitute, stop)));
                return new(each.SelectMany(static one => one.Effects));
            }
        });
    }

    /// <summary>
    /// Returns the predicted effects to show before a member is drained or replaced. Unless this is a dry run, a transient failure of the
    /// prediction is only a warning, because the real change waits through an election. Effects of kind NotMoved are then left out too,
    /// because a real drain reports at its end what has not moved.
    /// </summary>
    private static async Task<Assessment> PlanAsync(Task<Assessment> assessing, bool isDry)
    {
        try
        {
            var plan = await assessing;
            return isDry ? plan : new(plan.Effects.Where(static effect => effect.Kind != EffectKind.NotMoved));
        }
        catch (WetwareException failure) when (failure.IsTransient && !isDry)
        {
            return new([new(EffectKind.Unchecked, ConditionSeverity.Warning, "cluster", $"the effects are unchecked: {failure.Message}")]);
        }
    }
}
