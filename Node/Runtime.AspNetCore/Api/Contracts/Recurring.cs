using System.ComponentModel;
using Wetware.Client;

namespace Wetware.AspNetCore.Api.Contracts;

/// <summary>A message that the cluster publishes on a schedule.</summary>
internal record RecurringSettings : Content
{
    public const string CronHelp =
        "A cron expression with five fields, or six of which the first is the second, or a macro such as @daily.";
    public const string IntervalHelp = "The time between occurrences, in place of a cron expression.";
    public const string TimeZoneHelp = "The time zone of the cron expression, such as Europe/Berlin. The default is UTC.";
    public const string SkipHelp = "Leave an occurrence out while an earlier message is neither acked nor dead.";
    public const string MissedHelp = "Which occurrences are published that are over a minute late. The default is the latest.";

    public required string Queue { get; init; }

    [Description(CronHelp)]
    public string? Cron { get; init; }

    [Description(IntervalHelp)]
    public TimeSpan? Interval { get; init; }

    [Description(TimeZoneHelp)]
    public string? TimeZone { get; init; }

    [Description(MissedHelp)]
    public MissedRuns? Missed { get; init; }

    [Description(SkipHelp)]
    public bool? SkipWhileUnfinished { get; init; }

    [Description(NewMessage.GroupHelp)]
    public string? Group { get; init; }

    public IReadOnlyDictionary<string, string>? Headers { get; init; }

    public RecurringPublish ToDefinition(string name) =>
        new()
        {
            Name = name,
            Queue = Queue,
            Cron = Cron,
            Interval = Interval,
            TimeZone = TimeZone ?? "UTC",
            Missed = Missed ?? default,
            SkipWhileUnfinished = SkipWhileUnfinished ?? false,
            Payload = Bytes,
            Headers = new NewMessage { Headers = Headers }
                .ToOptions()
                .Headers,
            Group = Group,
        };
}

/// <summary>A recurring publish with its progress: the number of published occurrences, and the time of the next one.</summary>
internal sealed record RecurringSummary(string Name, bool Paused, long Published) : RecurringSettings
{
    [Description("The next occurrence. It is in the past while it is late.")]
    public DateTimeOffset? Next { get; init; }

    [Description("The last occurrence that was published.")]
    public DateTimeOffset? Last { get; init; }

    [Description("The occurrences that skipWhileUnfinished has left out.")]
    public long? Skipped { get; init; }

    [Description("Why it cannot publish.")]
    public string? Problem { get; init; }

    public static RecurringSummary Of(RecurringStatus status) =>
        new(status.Definition.Name, status.IsPaused, status.Published)
        {
            Queue = status.Definition.Queue,
            Cron = status.Definition.Cron,
            Interval = status.Definition.Interval,
            TimeZone = status.Definition.TimeZone,
            Missed = status.Definition.Missed,
            SkipWhileUnfinished = status.Definition.SkipWhileUnfinished ? true : null,
            Skipped = status.Skipped > 0 ? status.Skipped : null,
            Group = status.Definition.Group,
            Headers = status.Definition.Headers,
            Bytes = status.Definition.Payload,
            Next = status.Next,
            Last = status.Last,
            Problem = status.Problem,
        };
}

internal sealed record RecurringList(IReadOnlyList<RecurringSummary> Recurring);
