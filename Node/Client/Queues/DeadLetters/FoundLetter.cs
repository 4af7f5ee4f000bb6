using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>A dead letter, and its way back.</summary>
/// <param name="Message">The message, with the offset by which the searched queue names it.</param>
/// <param name="Queue">The queue that has it.</param>
/// <param name="Offset">Its offset there.</param>
/// <param name="Source">The queue to which it moves back; null if it is dead in its source.</param>
internal readonly record struct FoundLetter(ScannedMessage Message, QueueInfo Queue, ulong Offset, string? Source);
