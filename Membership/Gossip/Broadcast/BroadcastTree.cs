using System.Diagnostics.CodeAnalysis;
using Wetware.Core;

namespace Wetware.Membership.Gossip.Broadcast;

/// <summary>
/// Sends new member records (each node's signed description of itself) to all members over a tree that builds itself (Leitão, Pereira and
/// Rodrigues, "Epidemic Broadcast Trees", 2007). The link to each neighbour is eager or lazy. An eager link carries the records at once. A
/// lazy link carries only their digests (short ids of records), after a delay. A node that receives a record twice makes the link of the
/// second copy lazy. A node that receives a digest without the record requests the record, and makes that link eager again. A goodbye is
/// the record with which a member leaves.
/// </summary>
internal sealed class BroadcastTree(
    GossipOptions options,
    MemberView view,
    Tombstones tombstones,
    Rings rings,
    Links links,
    SendQueue sendQueue
)
{
    /// <summary>
    /// The maximum number of records that a node waits for after it has received their digests. Records beyond the limit are found later,
    /// when two nodes compare their member lists.
    /// </summary>
    private const int MissingMax = 4_096;

    /// <summary>
    /// The number of records that are forwarded immediately between two ticks. Further records wait for the next tick and are sent
    /// together.
    /// </summary>
    private const int HastyMax = 8;

    private readonly List<(ulong DueAt, ulong To, Digest Digest)> _held = [];
    private readonly Dictionary<Digest, Missing> _missing = [];
    private readonly List<Digest> _arrived = [];
    private int _pushed;

    /// <summary>Sends a record to all neighbours except the one that it came from.</summary>
    internal void Push(SignedRecord record, ulong from, ulong now)
    {
        _pushed++;
        foreach (var to in rings.Neighbours)
        {
            if (to == from || to == record.Tail)
            {
                continue;
            }

            if (links.IsLazy(to))
            {
                _held.Add((now + (ulong)options.LazyMs, to, Digest.Of(record)));
            }
            else
            {
                sendQueue.Send(to, record);
                if (_pushed <= HastyMax)
                {
                    sendQueue.Urgent(to);
                }
            }
        }
    }

    /// <summary>
    /// Called when a known record has arrived again. Two neighbours then send whole records to this node, so the link to the second sender
    /// becomes lazy.
    /// </summary>
    internal void Duplicate(ulong from)
    {
        if (rings.Neighbours.Contains(from))
        {
            links.Repeated(from);
            sendQueue.For(from).Prune = true;
        }
    }

    /// <summary>
    /// Handles a neighbour's digest. Returns true if this node does not have the record, which it will then request unless the record
    /// arrives soon.
    /// </summary>
    internal bool Announced(ulong from, Digest digest, ulong now)
    {
        if (IsHere(digest))
        {
            return false;
        }

        if (_missing.TryGetValue(digest, out var missing))
        {
            missing.Sources.Add(from);
        }
        else if (_missing.Count < MissingMax)
        {
            _missing[digest] = new Missing(now + (ulong)options.GraftMs, from);
        }

        Invariant.Check(_missing.Count <= MissingMax);

        return true;
    }

    /// <summary>Handles a neighbour's request for an announced record.</summary>
    internal void Wanted(ulong from, ulong tail)
    {
        if (TryGet(tail, out var record))
        {
            sendQueue.Send(from, record);
            sendQueue.Urgent(from);
        }
    }

    /// <summary>Sends the digests that are due, and requests records that did not arrive.</summary>
    internal void Tick(ulong now)
    {
        _pushed = 0;
        SendHeld(now);
        _arrived.Clear();
        foreach (var (digest, missing) in _missing)
        {
            if (IsHere(digest) || missing.Sources.Count == 0)
            {
                _arrived.Add(digest);
            }
            else if (now >= missing.DueAt)
            {
                missing.DueAt = now + (ulong)options.GraftMs;
                AskNext(digest.Tail, missing);
            }
        }

        foreach (var digest in _arrived)
        {
            _missing.Remove(digest);
        }
    }

    /// <summary>The latest record of a member, or its goodbye if it has left.</summary>
    private bool TryGet(ulong tail, [NotNullWhen(true)] out SignedRecord? record) =>
        view.TryGet(tail, out record) || (tombstones.TryGet(tail, out record) && record.IsLeave);

    /// <summary>Whether the node has the record that a digest names, or a newer one.</summary>
    private bool IsHere(Digest digest) =>
        (view.TryGet(digest.Tail, out var known) && (int)(digest.SeqLow - (uint)known.Record.Seq) <= 0) || tombstones.Blocks(digest, out _);

    private void AskNext(ulong tail, Missing missing)
    {
        Invariant.Check(missing.Sources.Count > 0);
        var source = missing.Sources[0];
        missing.Sources.RemoveAt(0);
        if (!view.Contains(source))
        {
            return;
        }

        links.Graft(source);
        sendQueue.Ask(source, tail);
        sendQueue.For(source).Graft = true;
    }

    private void SendHeld(ulong now)
    {
        var sent = 0;
        while (sent < _held.Count && _held[sent].DueAt <= now)
        {
            var (_, to, digest) = _held[sent];
            sent++;
            // Skip a digest whose record was replaced or removed while the digest was held back.
            if (view.Contains(to) && TryGet(digest.Tail, out var record) && digest.Names(record))
            {
                sendQueue.Announce(to, digest);
            }
        }

        _held.RemoveRange(0, sent);
        Invariant.Check(_held.Count == 0 || _held[0].DueAt > now);
    }

    private sealed class Missing(ulong dueAt, ulong source)
    {
        internal ulong DueAt { get; set; } = dueAt;

        internal List<ulong> Sources { get; } = [source];
    }
}
