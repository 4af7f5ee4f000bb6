using System.ComponentModel;
using Wetware.Client;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Contracts;

internal enum Acceptance
{
    Accepted,
    Duplicate,
    LimitReached,
    Forwarded,
}

/// <summary>A message to publish.</summary>
internal record NewMessage : Content
{
    public const string KeyHelp = "The key for a queue with deduplication.";
    public const string DelayHelp = "The time until the first delivery, such as 90s.";
    public const string AtHelp = "The date of the first delivery; in UTC if it has no zone.";
    public const string TtlHelp = "The time after which it is removed, such as 1h.";
    public const string PriorityHelp = "From 0, the default, to 7. Higher ones are delivered first.";
    public const string GroupHelp = "The messages of a group are delivered one after another.";

    [Description(KeyHelp)]
    public string? Key { get; init; }

    [Description(DelayHelp)]
    public TimeSpan? Delay { get; init; }

    [Description(AtHelp)]
    public DateTimeOffset? At { get; init; }

    [Description(TtlHelp)]
    public TimeSpan? Ttl { get; init; }

    [Description(PriorityHelp)]
    public int? Priority { get; init; }

    [Description(GroupHelp)]
    public string? Group { get; init; }

    public IReadOnlyDictionary<string, string>? Headers { get; init; }

    public PublishOptions ToOptions() =>
        (Key is null ? default : PublishOptions.Keyed(Key)) with
        {
            Delay = Delay ?? default,
            At = At,
            TimeToLive = Values.Limit(Ttl, "ttl"),
            Priority = Priority is < 0 or > QueueLimits.PriorityMax
                ? throw Values.Invalid($"'priority' must be from 0 to {QueueLimits.PriorityMax}")
                : Priority ?? 0,
            Group = Group,
            Headers =
                Headers?.Values.Any(static value => value is null) == true ? throw Values.Invalid("a header cannot be null") : Headers,
        };
}

internal sealed record MessageBatch
{
    public required IReadOnlyList<NewMessage> Messages { get; init; }
}

/// <summary>The result of publishing one message.</summary>
internal sealed record Published(Acceptance Outcome)
{
    [Description("The offset of an accepted message in its queue or partition.")]
    public ulong? Offset { get; init; }

    public static Published Of(PublishResult result) =>
        result.Outcome switch
        {
            PublishOutcome.Accepted => new(Acceptance.Accepted) { Offset = result.Offset },
            PublishOutcome.Duplicate => new(Acceptance.Duplicate),
            PublishOutcome.Forwarded => new(Acceptance.Forwarded),
            _ => new(Acceptance.LimitReached),
        };
}

internal sealed record PublishedBatch(IReadOnlyList<Published> Published);

/// <summary>A leased message.</summary>
internal sealed record Delivery(
    [property: Description("Acks, nacks or extends this delivery, at any node.")] string Receipt,
    ulong Offset,
    [property: Description("The number of this attempt, from 1.")] uint Attempts,
    int Priority,
    [property: Description("When the lease ends, by the clock of the cluster.")] DateTimeOffset Expires,
    ulong PlacementGroup,
    IReadOnlyDictionary<string, string> Headers
) : Content;

internal sealed record Deliveries(IReadOnlyList<Delivery> Messages);
