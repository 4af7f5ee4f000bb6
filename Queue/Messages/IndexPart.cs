using Wetware.Core;

namespace Wetware.Queue.Messages;

/// <summary>The messages of an <see cref="IndexRange"/> as a snapshot has stored them.</summary>
/// <param name="File">The file, which holds a checksum and the messages without their payloads.</param>
/// <param name="Count">The number of messages.</param>
internal readonly record struct IndexPart(IStoredBytes File, int Count);
