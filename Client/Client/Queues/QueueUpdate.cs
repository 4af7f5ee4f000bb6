using System.Globalization;
using System.Text;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>Changes and compares the options of queues.</summary>
internal static class QueueUpdate
{
    /// <summary>Changes the options of all partitions of a queue, and returns those of the last one.</summary>
    public static async Task<QueueOptions> RunAsync(
        PinnedCommands commands,
        PartitionedQueue queue,
        Func<QueueOptions, QueueOptions> change,
        CancellationToken cancellationToken
    )
    {
        // Check the other partitions first, so that a change that is invalid for one of them is not applied to the first.
        foreach (var partition in queue.Partitions.Skip(1))
        {
            await PlanAsync(commands, partition.Name, change, cancellationToken).ConfigureAwait(false);
        }

        var options = default(QueueOptions);
        foreach (var partition in queue.Partitions)
        {
            options = await RunAsync(commands, partition.Name, change, cancellationToken).ConfigureAwait(false);
        }

        return options;
    }

    /// <summary>The error for a queue that was opened with other options than it has.</summary>
    public static WetwareException Differs(string name, in QueueOptions actual, in QueueOptions asked)
    {
        var differences = Describe(actual)
            .Zip(Describe(asked))
            .Where(static pair => pair.First.Value != pair.Second.Value)
            .Select(static pair => $"{pair.First.Name} is {pair.First.Value}, not {pair.Second.Value}");
        var (plain, text) = (QueueFailures.Explain(QueueStatus.QueueDiffers, name), string.Join("; ", differences));
        return text.Length == 0 ? plain : new(plain.Reason, $"{plain.Message}: {text}");
    }

    /// <summary>Changes the options of one partition. If another client changes them meanwhile, it starts again.</summary>
    public static async Task<QueueOptions> RunAsync(
        PinnedCommands commands,
        string name,
        Func<QueueOptions, QueueOptions> change,
        CancellationToken cancellationToken
    )
    {
        while (true)
        {
            var (queue, options) = await PlanAsync(commands, name, change, cancellationToken).ConfigureAwait(false);
            var update = QueueCommand.UpdateQueue(queue.Id, queue.Options, options);
            var status = (await commands.ExecuteAsync(update, cancellationToken).ConfigureAwait(false)).Status;
            commands.Opened.Remove(name, isDeleted: false);

            if (status != QueueStatus.QueueDiffers)
            {
                QueueFailures.ThrowUnlessOk(status, name);
                return options;
            }
        }
    }

    /// <summary>
    /// Looks up a queue or partition by its name, and returns it with the options that <c>change</c> gives it. Throws if the change is
    /// invalid.
    /// </summary>
    public static async Task<(QueueInfo Queue, QueueOptions Options)> PlanAsync(
        PinnedCommands commands,
        string name,
        Func<QueueOptions, QueueOptions> change,
        CancellationToken cancellationToken
    )
    {
        var queue = await commands.DescribeAsync(name, cancellationToken).ConfigureAwait(false);
        var options = change(queue.Options);
        var canGetKeys = options.Dedupe && queue.Traits.HasFlag(QueueTraits.Provisional);
        var problem = Problem(canGetKeys ? queue.Options with { Dedupe = true } : queue.Options, options);
        if (queue.Traits.HasFlag(QueueTraits.Source) && options is { RetentionMilliseconds: > 0 } or { DropsOldest: true })
        {
            problem ??=
                "it has subscribers, and keeps no messages for a retention or DropsOldest to act on; use their queues, such as "
                + $"'{queue.Subscribers[0].Name}', or end the subscriptions with 'ww queue unsubscribe'";
        }

        if (queue.Subscribers.Length > 0 && options.HasLeaseLimits && !queue.Options.HasLeaseLimits)
        {
            problem ??= Subscriptions.DeliversNothing(queue);
        }

        if (problem is null && options.DeadLetters.Length > 0 && options.DeadLetters != queue.Options.DeadLetters)
        {
            problem = await DeadLetterCheck.RefuseAsync(commands, queue, options.DeadLetters, cancellationToken).ConfigureAwait(false);
        }

        return problem is null
            ? (queue, options)
            : throw new WetwareException(FailureReason.Invalid, $"cannot update queue '{name}': {problem}");
    }

    /// <summary>Returns why a queue's options cannot change from <c>before</c> to <c>after</c>; null if they can.</summary>
    public static string? Problem(in QueueOptions before, in QueueOptions after) =>
        after.Dedupe != before.Dedupe ? "deduplication cannot be switched on or off, because publishers depend on it"
        : after is { Dedupe: false, DedupeMilliseconds: > 0 } ? "a deduplication window needs a queue with deduplication"
        : after.HasPeriodWithoutRate ? "the period of a rate limit needs the number of messages that can start in it (RateMax)"
        : after is { DropsOldest: true, MessagesMax: 0, BytesMax: 0 } ? "to drop its oldest messages, it needs a limit on messages or bytes"
        : Math.Max(after.RetentionMilliseconds, after.DedupeMilliseconds) > QueueLimits.TimeToLiveMillisecondsMax
            ? "the retention and the deduplication window can be 100 years at most"
        : Encoding.UTF8.GetByteCount(after.DeadLetters) > QueueLimits.QueueNameBytesMax
            ? $"the name of the dead-letter queue has more than {QueueLimits.QueueNameBytesMax} bytes"
        : null;

    public static string DescribeRate(in QueueOptions options) =>
        options.RateMax == 0 ? "none" : $"{Count(options.RateMax)} in {Time(options.RatePeriodMilliseconds)}";

    private static (string Name, string Value)[] Describe(in QueueOptions options) =>
        [
            ("the limit on attempts", Count(options.AttemptsMax)),
            ("the dead-letter queue", options.DeadLetters.Length == 0 ? "none" : $"'{options.DeadLetters}'"),
            ("the limit on messages", Count(options.MessagesMax)),
            ("the limit on bytes", Count(options.BytesMax)),
            ("dropping the oldest messages", options.DropsOldest ? "on" : "off"),
            ("the limit on accepted messages", Count(options.AcceptedMax)),
            ("the limit on concurrency", Count(options.ConcurrencyMax)),
            ("the rate limit", DescribeRate(options)),
            ("the retention", Time(options.RetentionMilliseconds)),
            ("deduplication", options.Dedupe ? "on" : "off"),
            ("the deduplication window", Time(options.DedupeMilliseconds)),
        ];

    private static string Count(ulong limit) => limit == 0 ? "none" : limit.ToString("N0", CultureInfo.InvariantCulture);

    /// <summary>Formats a time in the largest unit that divides it exactly, so that different times never look equal.</summary>
    private static string Time(ulong milliseconds)
    {
        (ulong Size, string Name)[] units = [(86_400_000, "d"), (3_600_000, "h"), (60_000, "min"), (1_000, "s"), (1, "ms")];
        var (size, unit) = Array.Find(units, one => milliseconds % one.Size == 0);
        return milliseconds == 0 ? "unlimited" : $"{Count(milliseconds / size)} {unit}";
    }
}
