using System.Text;

namespace Wetware.Client;

/// <summary>How a message is published.</summary>
public readonly record struct PublishOptions
{
    /// <summary>The key by which a queue with deduplication detects duplicates. Not allowed in other queues.</summary>
    public ReadOnlyMemory<byte>? Key { get; init; }

    /// <summary>Returns options with a deduplication key.</summary>
    /// <param name="key">The deduplication key, which is encoded as UTF-8.</param>
    public static PublishOptions Keyed(string key) => new() { Key = Encoding.UTF8.GetBytes(key) };

    /// <summary>The time until the message is delivered for the first time; at most 36,500 days.</summary>
    public TimeSpan Delay { get; init; }

    /// <summary>
    /// When the message is first delivered, by the cluster's clock; at once if null or past. Cannot be combined with a <see cref="Delay"/>.
    /// </summary>
    public DateTimeOffset? At { get; init; }

    /// <summary>
    /// The time after which the message is removed, unless a consumer has it then; at most 36,500 days. Zero for never. It counts from the
    /// publication, so it must be longer than the delay.
    /// </summary>
    public TimeSpan TimeToLive { get; init; }

    /// <summary>From 0, the default, to 7. Messages of a higher priority are delivered first.</summary>
    public int Priority { get; init; }

    /// <summary>
    /// The group of the message; none if null. The messages of a group are delivered one after another in the order of their publication:
    /// each one only when the one before it is acked, has expired or is dead. Other groups are not held up. A message with a group cannot
    /// have a delay.
    /// </summary>
    public string? Group { get; init; }

    /// <summary>
    /// Metadata that consumers can read without parsing the payload; null for none. Headers count towards the size of the payload.
    /// </summary>
    public IReadOnlyDictionary<string, string>? Headers { get; init; }

    /// <summary>
    /// An idempotency key: a unique text of 1 to 255 characters; null for none. For an hour, a repeat of the request with this key, from
    /// any process, has no effect and gets the first result. A different request with the same key fails as a conflict.
    /// </summary>
    public string? IdempotencyKey { get; init; }

    /// <summary>The type of the payload; null unless the default JSON has written it.</summary>
    internal Serialization.Messages.MessageJson? Json { get; init; }
}
