namespace Wetware.Protocol.Queues;

/// <summary>The state of a message. A message is removed when it is acked, or dropped as a dead letter.</summary>
public enum MessageState
{
    /// <summary>No message.</summary>
    None = 0,

    /// <summary>The message can be leased.</summary>
    Ready = 1,

    /// <summary>The message becomes ready at a set time.</summary>
    Delayed = 2,

    /// <summary>A consumer has leased the message until a deadline.</summary>
    Leased = 3,

    /// <summary>The message has used all its attempts. It stays in the queue until it is revived or dropped.</summary>
    Dead = 4,

    /// <summary>The message waits until the earlier messages of its message group are done.</summary>
    Waiting = 5,
}
