using System.CommandLine;
using System.Text.Json.Nodes;
using Wetware.Cli.Connections;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Platform.Settings;
using Wetware.Protocol.Routing;

namespace Wetware.Cli.Discovery;

/// <summary>
/// <c>ww ls</c>: queries a node's routing table, which has a record for each running node, and prints the records as they arrive. With
/// <c>--watch</c>, it then prints the changes.
/// </summary>
internal static class ListCommand
{
    public static Command Create()
    {
        var words = new Argument<string[]>("query")
        {
            Description =
                "[WHERE key=value | FROM key=value | TO key=value] [AND key=value]... [LIMIT n] [REVERSE]. A key is a label, or name, "
                + "host, peer or server. '=' matches a prefix or a number; '==', '!=', '<', '<=', '>' and '>=' work too. [default: all]",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var watch = new Option<bool>("--watch", "-w")
        {
            Description =
                "Print the result, then its changes until interrupted: + joined, ~ updated (a newer heartbeat alone is "
                + "none), - left. "
                + "With --json, one object per line whose \"change\" is present, joined, updated or left. Continues with another "
                + "node if one is lost.",
        };
        var json = SharedOptions.Json();
        var command = new Command("ls", "List the peers of the cluster, or those that match a query.") { words, watch, json };
        var connect = ConnectOptions.AddTo(command);
        command.SetAction(
            (parsed, cancellationToken) =>
                RunAsync(parsed.GetValue(words)!, connect.Read(parsed), parsed.GetValue(watch), parsed.GetValue(json), cancellationToken)
        );
        return command;
    }

    private static async Task<int> RunAsync(string[] words, Connector connector, bool watch, bool json, CancellationToken cancellationToken)
    {
        if (
            !QueryParser.TryParse(string.Join(' ', words), out var query, out var error)
            && !QueryParser.TryParse(string.Join(' ', words.Select(Quote)), out query, out _)
        )
        {
            // The error has several lines, with a caret under the mistake, so it starts on a new line.
            await Console.Error.WriteLineAsync($"ww: bad query\n{error}", CancellationToken.None).ConfigureAwait(false);
            return ExitCode.Usage;
        }

        if (watch)
        {
            return await WatchAsync(query, connector, json, cancellationToken).ConfigureAwait(false);
        }

        await using var client = await connector.ConnectAsync(cancellationToken).ConfigureAwait(false);
        var members = json ? await MemberIds.ReadAsync(client.Session, connector.Timeout, cancellationToken).ConfigureAwait(false) : null;
        var isEmpty = true;
        await foreach (
            var record in RequestTimeout
                .WithinAsync(connector.Timeout, stop => client.Session.QueryAsync(query, stop), cancellationToken)
                .ConfigureAwait(false)
        )
        {
            Console.WriteLine(members is null ? RecordText.Line(record) : RecordText.Json(record, members).ToJsonString());
            isEmpty = false;
        }

        if (isEmpty && query.Labels.Any())
        {
            await RequireLabelsAsync(client.Session, query, connector.Timeout, cancellationToken).ConfigureAwait(false);
        }

        return ExitCode.Success;
    }

    /// <summary>Restores the quotes that a shell has removed from <c>city="New York"</c>.</summary>
    private static string Quote(string word) =>
        word.Split(' ') is [var first, _, ..] && first.LastIndexOf('=') + 1 is > 0 and var at
            ? $"{word[..at]}\"{word[at..].Replace("\"", "\"\"", StringComparison.Ordinal)}\""
            : word;

    /// <summary>Fails if the query names a label that no node has, so that a mistyped label does not look like an empty result.</summary>
    private static async Task RequireLabelsAsync(WetwareSession session, Query query, TimeSpan timeout, CancellationToken stop)
    {
        var all = RequestTimeout.WithinAsync(timeout, limit => session.QueryAsync(Query.All, limit), stop);
        var known = await all.SelectMany(static node => node.Meta)
            .Select(static label => label.Split('=')[0])
            .Distinct()
            .ToArrayAsync(stop);
        if (query.Labels.Except(known).FirstOrDefault() is { } unknown)
        {
            throw new WetwareException(FailureReason.NotFound, $"no node has the label '{unknown}'{NearestName.Advice(unknown, known)}");
        }
    }

    private static async Task<int> WatchAsync(Query query, Connector connector, bool json, CancellationToken cancellationToken)
    {
        var news = new List<(ClusterChangeKind? Kind, ClusterRecord Record)>();
        var answer = new WatchedRecords((kind, record) => news.Add((kind, record)));
        try
        {
            await using var client = await connector.ConnectAsync(cancellationToken).ConfigureAwait(false);
            return await Failover.RunAsync(client, () => FollowAsync(client), cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // An interruption is the normal end of a watch.
            return ExitCode.Success;
        }

        async Task<int> FollowAsync(WetwareClient client)
        {
            answer.Begin();
            await foreach (var changes in client.Session.FollowAsync(query, cancellationToken).ConfigureAwait(false))
            {
                answer.Apply(changes);
                var members = json && news.Count > 0 ? await ReadMembersAsync(client).ConfigureAwait(false) : null;
                foreach (var (kind, record) in news)
                {
                    Console.WriteLine(members is null ? Text(kind, record) : Json(kind, record, members));
                }

                news.Clear();
            }

            throw new CommandException($"{client.Address} has ended the query");
        }

        async Task<MemberIds> ReadMembersAsync(WetwareClient client)
        {
            try
            {
                return await MemberIds.ReadAsync(client.Session, connector.Timeout, cancellationToken).ConfigureAwait(false);
            }
            catch (WetwareException failure) when (failure.IsTransient)
            {
                // Ignore the failure here. If the node is lost, the watch's own stream fails too, and the command then continues with
                // another node.
                return MemberIds.None;
            }
        }
    }

    private static string Text(ClusterChangeKind? kind, ClusterRecord record) =>
        $"{kind switch { null => ' ', ClusterChangeKind.Joined => '+', ClusterChangeKind.Updated => '~', _ => '-' }} "
        + RecordText.Line(record);

    private static string Json(ClusterChangeKind? kind, ClusterRecord record, MemberIds members)
    {
        var line = RecordText.Json(record, members);
        line.Insert(
            0,
            "change",
            JsonValue.Create(
                kind switch
                {
                    null => "present",
                    ClusterChangeKind.Joined => "joined",
                    ClusterChangeKind.Updated => "updated",
                    _ => "left",
                }
            )
        );
        return line.ToJsonString();
    }
}
