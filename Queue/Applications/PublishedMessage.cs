using Wetware.Core;

namespace Wetware.Queue.Applications;

/// <summary>A message that a state machine has published, and that may not have been passed on to its queue yet.</summary>
/// <param name="Number">Its sequence number among all messages that the machine has published, counted from 0.</param>
/// <param name="Queue">The name of its queue.</param>
/// <param name="Payload">Its bytes.</param>
internal readonly record struct PublishedMessage(ulong Number, string Queue, ReadOnlyMemory<byte> Payload)
{
    /// <summary>The message's encoded time of delivery, time to live, group, priority and headers; empty if it has none.</summary>
    public ReadOnlyMemory<byte> Options { get; init; }

    /// <summary>The log entry that has published it; zero if it was loaded from a snapshot.</summary>
    internal LogIndex Entry { get; init; }
}
