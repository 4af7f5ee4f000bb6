namespace Wetware.Host.Services.PubSub;

/// <summary>The limits of pub-sub topics, each with its unit and its reason.</summary>
internal static class Limits
{
    /// <summary>
    /// Bytes that a subscription takes besides its open RPC call: its queue, its stream, and the message that it is sending.
    /// </summary>
    public const int SubscriptionBytes = 8 << 10;

    /// <summary>
    /// The maximum number of subscriptions of one node, or fewer if its memory budget is small. Further ones fail as overloaded.
    /// </summary>
    public const int SubscriptionsMax = 16_384;

    /// <summary>
    /// The maximum number of bytes that all subscriptions of one node keep for slow consumers. Further messages are dropped and counted.
    /// </summary>
    public const long SubscriptionsBytesMax = 64L << 20;

    /// <summary>
    /// Bytes that a kept message takes besides its content. Without this charge, any number of empty messages could be kept.
    /// </summary>
    public const int MessageOverheadBytes = 32;

    /// <summary>
    /// The maximum number of publications of one node that can wait for the gossip loop at the same time. Further ones wait outside the
    /// loop. The loop takes about 0.1 ms to sign each publication, and messages from other nodes wait meanwhile.
    /// </summary>
    public const int PublicationsPendingMax = 16;
}
