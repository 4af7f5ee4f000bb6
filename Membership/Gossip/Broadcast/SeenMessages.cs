using System.Diagnostics.CodeAnalysis;
using Wetware.Core;

namespace Wetware.Membership.Gossip.Broadcast;

/// <summary>
/// The recent pub/sub messages, kept to forward them and to detect duplicates. Limited in number and bytes. Each publisher numbers its
/// messages. When old messages are evicted, the highest evicted number of each publisher is kept, so that an old message is not mistaken
/// for a new one. Invariant: the byte count is the sum of the sizes.
/// </summary>
internal sealed class SeenMessages
{
    private readonly Dictionary<MessageId, TopicMessage> _messages = [];
    private readonly Queue<MessageId> _order = new();
    private readonly Dictionary<ulong, ulong> _forgotten = [];
    private long _bytes;

    internal bool IsSeen(in MessageId id) =>
        _messages.ContainsKey(id) || (_forgotten.TryGetValue(id.Origin, out var highest) && id.Number <= highest);

    internal bool TryGet(in MessageId id, [NotNullWhen(true)] out TopicMessage? message) => _messages.TryGetValue(id, out message);

    internal void Add(TopicMessage message)
    {
        Invariant.Check(!IsSeen(message.Id));
        _messages[message.Id] = message;
        _order.Enqueue(message.Id);
        _bytes += message.Envelope.Length;
        while (_order.Count > Limits.SeenMessagesMax || _bytes > Limits.SeenBytesMax)
        {
            Forget(_order.Dequeue());
        }

        Invariant.Check(_messages.Count == _order.Count && _messages.Count <= Limits.SeenMessagesMax && _bytes <= Limits.SeenBytesMax);
    }

    /// <summary>
    /// Forgets the highest message number of a publisher that has left. That is safe, because a restarted publisher derives its first
    /// number from the wall clock, and so continues above its old numbers.
    /// </summary>
    internal void ForgetOrigin(ulong origin) => _forgotten.Remove(origin);

    private void Forget(in MessageId id)
    {
        var known = _messages.Remove(id, out var message);
        Invariant.Check(known);
        _bytes -= message!.Envelope.Length;
        Invariant.Check(_bytes >= 0 && (_messages.Count > 0 || _bytes == 0));
        _forgotten.TryGetValue(id.Origin, out var highest);
        _forgotten[id.Origin] = Math.Max(highest, id.Number);
    }
}
