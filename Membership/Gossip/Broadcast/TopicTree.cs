using System.Diagnostics.CodeAnalysis;
using Wetware.Core;

namespace Wetware.Membership.Gossip.Broadcast;

/// <summary>
/// Sends pub/sub messages to all members, over the broadcast tree that also carries membership updates. The application receives each
/// message at most once. There is no order between publishers. If the application is too slow, the oldest messages are dropped and counted.
/// </summary>
internal sealed class TopicTree(GossipOptions options, Rings rings, Links links, SendQueue sendQueue, GossipCounters counters)
{
    /// <summary>
    /// How many times the node requests a message that a neighbour has announced by its id. After that, the node gives up, because delivery
    /// is not guaranteed.
    /// </summary>
    private const int TriesMax = 6;

    private readonly SeenMessages _seen = new();
    private readonly Dictionary<MessageId, Missing> _missing = [];
    private readonly Queue<TopicMessage> _delivered = new();
    private readonly List<MessageId> _done = [];

    internal bool IsSeen(in MessageId id) => _seen.IsSeen(in id);

    internal bool TryTake([NotNullWhen(true)] out TopicMessage? message) => _delivered.TryDequeue(out message);

    /// <summary>Handles a verified message, from a neighbour or from this node.</summary>
    internal void Receive(TopicMessage message, ulong from)
    {
        if (_seen.IsSeen(message.Id))
        {
            if (rings.Neighbours.Contains(from))
            {
                links.Repeated(from);
                sendQueue.For(from).Prune = true;
            }

            return;
        }

        _seen.Add(message);
        if (_delivered.Count >= Limits.UndeliveredMax)
        {
            _delivered.Dequeue();
            counters.Undelivered++;
        }

        _delivered.Enqueue(message);
        Invariant.Check(_delivered.Count <= Limits.UndeliveredMax);
        foreach (var to in rings.Neighbours)
        {
            if (to == from || to == message.Id.Origin)
            {
                continue;
            }

            if (links.IsLazy(to))
            {
                sendQueue.Announce(to, message.Id);
            }
            else
            {
                sendQueue.Send(to, message);
            }
        }
    }

    /// <summary>Handles a neighbour's announcement that it has a message.</summary>
    internal void Announced(ulong from, in MessageId id, ulong now)
    {
        if (_seen.IsSeen(in id))
        {
            return;
        }

        if (_missing.TryGetValue(id, out var missing))
        {
            missing.Sources.Add(from);
        }
        else if (_missing.Count < Limits.SeenMessagesMax)
        {
            _missing[id] = new Missing(now + (ulong)options.GraftMs, from);
        }
    }

    /// <summary>Handles a neighbour's request for a message.</summary>
    internal void Wanted(ulong from, in MessageId id)
    {
        if (_seen.TryGet(in id, out var message))
        {
            sendQueue.Send(from, message);
        }
    }

    /// <summary>Requests announced messages that did not arrive.</summary>
    internal void Tick(ulong now)
    {
        _done.Clear();
        foreach (var (id, missing) in _missing)
        {
            if (_seen.IsSeen(in id))
            {
                _done.Add(id);
            }
            else if (now >= missing.DueAt)
            {
                if (missing.Tries == TriesMax)
                {
                    _done.Add(id);
                    continue;
                }

                Invariant.Check(missing.Tries < TriesMax && missing.Sources.Count > 0);
                // Asks the neighbours in turn, because the request, the answer or the neighbour itself may be lost.
                var source = missing.Sources[missing.Tries++ % missing.Sources.Count];
                missing.DueAt = now + (ulong)options.GraftMs;
                links.Graft(source);
                sendQueue.Ask(source, id);
                sendQueue.For(source).Graft = true;
            }
        }

        foreach (var id in _done)
        {
            _missing.Remove(id);
        }
    }

    internal void Forget(ulong tail) => _seen.ForgetOrigin(tail);

    private sealed class Missing(ulong dueAt, ulong source)
    {
        internal ulong DueAt { get; set; } = dueAt;

        internal int Tries { get; set; }

        internal List<ulong> Sources { get; } = [source];
    }
}
