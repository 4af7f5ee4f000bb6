namespace Wetware.Protocol.Queues;

/// <summary>
/// The names and limits of outboxes: reserved queues with the messages for one queue of another Raft group. Replicas create outboxes too,
/// so a change needs a new cluster level.
/// </summary>
internal static class OutboxQueues
{
    public const string Prefix = "ww/outbox/";

    /// <summary>
    /// The last part of the name of a subscriber's outbox. It holds plain copies of messages, and any other outbox holds encoded
    /// operations.
    /// </summary>
    public const string Copies = "copies";

    /// <summary>When an outbox is full, the commands that publish to its target fail.</summary>
    public static QueueOptions Options => new(MessagesMax: 1 << 20) { BytesMax = 1 << 30 };

    public static string NameFor(QueueId target) => $"{Prefix}{target.Group}/{target}";

    public static string NameForCopies(QueueId subscriber) => $"{NameFor(subscriber)}/{Copies}";

    public static bool HoldsCopies(ReadOnlySpan<byte> name) => name.StartsWith("ww/outbox/"u8) && name.EndsWith("/copies"u8);
}
