using Wetware.Host.Loops;

namespace Wetware.Host.Services.PubSub;

/// <summary>The limits of pub-sub topics, each with its unit and its reason.</summary>
internal static class Limits
{
    /// <summary>Bytes that a subscription takes besides its call: its queue, its stream, and the message that it is sending.</summary>
    public const int SubscriptionBytes = 8 << 10;

    /// <summary>Subscriptions of one node: 16,384, or fewer with less than 2 GiB of memory. Further ones fail as overloaded.</summary>
    public static int SubscriptionsMax { get; } = (int)(Heap.Limit(16_384L * SubscriptionBytes, share: 16) / SubscriptionBytes);

    /// <summary>Bytes that all subscriptions of one node keep for slow consumers. Further messages are dropped and counted.</summary>
    public static long SubscriptionsBytesMax { get; } = Heap.Limit(64L << 20, share: 16);

    /// <summary>Bytes that a kept message takes besides its content. Without them, empty messages would cost nothing.</summary>
    public const int MessageOverheadBytes = 32;

    /// <summary>
    /// Publications of one node that can wait for the gossip loop at the same time. They delay the frames of other nodes, because signing
    /// one takes about a tenth of a millisecond.
    /// </summary>
    public const int PublicationsPendingMax = 16;
}
