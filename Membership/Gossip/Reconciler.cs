namespace Wetware.Membership.Gossip;

/// <summary>
/// Finds the differences between two nodes' views (lists of live members), and removes them. Every probe and answer contains a fingerprint
/// (hash) of the whole view. If the fingerprints differ for longer than news takes to spread, the two nodes compare fingerprints of ever
/// smaller parts, then digests (ids of the members' records), and send each other the missing records. This takes a logarithmic number of
/// steps. If one node has a member that the other declared dead, both probe it before they change their view. So two halves of a cluster
/// can merge without losing members.
/// </summary>
internal sealed class Reconciler(GossipOptions options, MemberView view, Tombstones tombstones, SendQueue sendQueue)
{
    /// <summary>
    /// A part of the view with at most this many members is sent as a list of its members, instead of being divided further.
    /// </summary>
    private const int ListMax = 16;

    private readonly uint[] _prints = new uint[SyncRange.FanOut];
    private readonly List<int> _differing = [];
    private ulong _changedAt;
    private ulong _comparedAt;

    /// <summary>Records that the view has just changed.</summary>
    internal void Changed(ulong now) => _changedAt = now;

    /// <summary>Handles another node's fingerprint. Starts a comparison if the views have differed for long enough.</summary>
    internal void Compare(ulong from, uint fingerprint, bool young, ulong now)
    {
        var haste = young ? 10 : 1;
        var sinceCompared = now - Math.Min(now, _comparedAt);
        var rested =
            now - Math.Min(now, _changedAt) >= (ulong)(options.SettleMs / haste) && sinceCompared >= (ulong)(options.SyncMs / haste);
        if (fingerprint == (uint)view.Fingerprint || (!rested && sinceCompared < (ulong)options.SyncAnywayMs))
        {
            return;
        }

        _comparedAt = now;
        sendQueue.Compare(from, Describe(0, 0));
    }

    /// <summary>
    /// Handles another node's description of a part of its view. Answers with descriptions of the sub-parts that differ or, if the part
    /// lists its members, sends and requests the records that differ. Adds to <c>verify</c> the members that the other node lists but this
    /// node has removed, which must be probed.
    /// </summary>
    internal void Answer(ulong from, SyncRange range, List<ulong> verify)
    {
        if (range.Depth is < 0 or >= SyncRange.DepthMax)
        {
            return;
        }

        if (range.Prints.Count == SyncRange.FanOut)
        {
            // Describe calls Measure, which overwrites _prints. So collect the differing sub-parts before describing any of them.
            Measure(range.Depth, range.Prefix);
            _differing.Clear();
            for (var child = 0; child < SyncRange.FanOut; child++)
            {
                if (_prints[child] != range.Prints[child])
                {
                    _differing.Add(child);
                }
            }

            foreach (var child in _differing)
            {
                sendQueue.Compare(from, Describe(range.Depth + 1, (range.Prefix << 4) | (uint)child));
            }

            return;
        }

        AnswerList(from, range, verify);
    }

    /// <summary>
    /// Describes a part of this node's view: by the fingerprints of its sixteen sub-parts, or by a list of its members if they are few.
    /// </summary>
    private SyncRange Describe(int depth, ulong prefix)
    {
        var part = new SyncRange(depth, prefix, [], []);
        if (depth < SyncRange.DepthMax - 1 && Measure(depth, prefix) > ListMax)
        {
            return new SyncRange(depth, prefix, [.. _prints], []);
        }

        var digests = new List<Digest>();
        for (var i = 0; i < view.Count; i++)
        {
            if (part.Covers(view[i].Tail))
            {
                digests.Add(Digest.Of(view[i]));
            }
        }

        return new SyncRange(depth, prefix, [], digests);
    }

    /// <summary>Computes the fingerprints of the sub-parts of a part, and returns its number of members.</summary>
    private int Measure(int depth, ulong prefix)
    {
        var part = new SyncRange(depth, prefix, [], []);
        _prints.AsSpan().Clear();
        var count = 0;
        for (var i = 0; i < view.Count; i++)
        {
            var record = view[i];
            if (part.Covers(record.Tail))
            {
                _prints[part.ChildOf(record.Tail)] ^= (uint)record.Print;
                count++;
            }
        }

        return count;
    }

    private void AnswerList(ulong from, SyncRange range, List<ulong> verify)
    {
        foreach (var digest in range.Digests)
        {
            if (view.TryGet(digest.Tail, out var known))
            {
                var order = (int)(digest.SeqLow - (uint)known.Record.Seq);
                if (order > 0)
                {
                    sendQueue.Ask(from, digest.Tail);
                }
                else if (order < 0)
                {
                    sendQueue.Send(from, known);
                }
            }
            else if (tombstones.Blocks(digest, out var buried))
            {
                // The other node has a member that was declared dead here. Both probe it, because it may only have been unreachable.
                sendQueue.Say(from, new Word(WordKind.Buried, digest.Tail, buried.Record.Seq, 0));
                verify.Add(digest.Tail);
            }
            else
            {
                sendQueue.Ask(from, digest.Tail);
            }
        }

        OfferUnlisted(from, range);
    }

    /// <summary>Sends the records that the other node did not list.</summary>
    private void OfferUnlisted(ulong from, SyncRange range)
    {
        var listed = new HashSet<ulong>(range.Digests.Count);
        foreach (var digest in range.Digests)
        {
            listed.Add(digest.Tail);
        }

        for (var i = 0; i < view.Count; i++)
        {
            var record = view[i];
            if (range.Covers(record.Tail) && !listed.Contains(record.Tail) && record.Tail != from)
            {
                sendQueue.Send(from, record);
            }
        }
    }
}
