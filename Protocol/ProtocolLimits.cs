namespace Wetware.Protocol;

/// <summary>The limits of nodes that affect clients.</summary>
internal static class ProtocolLimits
{
    /// <summary>
    /// The number of messages that a node keeps for a subscription with a slow reader. Then it drops the oldest and counts them.
    /// </summary>
    public const int SubscriptionMessagesMax = 1_024;

    /// <summary>The longest message of a topic, in bytes: it travels in one frame of gossip. Publishing a longer one throws.</summary>
    public const int TopicMessageBytesMax = 32 * 1024;
}
