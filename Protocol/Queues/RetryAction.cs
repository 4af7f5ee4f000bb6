namespace Wetware.Protocol.Queues;

/// <summary>What a revive does with a message that awaits its retry: <c>pendingRetry</c> in <c>queue.capnp</c>.</summary>
internal enum RetryAction : byte
{
    /// <summary>The revive is for a dead message.</summary>
    None = 0,

    /// <summary>The message becomes the next of its priority.</summary>
    RunNow = 1,

    /// <summary>The message dies of its last failure.</summary>
    GiveUp = 2,
}
