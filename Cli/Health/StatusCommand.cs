using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using Wetware.AspNetCore.Display;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Health;
using Wetware.Protocol;
using Wetware.Protocol.Members;

namespace Wetware.Cli.Health;

/// <summary><c>ww status</c>: the state of a node's Raft groups.</summary>
internal static class StatusCommand
{
    public static Command Create()
    {
        var json = SharedOptions.Json();
        var command = new Command("status", "Show a node's view of consensus: leader, term, indexes, digest, members.") { json };
        return ConnectOptions.ConnectedWithExitCode(command, (parsed, client, timeout, stop) =>
            RunAsync(client, timeout, parsed.GetValue(json), stop)
        );
    }

    private static async Task<int> RunAsync(WetwareClient client, TimeSpan timeout, bool json, CancellationToken cancellationToken)
    {
        var groups = await RequestTimeout.WithinAsync(timeout, client.Session.StatusAsync, cancellationToken).ConfigureAwait(false);
        foreach (var group in groups)
        {
            if (json)
            {
                Console.WriteLine(
                    JsonSerializer.Serialize(
                        new
                        {
                            group = group.Group.Value,
                            name = group.Node.ToString(),
                            placementGroup = group.Group.Value,
                            nodeName = group.Node.ToString(),
                            leaderName = group.Leader == NodeId.None ? null : group.Leader.ToString(),
                            voterNames = group.Voters.Select(static voter => voter.ToString()),
                            peer = client.Session.Peer.ToString(),
                            server = client.Session.Server.ToString(),
                            node = group.Node.ToFullString(),
                            leader = group.Leader == NodeId.None ? "0" : group.Leader.ToFullString(),
                            term = group.Term.Value,
                            commit = group.Commit.Value,
                            applied = group.Applied.Value,
                            ready = group.IsReady,
                            digest = group.Digest.ToString("x16", CultureInfo.InvariantCulture),
                            repairing = group.RepairsUpTo > LogIndex.Zero,
                            voters = group.Voters.Select(voter => voter.ToFullString()),
                            learners = group.Learners.Select(learner => learner.ToFullString()),
                            note = group.Note,
                            conditions = group.Conditions.Select(ConditionDisplay.Row),
                            level = group.Level,
                            digestState = JsonNamingPolicy.CamelCase.ConvertName($"{group.DigestState}"),
                            version = client.Session.Release.Version,
                            buildCommit = client.Session.Release.Commit,
                        }
                    )
                );
                continue;
            }

            Console.WriteLine(
                $"group {group.Group}: node {group.Node}, {AnsiColors.Verdict(group.IsReady, Role(group))}, term {group.Term}"
            );
            Console.WriteLine(
                $"  commit {group.Commit}, applied {group.Applied}, digest {group.Digest:x16}{(group.IsReady ? "" : "; not ready")}"
            );
            if (group.RepairsUpTo > LogIndex.Zero)
            {
                Console.WriteLine(
                    $"  REPAIRING: it had acknowledged entries up to {group.RepairsUpTo} that it has lost. It does not "
                        + "vote or count until its peers have sent them again"
                );
            }

            if (group.Note.Length > 0)
            {
                Console.WriteLine("  " + Printable.Of(group.Note));
            }

            Console.WriteLine(
                $"  voters {string.Join(' ', group.Voters)}"
                    + $"{(group.Learners.Length > 0 ? "; learners " + string.Join(' ', group.Learners) : "")}"
            );
        }

        if (!json && groups.Count > 0)
        {
            var shown = new HashSet<string>(StringComparer.Ordinal);
            foreach (var condition in groups.SelectMany(static group => group.Conditions))
            {
                // Omit a message that the note above already shows. The message of another member is kept, because several members can have
                // the same kind of condition.
                var isOwn = condition.Replica == groups[0].Node || condition.Replica == NodeId.None;
                var message = isOwn && ConditionText.IsNoted(condition) ? "" : condition.Message + "; ";
                var line = Printable.Of($"{ConditionDisplay.Title(condition)}: {message}{condition.Remedy}");
                if (shown.Add(line))
                {
                    Console.WriteLine(line);
                }
            }

            Console.WriteLine($"Wetware {client.Session.Release}, cluster level {groups[0].Level}");
        }

        return RemoteHealth.Of(groups).State == HealthState.NoLeader ? ExitCode.NoQuorum : ExitCode.Success;
    }

    private static string Role(GroupStatus group) =>
        group.IsLeader ? "leader"
        : group.Leader == NodeId.None && (group.Note.Length > 0 || !group.Conditions.IsEmpty) ? "no leader"
        : group.Leader == NodeId.None ? QuorumAdvice.NoLeader(group.Voters.Length)
        : $"follows {group.Leader}";
}
