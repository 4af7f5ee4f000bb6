using System.Runtime.InteropServices;
using Wetware.Core;

namespace Wetware.Membership.Gossip.Broadcast;

/// <summary>
/// The score of each peer: a number that each offence lowers, and that returns to zero with time. The link to a peer with a low score
/// becomes lazy: it carries only the ids of new data. Frames (gossip packets) from a peer with a very low score are dropped until it has
/// recovered. Only offences that are proved to come from a peer lower its score, so no peer can discredit another. Invariant: every score
/// is between <see cref="Limits.StandingMin"/> and zero.
/// </summary>
internal sealed class PeerScores
{
    /// <summary>
    /// A peer whose score has recovered to above this value is no longer tracked once it is idle. Its score then counts as zero.
    /// </summary>
    private const double Forgotten = -0.5;

    private readonly Dictionary<ulong, Score> _peers = [];
    private readonly List<ulong> _forgotten = [];
    private ulong _now;

    internal PeerScores(ulong now) => _now = now;

    /// <summary>The number of peers that are tracked, because their score is below zero or they recently sent frames.</summary>
    internal int Count => _peers.Count;

    internal void Blame(ulong tail, Offence offence)
    {
        ref var score = ref Get(tail);
        var cost = offence switch
        {
            Offence.BadSignature or Offence.Malformed => 30,
            Offence.Excess => 0.1,
            _ => 0.2,
        };
        // A correct peer keeps sending duplicates if the request to stop was lost. So duplicates alone can make the link lazy, but never
        // lower the score so far that the peer is ignored.
        var floor = offence == Offence.Duplicate ? Math.Min(score.Value, Limits.StandingLazy - 1) : Limits.StandingMin;
        score.Value = Math.Max(floor, score.Value - cost);
        score.IsIgnored |= score.Value <= Limits.StandingIgnored;
        Invariant.Check(score.Value is <= 0 and >= Limits.StandingMin);
    }

    /// <summary>
    /// Counts a frame from a peer. If the frame exceeds that peer's rate limit, lowers the peer's score and returns false.
    /// </summary>
    internal bool TryFrame(ulong tail)
    {
        if (Get(tail).Frames.TryTake(1, TimeOf(_now)))
        {
            return true;
        }

        Blame(tail, Offence.Excess);
        return false;
    }

    internal bool IsLazy(ulong tail) => _peers.TryGetValue(tail, out var score) && score.Value <= Limits.StandingLazy;

    internal bool IsIgnored(ulong tail) => _peers.TryGetValue(tail, out var score) && score.IsIgnored;

    /// <summary>The score of a peer: zero or less.</summary>
    internal double Of(ulong tail) => _peers.TryGetValue(tail, out var score) ? score.Value : 0;

    /// <summary>
    /// Lets all scores recover towards zero for the time that has passed, and stops tracking idle peers that have recovered.
    /// </summary>
    internal void Tick(ulong now)
    {
        var passed = now - Math.Min(now, _now);
        _now = Math.Max(_now, now);
        var left = Math.Pow(0.5, passed / (double)Limits.StandingHalfLifeMs);
        Invariant.Check(left is >= 0 and <= 1);
        _forgotten.Clear();
        foreach (var tail in _peers.Keys)
        {
            ref var score = ref CollectionsMarshal.GetValueRefOrNullRef(_peers, tail);
            score.Value *= left;
            score.IsIgnored &= score.Value <= Limits.StandingLazy;
            if (score.Value > Forgotten && score.Frames.IsFull(TimeOf(now)))
            {
                _forgotten.Add(tail);
            }
        }

        foreach (var tail in _forgotten)
        {
            _peers.Remove(tail);
        }
    }

    private ref Score Get(ulong tail)
    {
        ref var score = ref CollectionsMarshal.GetValueRefOrAddDefault(_peers, tail, out var isKnown);
        if (!isKnown)
        {
            score.Frames = new TokenBucket(Limits.PeerFramesPerSecondMax, Limits.PeerFramesBurst, TimeOf(_now));
        }

        return ref score;
    }

    private static TimeSpan TimeOf(ulong now) => TimeSpan.FromMilliseconds((long)now);

    private struct Score
    {
        internal double Value;
        internal TokenBucket Frames;
        internal bool IsIgnored;
    }
}
