using System.CommandLine;
using System.Text.Json;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Members;

namespace Wetware.Cli;

/// <summary><c>ww group</c>: shows, adds, splits and moves placement groups.</summary>
internal static class GroupCommand
{
    public static Command Create() =>
        new(
            "group",
            "Show, add, split and move placement groups. Each replicates its queues and keys on some nodes, and has its own leader."
        )
        {
            List(),
            Grow(),
            Split(),
            Move(),
        };

    /// <summary>A group as an object for JSON.</summary>
    public static object Row(GroupInfo group) =>
        new
        {
            group = group.Id.Value,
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
            var groups = await Answers.WithinAsync(timeout, client.Session.Groups.ListAsync, stop).ConfigureAwait(false);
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
                    $"group {unled.Id} has no leader; it elects one within seconds if a majority of its voters is running"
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
        return ConnectOptions.Connected(command, async (parsed, client, timeout, stop) =>
        {
            await client.Session.Groups.GrowAsync(parsed.GetValue(count), parsed.GetValue(replicas), timeout, stop).ConfigureAwait(false);
            Console.WriteLine($"the cluster has {parsed.GetValue(count)} groups; 'ww queue create' uses them with --partitions or --group");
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
        var (replicas, yes) = (
            Replicas(),
            new Option<bool>("--yes", "-y") { Description = "Do it. Otherwise, only show what would move." }
        );
        var cancel = new Option<bool>("--cancel") { Description = "Cancel the split that is still copying." };
        var command = new Command("split", "Move queues of a group to a new one while their clients run. This cannot be undone.")
        {
            group,
            queues,
            replicas,
            yes,
            cancel,
        };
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
                var wasSplitting = (await client.Session.Groups.ListAsync(stop).ConfigureAwait(false)).Any(static one =>
                    one.SplitFrom is not null
                );
                await client.Session.Groups.CancelSplitAsync(stop).ConfigureAwait(false);
                Console.WriteLine(wasSplitting ? "the split is cancelled" : "no split is in progress");
                return;
            }

            var options = new SplitOptions
            {
                Queues = parsed.GetValue(queues) ?? [],
                Replicas = parsed.GetValue(replicas),
                IsDryRun = !parsed.GetValue(yes),
            };
            var (into, moved) = await SplitAsync(client.Session.Groups, new(source), options, timeout, stop).ConfigureAwait(false);
            Console.WriteLine($"{(options.IsDryRun ? "would move" : "moved")} to group {into}:");
            Console.WriteLine(string.Join('\n', moved.Select(static name => "  " + Printable.Of(name))));
            if (options.IsDryRun)
            {
                throw new CommandException(
                    $"their leases could no longer share a transaction with leases or keys of group {source}; repeat the command with --yes"
                );
            }
        });
    }

    private static async Task<(GroupId Group, IReadOnlyList<string> Queues)> SplitAsync(
        GroupClient groups,
        GroupId source,
        SplitOptions options,
        TimeSpan timeout,
        CancellationToken stop
    )
    {
        var clock = System.Diagnostics.Stopwatch.StartNew();
        using var line = new ProgressLine();
        return await groups
            .SplitAsync(source, options with { Progress = percent => line.Show($"copied {percent} %", clock.Elapsed) }, timeout, stop)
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
        command.Validators.Add(result =>
        {
            if (result.GetValue(auto) == result.GetValue(members) is [_, ..])
            {
                result.AddError("specify either the members or --auto.");
            }
        });
        return ConnectOptions.Connected(command, async (parsed, client, timeout, stop) =>
        {
            var all = await Answers.WithinAsync(timeout, client.Session.Members.ListAsync, stop).ConfigureAwait(false);
            NodeId[] wanted = [.. (parsed.GetValue(members) ?? []).Select(name => MemberText.Find(all, name).Node)];
            await client.Session.Groups.MoveAsync(new GroupId(parsed.GetValue(group)), wanted, timeout, stop).ConfigureAwait(false);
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
