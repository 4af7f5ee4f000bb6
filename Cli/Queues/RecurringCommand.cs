using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Display;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Cli.Parsing;
using Wetware.Client;
using Wetware.Core.Text;

namespace Wetware.Cli.Queues;

/// <summary><c>ww recurring</c>: messages that the cluster publishes on a schedule. Its JSON is that of the HTTP API.</summary>
internal static class RecurringCommand
{
    public static Command Create() =>
        new("recurring", "Publish a message to a queue on a schedule, each occurrence exactly once.")
        {
            Set(),
            List(),
            Change(new("pause", "Publish no further occurrence."), static (recurring, name, stop) => recurring.PauseAsync(name, stop)),
            Change(new("resume", "End a pause. The occurrences during it are not published."), static (recurring, name, stop) =>
                recurring.ResumeAsync(name, stop)
            ),
            Trigger(),
            Remove(),
        };

    private static Command Set()
    {
        var name = Name();
        var queue = new Argument<string>("queue") { Description = "The queue, which must exist." };
        var message = new Argument<string?>("message")
        {
            Description = "The message. [default: standard input]",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var cron = new Option<string?>("--cron") { Description = RecurringSettings.CronHelp, HelpName = "expression" };
        var interval = Durations.Option("--interval", RecurringSettings.IntervalHelp);
        var zone = new Option<string?>("--time-zone") { Description = RecurringSettings.TimeZoneHelp, HelpName = "zone" };
        var missed = new Option<MissedRuns?>("--missed")
        {
            Description = RecurringSettings.MissedHelp,
            HelpName = "latest|skip|all",
            CustomParser = static result => SharedOptions.Read("--missed", result, ParseMissed),
        };
        var group = new Option<string?>("--message-group") { Description = NewMessage.GroupHelp, HelpName = "name" };
        var skips = new Option<bool>("--skip-while-unfinished") { Description = RecurringSettings.SkipHelp };
        var command = new Command("set", "Create or replace a recurring publish.")
        {
            name,
            queue,
            message,
            cron,
            interval,
            zone,
            missed,
            skips,
            group,
        };
        var headers = PublishSettings.AddHeaders(command);
        var json = SharedOptions.Json();
        command.Add(json);
        Conflicts.Refuse(command, cron, interval);
        Conflicts.Refuse(command, zone, interval);
        command.Validators.Add(result =>
        {
            if (result.GetResult(cron) is null && result.GetResult(interval) is null)
            {
                result.AddError("Give --cron or --interval.");
            }
        });
        return ConnectOptions.Connected(command, async (parsed, client, timeout, stop) =>
        {
            var definition = new RecurringPublish
            {
                Name = parsed.GetValue(name)!,
                Queue = parsed.GetValue(queue)!,
                Cron = parsed.GetValue(cron),
                Interval = parsed.GetResult(interval) is null ? null : parsed.GetValue(interval),
                TimeZone = parsed.GetValue(zone) ?? "UTC",
                Missed = parsed.GetValue(missed) ?? default,
                Payload = await StandardInput.ReadUnlessGivenAsync(parsed.GetValue(message), stop).ConfigureAwait(false),
                Headers = SymbolValues.Pairs(parsed.GetValue(headers)!),
                Group = parsed.GetValue(group),
                SkipWhileUnfinished = parsed.GetValue(skips),
            };
            var status = await RequestTimeout
                .WithinAsync(timeout, limit => client.Session.Recurring.SetAsync(definition, limit), stop)
                .ConfigureAwait(false);
            Print(status, parsed.GetValue(json));
        });
    }

    private static Command List()
    {
        var json = SharedOptions.Json();
        var command = new Command("ls", "List the recurring publishes, with their next and last occurrences.") { json };
        return ConnectOptions.Connected(command, async (parsed, client, timeout, stop) =>
        {
            var all = await RequestTimeout.WithinAsync(timeout, client.Session.Recurring.ListAsync, stop).ConfigureAwait(false);
            string[] head = ["NAME", "QUEUE", "SCHEDULE", "NEXT", "LAST", "PUBLISHED", "STATE"];
            foreach (var line in parsed.GetValue(json) ? all.Select(Json) : TextTable.Lines([head, .. all.Select(Row)]))
            {
                Console.WriteLine(line);
            }
        });
    }

    private static Command Change(Command command, Func<RecurringClient, string, CancellationToken, Task<RecurringStatus>> change)
    {
        var name = Name();
        var json = SharedOptions.Json();
        command.Add(name);
        command.Add(json);
        return ConnectOptions.Connected(command, async (parsed, client, timeout, stop) =>
        {
            var status = await RequestTimeout
                .WithinAsync(timeout, limit => change(client.Session.Recurring, parsed.GetValue(name)!, limit), stop)
                .ConfigureAwait(false);
            Print(status, parsed.GetValue(json));
        });
    }

    private static Command Trigger()
    {
        var name = Name();
        var command = new Command("trigger", "Publish the message once now, also during a pause. The schedule does not change.") { name };
        var result = new ResultLine(command);
        return ConnectOptions.Connected(command, async (parsed, client, _, stop) =>
        {
            await client.Session.Recurring.TriggerAsync(parsed.GetValue(name)!, stop).ConfigureAwait(false);
            result.Print(parsed, new { name = parsed.GetValue(name), triggered = true });
        });
    }

    private static Command Remove()
    {
        var name = Name();
        var command = new Command("rm", "Remove a recurring publish. Its messages stay.") { name };
        var result = new ResultLine(command);
        return ConnectOptions.Connected(command, async (parsed, client, timeout, stop) =>
        {
            var given = parsed.GetValue(name)!;
            if (
                !await RequestTimeout
                    .WithinAsync(timeout, limit => client.Session.Recurring.RemoveAsync(given, limit), stop)
                    .ConfigureAwait(false)
            )
            {
                throw RecurringClient.Unknown(given);
            }

            result.Print(parsed, new { name = given, deleted = true });
        });
    }

    private static Argument<string> Name() => new("name") { Description = "The name of the recurring publish." };

    private static MissedRuns ParseMissed(string text) =>
        text.ToLowerInvariant() switch
        {
            "latest" => MissedRuns.Latest,
            "skip" => MissedRuns.Skip,
            "all" => MissedRuns.All,
            _ => throw new ValueException("latest, skip or all", text),
        };

    private static void Print(RecurringStatus status, bool isJson) =>
        Console.WriteLine(
            isJson ? Json(status)
            : status.IsPaused ? "paused"
            : $"next at {Time(status.Next)}"
        );

    private static string Json(RecurringStatus status) => JsonSerializer.Serialize(RecurringSummary.Of(status), ApiJson.Options);

    private static string[] Row(RecurringStatus status) =>
        [
            status.Definition.Name,
            status.Definition.Queue,
            RecurringDisplay.Schedule(status.Definition),
            Time(status.Next),
            Time(status.Last),
            status.Published.ToString(CultureInfo.InvariantCulture),
            RecurringDisplay.State(status) + (status.Problem is null ? "" : $": {status.Problem}"),
        ];

    private static string Time(DateTimeOffset? time) =>
        time?.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture) ?? "-";
}
