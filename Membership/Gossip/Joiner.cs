using Wetware.Core;
using Wetware.Core.Multiformats;

namespace Wetware.Membership.Gossip;

/// <summary>
/// Loads a new node's first view (its list of live members): it contacts a seed address, and then requests the seed's view page by page.
/// Seeds that are not in the view are contacted again and again, at growing intervals.
/// </summary>
internal sealed class Joiner(GossipOptions options, MemberView view, SendQueue sendQueue)
{
    private readonly List<Multiaddr> _seeds = [];
    private ulong _source;
    private uint _pullAt;
    private ulong _retryAt;
    private int _waitMs = options.SeedMs;
    private int _cursor;

    internal void Add(Multiaddr seed)
    {
        if (!_seeds.Contains(seed))
        {
            // Move the cursor so that the new seed is contacted next.
            _cursor = _seeds.Count - 1;
            _seeds.Add(seed);
            _retryAt = 0;
            _waitMs = options.SeedMs;
        }
    }

    internal void Tick(SignedRecord own, ulong now)
    {
        if (now < _retryAt)
        {
            return;
        }

        if (_pullAt != 0 && view.Contains(_source))
        {
            // The page or its request was lost.
            Pull(now);
            return;
        }

        _pullAt = 0;
        _retryAt = now + (ulong)_waitMs;
        _waitMs = Math.Min(_waitMs * 2, view.Count > 1 ? options.SeedMsMax : options.SeedMsMax / 5);
        if (NextSeed(own) is { } seed)
        {
            var frame = sendQueue.Stranger(seed);
            frame.Records.Add(own);
            frame.PullAt = 1;
        }
    }

    /// <summary>Handles a page from a member, and requests the next one.</summary>
    internal void Page(ulong from, uint next, ulong now)
    {
        if (next == uint.MaxValue)
        {
            _pullAt = 0;
            return;
        }

        if (next > _pullAt)
        {
            (_source, _pullAt) = (from, next);
            Pull(now);
        }
    }

    /// <summary>Sends a page of this node's view.</summary>
    internal void Serve(ulong to, uint at, SignedRecord own)
    {
        var frame = sendQueue.Page(to);
        var start = (int)Math.Min(at - 1, (uint)view.Count);
        var end = start;
        if (start == 0)
        {
            // Start with this node's own signed record, because a new node can verify a packet only if it knows the sender.
            frame.Records.Add(own);
        }

        for (var bytes = 0; end < view.Count && end - start < options.PageRecords && bytes < Limits.PageBytesMax; end++)
        {
            if (view[end].Tail != to && view[end].Tail != own.Tail)
            {
                frame.Records.Add(view[end]);
                bytes += view[end].Envelope.Length;
            }
        }

        frame.PageNext = end == view.Count ? uint.MaxValue : (uint)end + 1;
        // The next page must start after this one. Otherwise, a joining node could request pages forever.
        Invariant.Check(frame.PageNext == uint.MaxValue || frame.PageNext > at);
    }

    private void Pull(ulong now)
    {
        _retryAt = now + (ulong)options.SeedMs;
        sendQueue.Urgent(_source).PullAt = _pullAt;
    }

    /// <summary>The next seed that is neither in the view nor this node itself.</summary>
    private Multiaddr? NextSeed(SignedRecord own)
    {
        for (var tries = 0; tries < _seeds.Count; tries++)
        {
            _cursor = (_cursor + 1) % _seeds.Count;
            var seed = _seeds[_cursor];
            if (!IsIn(own, seed) && !IsKnown(seed))
            {
                return seed;
            }
        }

        return null;
    }

    private bool IsKnown(Multiaddr seed)
    {
        if (seed.Peer is { IsNone: false } peer)
        {
            return view.Contains(peer.Tail);
        }

        for (var i = 0; i < view.Count; i++)
        {
            if (IsIn(view[i], seed))
            {
                return true;
            }
        }

        return false;
    }

    private static bool IsIn(SignedRecord record, Multiaddr address)
    {
        foreach (var own in record.Record.Profile.Addresses)
        {
            // An address in a record can have the peer id appended, so a prefix also matches, except in a relay (circuit) address.
            if (own.Equals(address) || (own.Bytes.StartsWith(address.Bytes) && !own.TrySplitCircuit(out _)))
            {
                return true;
            }
        }

        return false;
    }
}
