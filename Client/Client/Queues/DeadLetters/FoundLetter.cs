using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>A dead letter, with where it is and the queue to which a retry returns it.</summary>
/// <param name="Message">
/// The message, with its offset in the searched queue. If it has moved out of that queue, this is the offset that it had there.
/// </param>
/// <param name="Queue">The queue that stores the message.</param>
/// <param name="Offset">The message's offset in the queue that stores it.</param>
/// <param name="Source">The queue to which a retry moves it back; null if it has stayed in its original queue.</param>
internal readonly record struct FoundLetter(ScannedMessage Message, QueueInfo Queue, ulong Offset, string? Source)
{
    /// <summary>The letter without its payload and headers, which would keep their whole page in memory.</summary>
    public FoundLetter WithoutContent() => this with { Message = Message with { Payload = default, Headers = default } };

    /// <summary>Picks the dead letters of the queue <c>searched</c> from some messages of <c>holder</c>.</summary>
    public static List<FoundLetter> Among(IEnumerable<ScannedMessage> messages, QueueInfo holder, string searched)
    {
        List<FoundLetter> found = [];
        foreach (var message in messages)
        {
            if (holder.Name != searched)
            {
                if (message.DeadLetter is { } letter && letter.Queue == searched)
                {
                    found.Add(new(message with { Offset = letter.Offset, Attempts = letter.Attempts }, holder, message.Offset, searched));
                }
            }
            else if (message.State == MessageState.Dead)
            {
                found.Add(new(message, holder, message.Offset, Source: null));
            }
            else if (holder.Options.AttemptsMax == 0 && message.DeadLetter is { } received)
            {
                found.Add(new(message, holder, message.Offset, received.Queue));
            }
        }

        return found;
    }
}
