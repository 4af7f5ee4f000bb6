using System.ComponentModel;
using Wetware.Client;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Contracts;

/// <summary>A message that was read without a lease.</summary>
internal sealed record StoredMessage(
    ulong Offset,
    MessageState State,
    uint Attempts,
    int Priority,
    IReadOnlyDictionary<string, string> Headers
) : Content
{
    /// <summary>Headers are held as they are stored, and as strings in UTF-16.</summary>
    public const int HeaderCopies = 3;

    [Description("Where and why it has used all its attempts.")]
    public DeadLetterOrigin? DeadLetter { get; init; }

    [Description("Its last failed attempt, if it gets another one.")]
    public PendingRetry? Retry { get; init; }

    /// <summary>About how much memory a message takes, with its headers as strings, and the texts of its failures.</summary>
    public static int BytesOf(ScannedMessage message) =>
        message.Payload.Length
        + (HeaderCopies * message.Headers.Length)
        + (message.DeadLetter is { } letter ? letter.Error.Length + letter.StackTrace.Length : 0)
        + (message.Retry is { } retry ? retry.Error.Length + retry.StackTrace.Length : 0);

    public static StoredMessage Of(ScannedMessage message) =>
        new(message.Offset, message.State, message.Attempts, message.Priority, QueueFailures.Headers(message.Headers))
        {
            Bytes = message.Payload,
            DeadLetter = message.DeadLetter is { } letter
                ? new(letter.Queue, letter.Offset, letter.Attempts, letter.Error, letter.Time)
                {
                    StackTrace = letter.StackTrace is [_, ..] stack ? stack : null,
                }
                : null,
            Retry = message.Retry,
        };
}

internal sealed record DeadLetterOrigin(string Queue, ulong Offset, uint Attempts, string Error, DateTimeOffset Time)
{
    [Description("The type and the top frames of the exception and of each inner one.")]
    public string? StackTrace { get; init; }
}

internal sealed record MessagePage(
    IReadOnlyList<StoredMessage> Messages,
    [property: Description("The parameter from for the messages after these.")] ulong Next
);

internal sealed record DeadLetterPage(IReadOnlyList<StoredMessage> Messages)
{
    [Description("The parameter skip for the next page; absent on the last one.")]
    public int? Next { get; init; }
}

/// <summary>Messages that were removed before a reader reached them.</summary>
internal sealed record Gap(ulong Offset, ulong Count);

internal sealed record Removal(long Removed)
{
    [Description("After the purge of a queue with subscribers: the copies that they keep.")]
    public string? Warning { get; init; }
}

internal sealed record RetrySummary(
    long Retried,
    [property: Description("Those that stay, because a consumer of the dead-letter queue holds them.")] long Leased,
    [property: Description("Those that stay, because they have no source queue.")] long WithoutSource
);
