using System.CommandLine;
using System.Text.Json;
using Wetware.AspNetCore.Display;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Cli.Parsing;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Members;

namespace Wetware.Cli.Administration;

/// <summary>
/// <c>ww group</c>: shows, adds, splits and moves placement groups, which are shards: Raft groups with their own queues and keys.
/// </summary>
internal static class GroupCommand
{
    public static Command Create() =>
        new(
            "group",
            "Show, add, split, move and recover placement groups. Each replicates its queues and keys on some nodes, and has its own leader."
        )
        {
            List(),
            Grow(),
            Split(),
            Move(),
            GroupRecoveryCommands.Recover(),
            GroupRecoveryCommands.Drop(),
        };

    /// <summary>A group as an object for JSON.</summary>
    public static object Row(GroupInfo group) =>
        new
        {
            group = group.Id.Value,
            placementGroup = group.Id.Value,
            leaderName = group.Leader == NodeId.None ? null : group.Leader.ToString(),
            voterNames = group.Voters.Select(static node => node.ToString()),
            leader = group.Leader == NodeId.None ? null : group.Leader.ToString(),
            voters = group.Voters.Select(static node => node.ToString()),
            wanted = group.Wanted.Select(static node => node.ToString()),
            down = group.Down.Select(static node => node.ToString()),
            queues = group.Queues,
            moving = group.IsMoving,
            splitFrom = group.SplitFrom?.Value,
            pinned = group.IsPinned,
            state = State(group),
        };

    private static Command List()
    {
        var json = SharedOptions.Json();
        var command = new Command("ls", "List the groups: leader, voters, number of queues, state. Fails if one has no leader.") { json };
        return ConnectOptions.Connected(command, async (parsed, client, timeout, stop) =>
        {
            var groups = await RequestTimeout.WithinAsync(timeout, client.Session.Groups.ListAsync, stop).ConfigureAwait(false);
            foreach (
                var line in parsed.GetValue(json) ? groups.Select(static group => JsonSerializer.Serialize(Row(group))) : Table(groups)
            )
            {
                Console.WriteLine(line);
            }

            if (groups.FirstOrDefault(static group => group.Leader == NodeId.None) is { } unled)
            {
                throw new WetwareException(
                    FailureReason.Unavailable,
                    $"group {unled.Id} has no leader; it elects one within seconds if a majority of its voters is running. "
                        + "If they are lost, see 'ww group recover --help'"
                );
            }
        });
    }

    private static Command Grow()
    {
        var count = new Argument<int>("groups") { Description = "How many groups the cluster is to have, with the first one." };
        var replicas = Replicas();
        var command = new Command(
            "grow",
            "Add empty groups for new queues and partitions. Existing queues stay in their groups. This cannot be undone."
        )
        {
            count,
            replicas,
        };
        var line = new ResultLine(command);
        return ConnectOptions.Connected(command, async (parsed, client, timeout, stop) =>
        {
            await client.Session.Groups.GrowAsync(parsed.GetValue(count), parsed.GetValue(replicas), timeout, stop).ConfigureAwait(false);
            var groups = parsed.GetValue(count);
            line.Print(
                parsed,
                new { groups },
                $"the cluster has {groups} groups; 'ww queue create' uses them with --partitions or --placement-group"
            );
        });
    }

    private static Option<int> Replicas() =>
        new("--replicas")
        {
            Description = "The voters of each new group.",
            HelpName = "3|5",
            DefaultValueFactory = static _ => 3,
        };

    private static Command Split()
    {
        var group = new Argument<ulong?>("group") { Description = "The number of the group.", Arity = ArgumentArity.ZeroOrOne };
        var queues = new Argument<string[]>("queue") { Description = "The queues or partitions that move. [default: about half]" };
        var replicas = Replicas();
        var yes = new Option<bool>("--yes", "-y") { Description = "Do it. Otherwise, only show what would move." };
        var cancel = new Option<bool>("--cancel") { Description = "Cancel the split that is still copying." };
        var command = new Command("split", "Move queues of a group to a new one while their clients run. This cannot be undone.")
        {
            group,
            queues,
            replicas,
            yes,
            cancel,
        };
        var line = new ResultLine(command);
        Conflicts.Refuse(command, replicas, cancel);
        command.Validators.Add(result =>
        {
            if (result.GetValue(cancel) == result.GetResult(group) is { Tokens.Count: > 0 })
            {
                result.AddError("specify either a group or --cancel.");
            }
        });
        return ConnectOptions.Connected(command, async (parsed, client, timeout, stop) =>
        {
            if (parsed.GetValue(group) is not { } source)
            {
                var cancelled = await RequestTimeout
                    .WithinAsync(timeout, limit => CancelAsync(client.Session.Groups, limit), stop)
                    .ConfigureAwait(false);
                line.Print(parsed, new { cancelled }, cancelled ? "the split is cancelled" : "no split is in progress");
                return;
            }

            var options = new SplitOptions
            {
                Queues = parsed.GetValue(queues) ?? [],
                Replicas = parsed.GetValue(replicas),
                IsDryRun = !parsed.GetValue(yes),
            };
            var (into, moved) = await SplitAsync(client.Session.Groups, new(source), options, timeout, stop).ConfigureAwait(false);
            var names = string.Concat(moved.Select(static name => "\n  " + Printable.Of(name)));
            var fields = new
            {
                group = into.Value,
                placementGroup = into.Value,
                queues = moved,
                moved = !options.IsDryRun,
            };
            line.Print(parsed, fields, $"{(options.IsDryRun ? "would move" : "moved")} to group {into}:{names}");
            if (options.IsDryRun)
            {
                throw new CommandException(
                    $"their leases could no longer share a transaction with leases or keys of group {source}; repeat the command with --yes"
                );
            }
        });
    }

    /// <returns>Whether a split was in progress.</returns>
    private static async Task<bool> CancelAsync(GroupClient groups, CancellationToken stop)
    {
        var wasSplitting = (await groups.ListAsync(stop).ConfigureAwait(false)).Any(static one => one.SplitFrom is not null);
        await groups.CancelSplitAsync(stop).ConfigureAwait(false);
        return wasSplitting;
    }

    private static async Task<(GroupId Group, IReadOnlyList<string> Queues)> SplitAsync(
        GroupClient groups,
        GroupId source,
        SplitOptions options,
        TimeSpan timeout,
        CancellationToken stop
    )
    {
        using var line = new ProgressLine();
        return await groups
            .SplitAsync(source, options with { Progress = percent => line.Show($"copied {percent} %") }, timeout, stop)
            .ConfigureAwait(false);
    }

    private static Command Move()
    {
        var group = new Argument<ulong>("group") { Description = "The number of the group." };
        var members = new Argument<string[]>("member") { Description = "3 or 5 members from 'ww member ls'. The first one is to lead." };
        var auto = new Option<bool>("--auto") { Description = "Let the cluster choose the members again." };
        var command = new Command("move", "Move a group with its data to other members while it serves its clients, and keep it there.")
        {
            group,
            members,
            auto,
        };
        var line = new ResultLine(command);
        command.Validators.Add(result =>
        {
            if (result.GetValue(auto) == result.GetValue(members) is [_, ..])
            {
                result.AddError("specify either the members or --auto.");
            }
        });
        return ConnectOptions.Connected(command, async (parsed, client, timeout, stop) =>
        {
            var all = await RequestTimeout.WithinAsync(timeout, client.Session.Members.ListAsync, stop).ConfigureAwait(false);
            NodeId[] wanted = [.. (parsed.GetValue(members) ?? []).Select(name => MemberDisplay.Find(all, name).Node)];
            await client.Session.Groups.MoveAsync(new GroupId(parsed.GetValue(group)), wanted, timeout, stop).ConfigureAwait(false);
            line.Print(
                parsed,
                new
                {
                    group = parsed.GetValue(group),
                    placementGroup = parsed.GetValue(group),
                    pinned = wanted.Length > 0,
                }
            );
        });
    }

    private static IEnumerable<string> Table(IReadOnlyList<GroupInfo> groups)
    {
        var name = groups[0].Voters[0].ToString().Length;
        var voters = groups.Max(static group => string.Join(' ', group.Voters).Length);
        yield return $"GROUP  QUEUES  {"LEADER".PadRight(name)}  {"VOTERS".PadRight(voters)}  STATE";
        foreach (var group in groups)
        {
            var (leader, all) = (group.Leader == NodeId.None ? "-" : group.Leader.ToString(), string.Join(' ', group.Voters));
            yield return $"{group.Id, 5}  {group.Queues, 6}  {leader.PadRight(name)}  {all.PadRight(voters)}  {State(group)}";
        }
    }

    private static string State(GroupInfo group)
    {
        string?[] troubles =
        [
            group.Leader == NodeId.None ? "no leader" : null,
            group.Down.IsEmpty ? null : $"down: {string.Join(' ', group.Down)}",
            group.SplitFrom is { } source ? $"splitting from group {source}: {group.SplitPercent} %" : null,
            group.IsMoving ? $"moving to {string.Join(' ', group.Wanted)}" : null,
        ];
        return string.Join("; ", troubles.OfType<string>().DefaultIfEmpty("ok")) + (group.IsPinned ? "; pinned" : "");
    }
}
