namespace Wetware.Protocol.Queues;

/// <summary>The kind of an operation in a transaction.</summary>
internal enum OperationKind
{
    /// <summary>Adds a message.</summary>
    Enqueue = 0,

    /// <summary>Removes a leased message, because its work is done.</summary>
    Ack = 1,

    /// <summary>Ends a lease early, so that the message is delivered again.</summary>
    Nack = 2,

    /// <summary>Extends a lease.</summary>
    Extend = 3,

    /// <summary>Makes a dead message ready again and resets its attempts.</summary>
    Revive = 4,

    /// <summary>Removes a dead message.</summary>
    Drop = 5,

    /// <summary>Requires that a key has not changed.</summary>
    Expect = 6,

    /// <summary>Sets the value of a key.</summary>
    Put = 7,

    /// <summary>Removes a key.</summary>
    Delete = 8,

    /// <summary>Sets the rate limit of a lane, the part of a crawl's queue for one host.</summary>
    Pace = 9,

    /// <summary>Requires that the next message of a queue gets the given offset.</summary>
    ExpectOffset = 10,

    /// <summary>Makes the message of the preceding enqueue a dead letter of another queue. Needs cluster level 9.</summary>
    MarkDead = 13,
}
