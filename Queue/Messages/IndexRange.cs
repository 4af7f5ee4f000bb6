namespace Wetware.Queue.Messages;

/// <summary>Consecutive offsets of a queue, whose messages a snapshot describes together.</summary>
/// <param name="Queue">The number of the queue.</param>
/// <param name="Number">Any of the offsets, shifted right by <see cref="PayloadOptions.IndexPartOffsetsLog"/>.</param>
internal readonly record struct IndexRange(int Queue, ulong Number);
