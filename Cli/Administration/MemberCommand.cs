using System.CommandLine;
using System.Text.Json;
using Wetware.AspNetCore.Display;
using Wetware.Cli.Changes;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Health;

namespace Wetware.Cli.Administration;

/// <summary><c>ww member</c>: shows and changes the cluster's Raft members, which are its voters and learners.</summary>
internal static class MemberCommand
{
    public const string Named = "A member's name or peer id, or the start of one. 'ww member ls' lists both.";

    public static Command Create() =>
        new(
            "member",
            "Show and change the members of the consensus. The cluster manages its members automatically. These commands are for "
                + "exceptions. A change that would leave less than a majority of the voters running is refused."
        )
        {
            List(),
            CanStop(),
            Add(),
            DepartureCommands.Drain(),
            DepartureCommands.Remove(),
            DepartureCommands.Replace(),
            OfOne("promote", "Make a learner a voter once it has caught up.", static members => members.PromoteAsync),
            OfOne("transfer", "Make a voter the leader.", static members => members.TransferAsync),
        };

    private static Command List()
    {
        var json = SharedOptions.Json();
        var command = new Command("ls", "List the members: name, peer id, role, state, zone.") { json };
        return ConnectOptions.Connected(command, async (parsed, client, timeout, stop) =>
        {
            var members = await client.Session.Members.ListAsync(stop).ConfigureAwait(false);
            var running = parsed.GetValue(json) ? await NodeNames.ReadAsync(client.Session, timeout, stop).ConfigureAwait(false) : null;
            foreach (var member in members)
            {
                Console.WriteLine(running is null ? MemberText.Line(member) : MemberText.Json(member, running));
            }

            if (!members.Any(static member => member.IsLeader))
            {
                throw new WetwareException(
                    FailureReason.Unavailable,
                    "this node knows no leader, and shows the members that it knew last; 'ww status' says why"
                );
            }
        });
    }

    private static Command CanStop()
    {
        var member = new Argument<string?>("member")
        {
            Description = Named + " [default: the node that is asked]",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var json = SharedOptions.Json();
        var command = new Command("can-stop", "Say whether a member can be stopped gracefully now. Exit codes: 0 yes, 1 no.")
        {
            member,
            json,
        };
        return ConnectOptions.ConnectedWithExitCode(command, (parsed, client, timeout, stop) =>
            RequestTimeout.WithinAsync(
                timeout,
                limit => CheckStopAsync(client.Session, parsed.GetValue(member), parsed.GetValue(json), limit),
                stop
            )
        );
    }

    private static async Task<int> CheckStopAsync(WetwareSession session, string? name, bool isJson, CancellationToken stop)
    {
        var node = name is null
            ? (await session.StatusAsync(stop))[0].Node
            : MemberDisplay.Find(await session.Members.ListAsync(stop), name).Node;
        var check = await session.Members.CanStopAsync(node, stop);
        if (isJson)
        {
            Console.WriteLine(
                JsonSerializer.Serialize(
                    new
                    {
                        nodeName = node.ToString(),
                        canStop = check.CanStop,
                        risks = check.Risks.Select(ConditionDisplay.Row),
                        effects = AssessmentDisplay.Rows(check.Assessment),
                    }
                )
            );
        }
        else
        {
            Console.WriteLine(
                AnsiColors.Verdict(check.CanStop, check.CanStop ? $"{node} can stop" : $"{node} cannot stop: {check.Risks[0].Remedy}")
            );
            foreach (var risk in check.Risks)
            {
                Console.WriteLine("  " + Printable.Of(risk.Message));
            }

            // Print only the effects that are not critical. The critical ones are reported as risks.
            foreach (var effect in check.Assessment.Effects.Where(static effect => effect.Severity < ConditionSeverity.Critical))
            {
                Console.WriteLine("  " + ChangeOptions.Line(effect));
            }
        }

        return check.CanStop ? ExitCode.Success : ExitCode.Failure;
    }

    private static Command Add()
    {
        var peer = new Argument<string>("node") { Description = "Name or peer id of a running node. 'ww ls' lists them." };
        var command = new Command("add", "Add a node that was removed or drained. New nodes join automatically.") { peer };
        var result = ResultLine.ByFlag(command);
        return ConnectOptions.Connected(command, async (parsed, client, timeout, stop) =>
        {
            var text = parsed.GetValue(peer)!;
            if (!PeerId.TryParse(text, out var id))
            {
                id = (await NodeNames.ReadAsync(client.Session, timeout, stop)).Find(text)?.Peer
                    ?? throw new WetwareException(FailureReason.NotFound, $"there is no node '{text}'; 'ww ls' lists them");
            }

            await client.Session.Members.AddAsync(id, timeout, stop);
            result.Print(parsed, new { nodeName = NodeName.Of(id), peer = id.ToString() });
        });
    }

    private static Command OfOne(string name, string description, Func<MemberClient, Func<NodeId, TimeSpan, CancellationToken, Task>> order)
    {
        var member = new Argument<string>("member") { Description = Named };
        var command = new Command(name, description) { member };
        var result = ResultLine.ByFlag(command);
        return WithClient(command, async (parsed, client, timeout, stop) =>
        {
            var members = await client.ListAsync(stop).ConfigureAwait(false);
            var found = MemberDisplay.Find(members, parsed.GetValue(member)!);
            await order(client)(found.Node, timeout, stop).ConfigureAwait(false);
            result.Print(parsed, MemberText.Ids(found));
        });
    }

    private static Command WithClient(Command command, Func<ParseResult, MemberClient, TimeSpan, CancellationToken, Task> run) =>
        ConnectOptions.Connected(command, (parsed, client, timeout, stop) => run(parsed, client.Session.Members, timeout, stop));
}
