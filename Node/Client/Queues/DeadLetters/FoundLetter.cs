using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>A dead letter, with where it is and the queue to which a retry returns it.</summary>
/// <param name="Message">The message, with the offset by which the searched queue names it.</param>
/// <param name="Queue">The queue that has it.</param>
/// <param name="Offset">Its offset there.</param>
/// <param name="Source">The queue to which a retry moves it back; null if it has stayed in its original queue.</param>
internal readonly record struct FoundLetter(ScannedMessage Message, QueueInfo Queue, ulong Offset, string? Source);
