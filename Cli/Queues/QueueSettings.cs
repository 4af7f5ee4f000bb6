using System.CommandLine;
using Wetware.Protocol.Queues;

namespace Wetware.Cli.Queues;

/// <summary>The options of <c>ww queue create</c>.</summary>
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

    /// <summary>Adds the options to a command.</summary>
    public QueueSettings(Command command)
    {
        foreach (
            var option in new Option[]
            {
                _dedupe,
                _dedupeFor,
                _attempts,
                _deadLetters,
                _accepted,
                _messages,
                _bytes,
                _dropOldest,
                _retention,
            }
        )
        {
            command.Add(option);
        }

        command.Validators.Add(result =>
        {
            if (result.GetValue(_dropOldest) && result.GetResult(_messages) is null && result.GetResult(_bytes) is null)
            {
                result.AddError("--drop-oldest needs --messages or --bytes, which say when the queue is full.");
            }
        });
    }

    /// <summary>The options that a user has entered.</summary>
    public QueueOptions Read(ParseResult parsed) =>
        new(
            parsed.GetValue(_dedupe) || parsed.GetValue(_dedupeFor) > TimeSpan.Zero,
            parsed.GetValue(_accepted),
            (uint)Math.Min(parsed.GetValue(_attempts), uint.MaxValue),
            parsed.GetValue(_messages)
        )
        {
            BytesMax = parsed.GetValue(_bytes),
            DropsOldest = parsed.GetValue(_dropOldest),
            RetentionMilliseconds = (ulong)parsed.GetValue(_retention).TotalMilliseconds,
            DedupeMilliseconds = (ulong)parsed.GetValue(_dedupeFor).TotalMilliseconds,
            DeadLetters = parsed.GetValue(_deadLetters)!,
        };

    private static Option<ulong> Limit(string name, string description) => SharedOptions.Limit(name, description, "number");
}
