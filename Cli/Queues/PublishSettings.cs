using System.CommandLine;
using System.Text;
using Wetware.Cli.Parsing;
using Wetware.Client;
using Wetware.Protocol.Queues;

namespace Wetware.Cli.Queues;

/// <summary>The options of <c>ww queue pub</c> that describe a message.</summary>
internal sealed class PublishSettings
{
    private readonly Option<string?> _key = new("--key", "-k")
    {
        Description = "The deduplication key of the one message, if the queue has --dedupe. [default: each line is its own key]",
        HelpName = "key",
    };

    private readonly Option<TimeSpan> _delay = Durations.Option("--delay", "Deliver after this time.");

    private readonly Option<DateTimeOffset?> _at = Durations.Date("--at", "Deliver at this time of the cluster's clock.");

    private readonly Option<TimeSpan> _timeToLive = Durations.Limit(
        "--ttl",
        "Time to live: it expires after this time, unless a consumer has it then."
    );

    private readonly Option<int> _priority = new("--priority", "-p")
    {
        Description = "0 to 7. Messages of a higher priority are delivered first.",
        HelpName = "number",
    };

    private readonly Option<string?> _group = new("--message-group")
    {
        Description = "Deliver it after all earlier messages of this group are done.",
        HelpName = "name",
    };

    private readonly Option<string[]> _headers;

    /// <summary>Adds the options to a command.</summary>
    public PublishSettings(Command command)
    {
        foreach (var option in new Option[] { _key, _delay, _at, _timeToLive, _priority, _group })
        {
            command.Add(option);
        }

        _headers = AddHeaders(command);
        Conflicts.Refuse(command, _delay, _at);
        command.Validators.Add(result =>
        {
            if (result.GetValue(_priority) is < 0 or > QueueLimits.PriorityMax)
            {
                result.AddError($"--priority must be between 0 and {QueueLimits.PriorityMax}.");
            }
        });
    }

    /// <summary>Adds the option for headers to a command.</summary>
    public static Option<string[]> AddHeaders(Command command)
    {
        var headers = new Option<string[]>("--header")
        {
            Description = "What consumers should know about the message. Repeat it for several.",
            HelpName = "name=value",
        };
        command.Add(headers);
        command.Validators.Add(result =>
        {
            if (result.GetValue(headers)!.FirstOrDefault(header => header.IndexOf('=', StringComparison.Ordinal) < 1) is { } wrong)
            {
                result.AddError($"--header must be name=value, not '{wrong}'.");
            }

            var names = result.GetValue(headers)!.Distinct(StringComparer.Ordinal).Select(static header => header.Split('=')[0]);
            if (names.CountBy(static name => name, StringComparer.Ordinal).FirstOrDefault(static one => one.Value > 1).Key is { } twice)
            {
                result.AddError($"--header gives '{twice}' two values.");
            }
        });
        return headers;
    }

    /// <summary>The options that a user has entered.</summary>
    public PublishOptions Read(ParseResult parsed) =>
        new()
        {
            Key = parsed.GetValue(_key) is { } named ? Encoding.UTF8.GetBytes(named) : default(ReadOnlyMemory<byte>?),
            Delay = parsed.GetValue(_delay),
            At = parsed.GetValue(_at),
            TimeToLive = parsed.GetValue(_timeToLive),
            Priority = parsed.GetValue(_priority),
            Group = parsed.GetValue(_group),
            Headers = SymbolValues.Pairs(parsed.GetValue(_headers)!),
        };
}
