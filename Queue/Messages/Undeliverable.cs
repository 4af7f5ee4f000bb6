using System.Text;

namespace Wetware.Queue.Messages;

/// <summary>Why a queue can never take a committed message. Each is the error of its dead letter, and so part of the replicated state.</summary>
internal static class Undeliverable
{
    public const string TooLarge = "the message is larger than the queue's BytesMax";
    public const string BeyondAccepted = "the queue had reached its AcceptedMax";
    public const string KeyMismatch = "the message and the queue differ in whether they have a deduplication key";
    public const string KeysFull = "the queue remembers as many keys as it can";

    public static bool IsCauseOf(DeadLetterRecord letter) =>
        letter.Attempts == 0 && Encoding.UTF8.GetString(letter.Error) is TooLarge or BeyondAccepted or KeyMismatch or KeysFull;
}
