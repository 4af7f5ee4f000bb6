using System.CommandLine;
using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Wetware.Cli.Changes;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Cli.Parsing;
using Wetware.Cli.Queues;
using Wetware.Client;
using Wetware.Core;

namespace Wetware.Cli.Keys;

/// <summary><c>ww kv</c>: the replicated keys and their values.</summary>
internal static class KeyCommand
{
    public static Command Create() =>
        new("kv", "Use the replicated keys and values. They survive the loss of a minority of the nodes, and reads return the latest.")
        {
            Get(),
            Put(),
            Swap(),
            Remove(),
            List(),
            Watch(),
        };

    private static Command Get()
    {
        var (key, json) = (Key(), SharedOptions.Json());
        var raw = new Option<bool>("--raw")
        {
            Description = "Print exactly the bytes of the value, without a line end. A terminal gets control characters as escapes.",
        };
        var command = new Command("get", "Print the value of a key.") { key, raw, json };
        Conflicts.Refuse(command, raw, json);
        return WithKeys(command, async (parsed, keys, timeout, stop) =>
        {
            var name = parsed.GetValue(key)!;
            var found = await RequestTimeout
                .WithinAsync(timeout, limit => keys.GetUnexpiredAsync(name, TimeProvider.System, limit).AsTask(), stop)
                .ConfigureAwait(false)
                ?? throw new WetwareException(FailureReason.NotFound, $"there is no key '{name}'");
            if (parsed.GetValue(raw))
            {
                using var output = new ProgramOutput();
                output.Write(found.Value.Span);
                return;
            }

            ProgramOutput.WriteLine(parsed.GetValue(json) ? Encoding.UTF8.GetBytes(Json(found)) : found.Value.Span);
        });
    }

    private static Command Put() => Write(new("put", "Set the value of a key, and print the revision."), expected: null);

    private static Command Swap() =>
        Write(
            new("cas", "Set the value of a key if it has not changed since a revision, and print the new revision."),
            new("revision") { Description = "The revision of the key's last change, as printed by --json; 0 if the key must not exist." }
        );

    private static Command Write(Command command, Argument<ulong>? expected)
    {
        var (key, value) = (Key(), Value());
        var time = Durations.Limit("--ttl", "Time to live: the key expires after this time.");
        foreach (var argument in new Argument?[] { key, expected, value }.OfType<Argument>())
        {
            command.Add(argument);
        }

        command.Add(time);
        var result = new ResultLine(command);
        return WithKeys(command, async (parsed, keys, timeout, stop) =>
        {
            var name = parsed.GetValue(key)!;
            var bytes = await StandardInput.ReadUnlessGivenAsync(parsed.GetValue(value), stop).ConfigureAwait(false);
            var options = new PutOptions
            {
                TimeToLive = parsed.GetValue(time),
                ExpectedRevision = expected is null ? null : parsed.GetValue(expected),
            };
            var revision = await keys.PutAsync(name, bytes, options, stop).ConfigureAwait(false);
            result.Print(parsed, new { key = name, revision }, revision.ToString(CultureInfo.InvariantCulture));
        });
    }

    private static Command Remove()
    {
        var key = Key();
        var command = new Command("rm", "Delete a key.") { key };
        var result = new ResultLine(command);
        var change = new ChangeOptions(command, result);
        var placement = SharedOptions.PlacementGroup();
        command.Add(placement);
        return ConnectOptions.Connected(command, async (parsed, client, timeout, stop) =>
        {
            var name = parsed.GetValue(key)!;
            var group = new GroupId(parsed.GetValue(placement));
            if (!await change.ShowIfDryAsync(parsed, limit => client.Session.DryRun.DeleteKeyAsync(name, group, limit), timeout, stop))
            {
                return;
            }

            if (!await client.Session.Keys.In(group).DeleteAsync(name, expectedRevision: null, stop).ConfigureAwait(false))
            {
                throw new WetwareException(FailureReason.NotFound, $"there is no key '{name}'");
            }

            result.Print(parsed, new { key = name, deleted = true });
        });
    }

    private static Command List()
    {
        var (prefix, json) = (Prefix(), SharedOptions.Json());
        var command = new Command("ls", "List the keys with a prefix, with their values.") { prefix, json };
        return WithKeys(command, async (parsed, keys, timeout, stop) =>
        {
            await foreach (
                var key in RequestTimeout
                    .WithinAsync(timeout, limit => keys.ListAsync(parsed.GetValue(prefix)!, limit), stop)
                    .ConfigureAwait(false)
            )
            {
                Console.WriteLine(parsed.GetValue(json) ? Json(key) : $"{Printable.Of(key.Key)}  {Printable.Of(key.Value.Span)}");
            }
        });
    }

    private static Command Watch()
    {
        var (prefix, json) = (Prefix(), SharedOptions.Json());
        var from = new Option<ulong>("--from")
        {
            Description = "Start with the changes of this revision. [default: print the existing keys first]",
            HelpName = "revision",
        };
        var command = new Command("watch", "Print the keys with a prefix, then their changes until interrupted: + new value, - deleted.")
        {
            prefix,
            from,
            json,
        };
        return WithKeys(command, async (parsed, keys, timeout, stop) =>
        {
            await foreach (
                var change in keys.FailingInOutages.WatchAsync(parsed.GetValue(prefix)!, parsed.GetValue(from), stop).ConfigureAwait(false)
            )
            {
                ProgramOutput.WriteLine(parsed.GetValue(json) ? Json(change) : Text(change));
            }
        });
    }

    private static Argument<string> Key() => new("key") { Description = "The key: 1 to 1,024 bytes of UTF-8." };

    private static Argument<string?> Value() =>
        new("value") { Description = "The value. [default: standard input]", Arity = ArgumentArity.ZeroOrOne };

    private static Argument<string> Prefix() =>
        new("prefix")
        {
            Description = "The start of the keys. [default: all keys]",
            Arity = ArgumentArity.ZeroOrOne,
            DefaultValueFactory = static _ => "",
        };

    private static string Text(KeyChange change) =>
        change.Kind switch
        {
            KeyChangeKind.Put => $"+ {Printable.Of(change.Key)}  {Printable.Of(change.Value.Span)}",
            KeyChangeKind.Deleted => $"- {Printable.Of(change.Key)}",
            _ => "= existing keys:",
        };

    private static string Json(KeyChange change) =>
        Json(
            new JsonObject
            {
                ["change"] = change.Kind.ToString().ToLowerInvariant(),
                ["key"] = change.Key,
                ["value"] = Encoding.UTF8.GetString(change.Value.Span),
                ["revision"] = change.Revision,
            },
            change.Value.Span
        );

    private static string Json(KeyEntry key) =>
        Json(
            new JsonObject
            {
                ["key"] = key.Key,
                ["value"] = Encoding.UTF8.GetString(key.Value.Span),
                ["revision"] = key.Revision,
                ["expires"] = key.Expires,
            },
            key.Value.Span
        );

    private static string Json(JsonObject fields, ReadOnlySpan<byte> value)
    {
        if (MessageText.HexUnlessText(value) is { } hex)
        {
            fields["hex"] = hex;
        }

        return fields.ToJsonString();
    }

    private static Command WithKeys(Command command, Func<ParseResult, KeyClient, TimeSpan, CancellationToken, Task> run)
    {
        var group = SharedOptions.PlacementGroup();
        var stale = new Option<bool>("--stale") { Description = "Read what one replica has, also without a quorum. It can be old." };
        command.Add(group);
        if (command.Name is "get" or "ls")
        {
            command.Add(stale);
        }

        return ConnectOptions.Connected(command, (parsed, client, timeout, stop) =>
            run(
                parsed,
                (parsed.GetValue(stale) ? client.Session.Keys.Stale : client.Session.Keys).In(new GroupId(parsed.GetValue(group))),
                timeout,
                stop
            )
        );
    }
}
