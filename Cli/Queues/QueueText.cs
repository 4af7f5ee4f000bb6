using System.Text.Json;
using Wetware.AspNetCore.Display;
using Wetware.Cli.ConsoleIO;
using Wetware.Client;
using Wetware.Protocol.Queues;

namespace Wetware.Cli.Queues;

/// <summary>Describes a queue with its options and counts.</summary>
internal static class QueueText
{
    /// <summary>One line for each option and count.</summary>
    public static string Describe(QueueInfo queue)
    {
        var (options, stats) = (queue.Options, queue.Stats);
        return $"""
            queue         {Printable.Of(queue.Name)}
            group         {queue.Id.Group}
            keys          {Keys(options)}
            attempts      {Limit(options.AttemptsMax)}
            dead letters  {(options.DeadLetters.Length == 0 ? "stay" : $"move to '{Printable.Of(options.DeadLetters)}'")}
            retention     {(options.RetentionMilliseconds == 0 ? "no limit" : $"{AgeDisplay.Time(options.RetentionMilliseconds)}")}
            concurrency   {(options.ConcurrencyMax == 0 ? "no limit" : $"{options.ConcurrencyMax}")}
            rate          {(options.RateMax == 0 ? "no limit" : QueueUpdate.DescribeRate(options))}
            when full     {(options.DropsOldest ? "the oldest messages are dropped" : "new messages are refused")}
            accepted      {stats.Accepted}, limit: {Limit(options.AcceptedMax)}
            bytes         {stats.Bytes}, limit: {Limit(options.BytesMax)}
            messages      {stats.Open + stats.Dead}, limit: {Limit(options.MessagesMax)}
              ready       {stats.Ready}
              delayed     {stats.Delayed}
              leased      {stats.Leased}
              waiting     {stats.Waiting}
              dead        {queue.DeadLetterCount}{(
                queue.DeadLetterCount > stats.Dead ? $" ({queue.DeadLetterCount - stats.Dead} in a dead-letter queue)" : ""
            )}
            oldest        {AgeDisplay.Oldest(stats)}
            acked         {stats.Acked}
            dropped       {stats.Dropped}
            duplicates    {stats.Duplicates}
            refused       {stats.Refused}
            expired       {stats.Expired}
            nacked        {stats.Nacked}
            retrying      {queue.RetryCount}
            paused        {(queue.IsPaused ? "yes" : "no")}
            consumers     {Printable.Of(QueueUsers.ListConsumers(queue))}
            subscribers   {Subscribers(queue)}
            """;
    }

    /// <summary>The queue's options and counts as a JSON object.</summary>
    public static string Json(QueueInfo queue) =>
        JsonSerializer.Serialize(
            new
            {
                queue = queue.Name,
                group = queue.Id.Group.Value,
                placementGroup = queue.Id.Group.Value,
                dedupe = queue.Options.Dedupe,
                dedupeMilliseconds = queue.Options.DedupeMilliseconds,
                attemptsMax = queue.Options.AttemptsMax,
                acceptedMax = queue.Options.AcceptedMax,
                messagesMax = queue.Options.MessagesMax,
                bytesMax = queue.Options.BytesMax,
                dropsOldest = queue.Options.DropsOldest,
                retentionMilliseconds = queue.Options.RetentionMilliseconds,
                deadLetters = queue.Options.DeadLetters,
                concurrencyMax = queue.Options.ConcurrencyMax,
                rateMax = queue.Options.RateMax,
                ratePeriodMilliseconds = queue.Options.RatePeriodMilliseconds,
                ready = queue.Stats.Ready,
                delayed = queue.Stats.Delayed,
                leased = queue.Stats.Leased,
                waiting = queue.Stats.Waiting,
                dead = queue.DeadLetterCount,
                bytes = queue.Stats.Bytes,
                oldest = queue.Stats.Oldest,
                accepted = queue.Stats.Accepted,
                acked = queue.Stats.Acked,
                dropped = queue.Stats.Dropped,
                duplicates = queue.Stats.Duplicates,
                refused = queue.Stats.Refused,
                expired = queue.Stats.Expired,
                nacked = queue.Stats.Nacked,
                deadInQueue = queue.Stats.Dead,
                retrying = queue.RetryCount,
                paused = queue.IsPaused,
                subscribers = Subscriptions.NamesOf(queue),
            }
        );

    private static string Keys(in QueueOptions options) =>
        !options.Dedupe ? "none"
        : options.DedupeMilliseconds == 0 ? "every message has a key, and each key is accepted once"
        : $"every message has a key, and each key is accepted once in {AgeDisplay.Time(options.DedupeMilliseconds)}";

    private static string Subscribers(QueueInfo queue) =>
        Subscriptions.NamesOf(queue) is [_, ..] names ? Printable.Of(string.Join(", ", names)) : "none";

    private static string Limit(ulong limit) => limit == 0 ? "none" : $"{limit}";
}
