using System.CommandLine;
using System.CommandLine.Parsing;
using Wetware.Protocol.Queues;

namespace Wetware.Cli.Queues;

/// <summary>The options of <c>ww queue create</c> and <c>update</c>.</summary>
internal sealed class QueueSettings
{
    private readonly Option<bool> _dedupe = new("--dedupe")
    {
        Description = $"Every message needs a key, and each key is accepted once. A partition takes {QueueLimits.KeysMax} keys.",
    };

    private readonly Option<TimeSpan> _dedupeFor = Durations.Limit("--dedupe-for", "Like --dedupe, but forget each key after this time.");

    private readonly Option<ulong> _attempts = Limit(
        "--attempts",
        "After this many leases without an ack, a message is dead and not delivered any more. [default: no limit]"
    );

    private readonly Option<string> _deadLetters = new("--dead-letters")
    {
        Description = "Move dead messages to this queue. [default: they stay]",
        DefaultValueFactory = _ => "",
        HelpName = "queue",
    };

    private readonly Option<ulong> _accepted = Limit("--accepted", "Accept this many messages in total. [default: no limit]");

    private readonly Option<ulong> _messages = Limit(
        "--messages",
        "Hold at most this many messages at the same time. [default: the limit of the cluster]"
    );

    private readonly Option<ulong> _bytes = SharedOptions.Limit(
        "--bytes",
        "Hold at most this many bytes at the same time, such as 64MiB. [default: the limit of the cluster]",
        "size"
    );

    private readonly Option<bool> _dropOldest = new("--drop-oldest")
    {
        Description = "When the queue is full, remove its oldest messages, and accept new ones.",
    };

    private readonly Option<TimeSpan> _retention = Durations.Limit("--retention", "Remove messages after this time, whatever their state.");

    private readonly Option<ulong> _concurrency = Limit(
        "--concurrency",
        "Lease at most this many messages at the same time, to all consumers together. [default: no limit]"
    );

    private readonly Option<ulong> _rate = Limit(
        "--rate",
        "Start at most this many leases in a period, for all consumers together. [default: no limit]"
    );

    private readonly Option<TimeSpan> _ratePeriod = Durations.Limit(
        "--rate-period",
        "The period of --rate. A new rate limit has one of a second."
    );

    private readonly Option<bool> _noDeadLetters = new("--no-dead-letters") { Description = "Leave dead messages in this queue." };

    /// <summary>Adds the options to a command.</summary>
    /// <param name="command">The command.</param>
    /// <param name="isUpdate">Whether it changes an existing queue.</param>
    public QueueSettings(Command command, bool isUpdate = false)
    {
        Option[] shared =
        [
            _dedupeFor,
            _attempts,
            _deadLetters,
            _accepted,
            _messages,
            _bytes,
            _dropOldest,
            _retention,
            _concurrency,
            _rate,
            _ratePeriod,
        ];
        Option[] all = isUpdate ? [.. shared, _noDeadLetters] : [_dedupe, .. shared];
        Array.ForEach(all, command.Add);
        if (isUpdate)
        {
            Array.ForEach(shared, static option => option.Description = option.Description!.Split(" [default")[0]);
            _dedupeFor.Description = "Forget each key after this time. The queue must have deduplication.";
            _dropOldest.Description += " 'false' refuses them instead.";
            Array.ForEach([_attempts, _accepted, _messages, _bytes, _concurrency, _rate], AllowNone);
            Array.ForEach([_dedupeFor, _retention], AllowNone);
        }

        command.Validators.Add(result =>
        {
            if (isUpdate && !Array.Exists(all, option => IsGiven(result, option)))
            {
                result.AddError("Name an option to change, such as --attempts 5.");
            }
            else if (isUpdate && IsGiven(result, _deadLetters) && IsGiven(result, _noDeadLetters))
            {
                result.AddError("--dead-letters and --no-dead-letters exclude each other.");
            }
            else if (!isUpdate && IsGiven(result, _dedupe) && !result.GetValue(_dedupe) && IsGiven(result, _dedupeFor))
            {
                result.AddError("--dedupe=false and --dedupe-for exclude each other.");
            }
            else if (Array.Find([_attempts, _concurrency, _rate], option => result.GetValue(option) > uint.MaxValue) is { } large)
            {
                result.AddError($"{large.Name} is at most 4,294,967,295; leave it out for no limit.");
            }
            else if (IsGiven(result, _ratePeriod) && result.GetValue(_rate) == 0)
            {
                result.AddError("--rate-period needs --rate, which says how many leases can start in it.");
            }
            else if (IsGiven(result, _ratePeriod) && result.GetValue(_ratePeriod).TotalMilliseconds is < 1 or > uint.MaxValue)
            {
                result.AddError("--rate-period must be from 1 ms to 49 days.");
            }
            else if (!isUpdate && result.GetValue(_dropOldest) && result.GetResult(_messages) is null && result.GetResult(_bytes) is null)
            {
                result.AddError("--drop-oldest needs --messages or --bytes, which say when the queue is full.");
            }
        });
    }

    /// <summary>Returns a queue's options, with those that the user has entered replacing the existing values.</summary>
    public QueueOptions Change(ParseResult parsed, QueueOptions before)
    {
        var entered = Read(parsed);
        return new(before.Dedupe, From(_accepted).AcceptedMax, From(_attempts).AttemptsMax, From(_messages).MessagesMax)
        {
            BytesMax = From(_bytes).BytesMax,
            DropsOldest = From(_dropOldest).DropsOldest,
            RetentionMilliseconds = From(_retention).RetentionMilliseconds,
            DedupeMilliseconds = From(_dedupeFor).DedupeMilliseconds,
            DeadLetters = parsed.GetValue(_noDeadLetters) ? "" : From(_deadLetters).DeadLetters,
            ConcurrencyMax = From(_concurrency).ConcurrencyMax,
            RateMax = From(_rate).RateMax,
            RatePeriodMilliseconds = From(_rate).RateMax == 0 ? 0 : From(_ratePeriod).RatePeriodMilliseconds,
        };

        QueueOptions From(Option option) => IsGiven(parsed.CommandResult, option) ? entered : before;
    }

    /// <summary>The options that a user has entered.</summary>
    public QueueOptions Read(ParseResult parsed) =>
        new(
            parsed.GetValue(_dedupe) || parsed.GetValue(_dedupeFor) > TimeSpan.Zero,
            parsed.GetValue(_accepted),
            (uint)parsed.GetValue(_attempts),
            parsed.GetValue(_messages)
        )
        {
            BytesMax = parsed.GetValue(_bytes),
            DropsOldest = parsed.GetValue(_dropOldest),
            RetentionMilliseconds = (ulong)parsed.GetValue(_retention).TotalMilliseconds,
            DedupeMilliseconds = (ulong)parsed.GetValue(_dedupeFor).TotalMilliseconds,
            DeadLetters = parsed.GetValue(_deadLetters)!,
            ConcurrencyMax = (uint)parsed.GetValue(_concurrency),
            RateMax = (uint)parsed.GetValue(_rate),
            RatePeriodMilliseconds = (uint)parsed.GetValue(_ratePeriod).TotalMilliseconds,
        };

    private static bool IsGiven(CommandResult result, Option option) => result.GetResult(option) is { Implicit: false };

    private static void AllowNone<T>(Option<T> limit)
    {
        var parse = limit.CustomParser!;
        limit.CustomParser = result => result.Tokens[0].Value.ToUpperInvariant() is "NONE" or "UNLIMITED" ? default : parse(result);
    }

    private static Option<ulong> Limit(string name, string description) => SharedOptions.Limit(name, description, "number");
}
