namespace Wetware.Protocol.Queues;

/// <summary>What a queue records about its purpose, from cluster level 11 on.</summary>
[Flags]
internal enum QueueTraits : byte
{
    None = 0,

    /// <summary>It was opened as a log, so it refuses consumers and subscribers.</summary>
    Log = 1,

    /// <summary>
    /// It has subscribers, and refuses the uses that they would starve. A queue that got its subscribers below level 11 lacks this trait.
    /// </summary>
    Source = 2,

    /// <summary>It was created without options, and no owner has declared any. So it can still get deduplication.</summary>
    Provisional = 4,

    /// <summary>It was declared as the queue of a subscriber. So its messages are copies for one application.</summary>
    Subscriber = 8,
}
