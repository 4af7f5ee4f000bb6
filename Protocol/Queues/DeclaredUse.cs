namespace Wetware.Protocol.Queues;

/// <summary>What the command <see cref="CommandKind.Declare"/> says about a queue.</summary>
internal enum DeclaredUse : byte
{
    None = 0,

    /// <summary>An application has a handler for it.</summary>
    Consumer = 1,

    /// <summary>It is a log.</summary>
    Log = 2,

    /// <summary>An owner has declared its options, so it is not <see cref="QueueTraits.Provisional"/> any more.</summary>
    Owner = 3,

    /// <summary>Its consumers have gone for good.</summary>
    NoConsumers = 4,

    /// <summary>It is the queue of a subscriber, whose handler the application has, if one is named.</summary>
    Subscriber = 5,
}
