using System.Runtime.InteropServices;
using Wetware.Core;

namespace Wetware.Membership.Gossip;

/// <summary>
/// The failure detector's unanswered ("open") probes, and the order in which members are probed. Invariant: at most <see cref="OpenMax"/>
/// probes are open.
/// </summary>
internal sealed class Probes(GossipOptions options, ulong self, MemberView view, Rings rings, SendQueue sendQueue)
{
    /// <summary>
    /// The maximum number of open probes, far more than a healthy cluster has. At the limit, the oldest probe is dropped.
    /// </summary>
    private const int OpenMax = 256;

    private readonly List<Probe> _open = [];
    private ulong _nextAt;
    private uint _number;
    private int _cursor;

    /// <summary>Reports the probes that were not answered in time, and sends the next probe if it is due.</summary>
    internal void Tick(ulong now, ulong ackMs, ref Prng prng, FailureDetector detector)
    {
        for (var i = _open.Count - 1; i >= 0; i--)
        {
            var probe = _open[i];
            if (now - Math.Min(now, probe.SentAt + probe.MissedMs) >= ackMs)
            {
                _open.RemoveAt(i);
                if (probe.For == self)
                {
                    detector.Missed(probe.To, probe.SentAt);
                }
            }
        }

        if (now >= _nextAt)
        {
            // Vary the interval by up to 10% in either direction, so that members do not all probe at the same time.
            var tenth = options.ProbeMs / 10;
            _nextAt = now + (ulong)(options.ProbeMs + prng.Between(-tenth, tenth));
            if (Next(ref prng) is { } next)
            {
                Ping(next, now);
            }
        }
    }

    /// <summary>Probes a member for this node.</summary>
    internal void Ping(ulong to, ulong now) => Ping(to, self, now);

    /// <summary>Probes a member on behalf of <c>asker</c>, which cannot reach it (an indirect probe).</summary>
    internal void Ping(ulong to, ulong asker, ulong now)
    {
        Invariant.Check(to != self);
        if (_open.Count >= OpenMax)
        {
            _open.RemoveAt(0);
        }

        var frame = sendQueue.Urgent(to);
        if (frame.Ping == 0)
        {
            _number = _number == uint.MaxValue ? 1 : _number + 1;
            frame.Ping = _number;
        }

        _open.Add(new Probe(frame.Ping, to, asker, now, MissedMs: 0));
        Invariant.Check(_open.Count <= OpenMax);
    }

    /// <summary>
    /// Closes the probes that an answer belongs to. Adds the members that requested them to <c>askers</c>, and returns whether one of the
    /// probes was this node's own.
    /// </summary>
    internal bool Answered(ulong from, uint number, List<ulong> askers)
    {
        var own = false;
        for (var i = _open.Count - 1; i >= 0; i--)
        {
            var probe = _open[i];
            if (probe.Number != number || probe.To != from)
            {
                continue;
            }

            own |= probe.For == self;
            if (probe.For != self)
            {
                askers.Add(probe.For);
            }

            _open.RemoveAt(i);
        }

        return own;
    }

    internal ulong NextDue(ulong ackMs) => _open is [var oldest, ..] ? Math.Min(_nextAt, oldest.SentAt + ackMs) : _nextAt;

    internal void Forget() => _open.Clear();

    /// <summary>Extends the timeouts because this node ran late. The answers may already have arrived.</summary>
    internal void Late(ulong missedMs)
    {
        foreach (ref var probe in CollectionsMarshal.AsSpan(_open))
        {
            probe = probe with { MissedMs = probe.MissedMs + missedMs };
        }
    }

    /// <summary>Chooses the member to probe: the members assigned to this node in turn, and from time to time a random member.</summary>
    private ulong? Next(ref Prng prng)
    {
        if (view.Count < 2)
        {
            return null;
        }

        _cursor++;
        if (_cursor % options.RandomProbeEvery == 0)
        {
            var member = view.Random(ref prng).Tail;
            return member == self ? null : member;
        }

        var subjects = rings.Subjects;
        return subjects.Count == 0 ? null : subjects[_cursor % subjects.Count];
    }

    private readonly record struct Probe(uint Number, ulong To, ulong For, ulong SentAt, ulong MissedMs);
}
