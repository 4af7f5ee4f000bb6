namespace Wetware.Client.Scheduling;

/// <summary>What a <see cref="ConsumerCore"/> tells its driver to do.</summary>
internal enum OrderKind : byte
{
    /// <summary>Send the lease, and report its reply or failure.</summary>
    Lease,

    /// <summary>Wait until the partition may have a message, and report the end of the wait.</summary>
    Poll,

    /// <summary>End that wait early, so that a new message wakes another consumer.</summary>
    CancelPoll,

    /// <summary>Run the message's handler, and report its return.</summary>
    Start,

    /// <summary>Ack the message, and report when its lease has ended.</summary>
    Ack,

    /// <summary>Give the messages back, and report when each lease has ended. They are of one partition, the oldest first.</summary>
    Return,

    /// <summary>Cancel the token of the message's handler.</summary>
    Interrupt,

    /// <summary>Fail the attempt of a handler that does not return. The core has forgotten the message.</summary>
    TimeOut,

    /// <summary>Let the message's lease expire, because the consumer ends without it.</summary>
    Abandon,

    /// <summary><see cref="ConsumerCore.IsStalled"/> has changed.</summary>
    StallChanged,

    /// <summary>The consumer has stopped. No order follows.</summary>
    End,
}
