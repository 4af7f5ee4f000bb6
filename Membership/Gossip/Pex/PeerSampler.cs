using System.Diagnostics.CodeAnalysis;
using Wetware.Core;

namespace Wetware.Membership.Gossip.Pex;

/// <summary>
/// The peer-sampling service of one node, without I/O. From time to time, it exchanges a few records (peers' signed descriptions of
/// themselves) with a peer of its sample. The result is a random sample of all peers. Each side chooses the records to send before it adds
/// the received ones to its sample. All input must have been authenticated. At most one exchange that this node started is open at a time.
/// </summary>
internal sealed class PeerSampler
{
    /// <summary>
    /// How many times faster than normal a peer may start exchanges. With the default options, exchanges are at least 10 s apart, so a
    /// request within 2.5 s of the peer's last one is treated as a retransmission.
    /// </summary>
    private const int HasteMax = 4;

    private readonly PexOptions _options;
    private readonly ulong _self;
    private readonly GossipCounters _counters;
    private readonly Dictionary<ulong, (ulong At, List<PexEntry> Answer)> _answers = [];
    private readonly List<ulong> _calm = [];
    private readonly Stack<List<PexEntry>> _spareAnswers = new();
    private readonly List<PexEntry> _given = [];

    /// <summary>The request of the open exchange, which is <see cref="_given"/> and this node's record.</summary>
    private readonly List<PexEntry> _asked = [];
    private bool _hasAsked;
    private ulong _partner;
    private ulong _repeatAt;
    private ulong _answerBy;
    private ulong _nextAt;
    private bool _hasMixed;

    internal PeerSampler(PexOptions options, ulong self, GossipCounters counters, ulong now, ref Prng prng)
    {
        _options = options;
        _self = self;
        _counters = counters;
        View = new PexView(options, self);
        _nextAt = now + prng.Below((ulong)options.AloneMs);
    }

    internal PexView View { get; }

    private ulong RestMs => (ulong)(_options.IntervalMs / 2 / HasteMax);

    /// <summary>Whether an exchange is due, and with which peer. Until the first answer arrives, exchanges start more often.</summary>
    internal bool TryBegin(ulong now, ref Prng prng, [NotNullWhen(true)] out SignedRecord? partner)
    {
        partner = null;
        if (now < _nextAt)
        {
            return false;
        }

        var pause = _hasMixed ? _options.IntervalMs : 2 * _options.AloneMs;
        _nextAt = now + (ulong)prng.Between(pause / 2, pause);
        Calm(now);
        if (_partner != 0)
        {
            _counters.ExchangesLost++;
            View.Missed(_partner, ref prng);
            _partner = 0;
        }

        return View.TryPartner(ref prng, out partner);
    }

    /// <summary>The records that start an exchange with a peer. The node then waits for the answer.</summary>
    internal List<PexEntry> Give(ulong to, SignedRecord own, ulong now, ref Prng prng)
    {
        Await(to, now);
        _given.Clear();
        _given.AddRange(View.Offer(to, ref prng));
        Invariant.Check(own.Tail == _self);
        Fill(_asked, _given, own);
        _hasAsked = true;
        _repeatAt = now + (ulong)_options.RepeatMs;
        return _asked;
    }

    /// <summary>Whether the same records must be sent again, because there was no answer.</summary>
    internal bool TryRepeat(ulong now, out ulong to, [NotNullWhen(true)] out List<PexEntry>? given)
    {
        (to, given) = (_partner, null);
        if (_partner != 0 && _hasAsked && now >= _repeatAt && now < _answerBy)
        {
            _repeatAt = now + (ulong)_options.RepeatMs;
            given = _asked;
        }

        return given is not null;
    }

    /// <summary>
    /// Starts waiting for a peer's answer. If the peer has not responded when the next exchange is due, this exchange counts as lost.
    /// </summary>
    internal void Await(ulong to, ulong now)
    {
        Invariant.Check(to != _self);
        _partner = to;
        _hasAsked = false;
        _answerBy = now + (ulong)_options.TimeoutMs;
        _counters.ExchangesBegun++;
    }

    /// <summary>Called when a peer joined, returned, or published a new record.</summary>
    internal void Heard(SignedRecord record)
    {
        View.Update(record);
        if (_partner == record.Tail)
        {
            _partner = 0;
        }
    }

    /// <summary>
    /// Handles a peer's request for an exchange. Returns the records to send; null if the request is rejected. A peer that asks again
    /// shortly after has not received the answer, and gets the same one. Its records are added only once.
    /// </summary>
    internal List<PexEntry>? Answer(ulong from, List<PexEntry> given, SignedRecord own, ulong now, ref Prng prng)
    {
        if (_answers.TryGetValue(from, out var before) && now - Math.Min(now, before.At) < RestMs)
        {
            return before.Answer;
        }

        if (!IsHonest(from, given))
        {
            _counters.ExchangesRefused++;
            return null;
        }

        var mine = View.Offer(from, ref prng);
        View.Merge(given, mine, ref prng);
        var answer = _spareAnswers.TryPop(out var spare) ? spare : [];
        Fill(answer, mine, own);
        Forget(from);
        _answers[from] = (now, answer);
        return answer;
    }

    /// <summary>Handles the answer to an exchange. Late and unrequested answers are rejected.</summary>
    internal void Take(ulong from, List<PexEntry> given, ulong now, ref Prng prng)
    {
        if (from != _partner || now > _answerBy || !IsHonest(from, given))
        {
            _counters.ExchangesRefused++;
            return;
        }

        _partner = 0;
        _counters.ExchangesDone++;
        View.Merge(given, _given, ref prng);
        _given.Clear();
        _hasMixed = true;
    }

    /// <summary>
    /// Whether the records are valid: there are at most half as many as a sample holds, and only the sender's own record has a hop count
    /// (its age in exchanges) of zero.
    /// </summary>
    private bool IsHonest(ulong from, List<PexEntry> given)
    {
        if (given.Count > _options.ExchangeMax)
        {
            return false;
        }

        foreach (var entry in given)
        {
            if (entry.Hop == 0 != (entry.Record.Tail == from))
            {
                return false;
            }
        }

        return true;
    }

    private static void Fill(List<PexEntry> exchange, List<PexEntry> entries, SignedRecord own)
    {
        exchange.Clear();
        exchange.AddRange(entries);
        if (own.Envelope.Length <= Limits.PexRecordBytesMax)
        {
            exchange.Add(new PexEntry(own, 0));
        }
    }

    /// <summary>
    /// Removes cached answers once the minimum interval between exchanges has passed, so that their receivers can start new exchanges.
    /// </summary>
    private void Calm(ulong now)
    {
        _calm.Clear();
        foreach (var (tail, (at, _)) in _answers)
        {
            if (now - Math.Min(now, at) >= RestMs)
            {
                _calm.Add(tail);
            }
        }

        foreach (var tail in _calm)
        {
            Forget(tail);
        }
    }

    private void Forget(ulong tail)
    {
        if (_answers.Remove(tail, out var old))
        {
            old.Answer.Clear();
            _spareAnswers.Push(old.Answer);
        }
    }
}
