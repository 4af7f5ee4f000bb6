using Wetware.Core;

namespace Wetware.Membership.Gossip;

/// <summary>
/// Detects dead members. Each member is assigned a few observers, which probe it regularly. A member that does not answer is suspected: it
/// is probed again, directly and through others, as in SWIM (Das, Gupta and Motivala 2002), and its other observers are notified and do the
/// same. A death is declared soonest if all observers agree, and much later if only one suspects the member. So an observer with a bad
/// connection does not easily remove a healthy member. A node waits longer if its own process was paused, or if others have reached a
/// member that it suspected (Dadgar, Phillips and Currey, "Lifeguard", 2018).
/// </summary>
internal sealed class FailureDetector
{
    /// <summary>
    /// The upper limit of the local health multiplier (Lifeguard), which rises when this node itself seems to be at fault. At this limit,
    /// the node's timeouts are longer by a half.
    /// </summary>
    private const int AwarenessMax = 8;

    /// <summary>
    /// The most time in milliseconds that this node's own lateness adds to its timeouts. With more, a death on an overloaded host would go
    /// unnoticed for too long.
    /// </summary>
    private const ulong GraceMsMax = 10_000;

    private readonly GossipOptions _options;
    private readonly ulong _self;
    private readonly MemberView _view;
    private readonly Rings _rings;
    private readonly Contacts _contacts;
    private readonly SendQueue _sendQueue;
    private readonly Probes _probes;
    private readonly Dictionary<ulong, Doubt> _doubts = [];

    /// <summary>Suspicions that have proved wrong, for reuse. Each lost probe starts one.</summary>
    private readonly Stack<Doubt> _spares = new();
    private readonly List<ulong> _observers = [];
    private readonly List<ulong> _ended = [];
    private readonly List<ulong> _dead = [];
    private readonly ulong _startedAt;
    private int _awareness;
    private ulong _missedMs;

    // Extra time for timeouts. It grows by the time that this node ran late, and shrinks by half a tick interval at each tick.
    private ulong _graceMs;

    internal FailureDetector(
        GossipOptions options,
        ulong self,
        ulong now,
        MemberView view,
        Rings rings,
        Contacts contacts,
        SendQueue sendQueue,
        Probes probes
    )
    {
        _options = options;
        _self = self;
        _startedAt = now;
        _view = view;
        _rings = rings;
        _contacts = contacts;
        _sendQueue = sendQueue;
        _probes = probes;
    }

    /// <summary>The time at which the next probe is due or an unanswered one times out, whichever is earlier.</summary>
    internal ulong NextDue => _probes.NextDue(Scaled(_options.AckMs));

    internal bool HasDoubts => _doubts.Count > 0;

    /// <summary>Whether a member is suspected.</summary>
    internal bool IsDoubted(ulong tail) => _doubts.ContainsKey(tail);

    /// <summary>Clears the list, and fills it with the suspected members.</summary>
    internal void ListSuspects(List<PeerId> suspects)
    {
        suspects.Clear();
        foreach (var tail in _doubts.Keys)
        {
            if (_view.TryGet(tail, out var member))
            {
                suspects.Add(member.Record.Peer);
            }
        }
    }

    /// <summary>Advances the time. Returns the members that this node now declares dead.</summary>
    internal List<ulong> Tick(ulong now, ref Prng prng)
    {
        _graceMs -= Math.Min(_graceMs, (ulong)_options.TickMs / 2);
        _probes.Tick(now, Scaled(_options.AckMs), ref prng, this);
        _ended.Clear();
        _dead.Clear();
        foreach (var (tail, doubt) in _doubts)
        {
            if (!_view.TryGet(tail, out var record) || record.Record.Seq != doubt.Seq || _contacts.HeardAfter(tail, doubt.Since))
            {
                _ended.Add(tail);
            }
            else if (IsOver(tail, doubt, now))
            {
                _dead.Add(tail);
            }
            else
            {
                Pursue(tail, doubt, now, ref prng);
            }
        }

        foreach (var tail in _ended)
        {
            End(tail, now);
        }

        Invariant.Check(!_dead.Contains(_self));
        return _dead;
    }

    /// <summary>Called when a frame from a member arrived: it is alive.</summary>
    internal void Heard(ulong tail, ulong now)
    {
        if (_doubts.ContainsKey(tail))
        {
            End(tail, now);
        }
    }

    /// <summary>Called when a probe was answered. This is evidence that this node is healthy, so its timeouts shrink by one step.</summary>
    internal void Answered() => _awareness = Math.Max(0, _awareness - 1);

    /// <summary>Called when a probe was not answered in time.</summary>
    internal void Missed(ulong tail, ulong sentAt) => Begin(tail, sentAt);

    /// <summary>
    /// Called when this process was paused for a while. It may have missed answers, so it drops its unanswered probes, restarts its
    /// suspicions, and raises its timeouts to the maximum.
    /// </summary>
    internal void Paused(ulong now)
    {
        _awareness = AwarenessMax;
        _probes.Forget();
        foreach (var doubt in _doubts.Values)
        {
            doubt.Since = now;
            doubt.MissedMs = 0;
            doubt.Votes.Clear();
        }
    }

    /// <summary>
    /// Called when this node ran late: a tick came <c>missedMs</c> later than it should, as on an overloaded host. The node could not
    /// receive anything in the missed time, so that time does not count towards any timeout.
    /// </summary>
    internal void Late(ulong missedMs)
    {
        _missedMs += missedMs;
        Invariant.Check(missedMs > 0);
        _graceMs = Math.Min(GraceMsMax, _graceMs + missedMs);
        _probes.Late(missedMs);
        foreach (var doubt in _doubts.Values)
        {
            doubt.MissedMs += missedMs;
        }
    }

    /// <summary>Called when another observer cannot reach a member.</summary>
    internal void Alerted(ulong from, in Word word, ulong now)
    {
        if (!_view.TryGet(word.Subject, out var record) || record.Record.Seq != word.Seq)
        {
            return;
        }

        var age = _contacts.Age(word.Subject, now);
        if (age <= (ulong)_options.DoubtProbeMs && !_doubts.ContainsKey(word.Subject))
        {
            _sendQueue.Say(from, new Word(WordKind.Vouch, word.Subject, word.Seq, (uint)age));
            return;
        }

        var doubt = Begin(word.Subject, now);
        if (doubt is not null && !doubt.Votes.Contains(from) && IsObserver(from, word.Subject))
        {
            doubt.Votes.Add(from);
        }
    }

    /// <summary>Called when another member reports that it has heard from the subject of <c>word</c>.</summary>
    internal void Vouched(in Word word, ulong now)
    {
        var at = now - Math.Min(now, word.AgeMs);
        _contacts.Vouched(word.Subject, at);
        if (_doubts.TryGetValue(word.Subject, out var doubt) && at > doubt.Since)
        {
            // Others reach the member and this node does not, so the fault may be on this side.
            _awareness = Math.Min(AwarenessMax, _awareness + 1);
            End(word.Subject, now);
        }
    }

    /// <summary>
    /// Called when another node reports that it has removed a member as dead. This node probes the member for a while, and declares it dead
    /// only if it does not answer.
    /// </summary>
    internal void Verify(ulong tail, ulong now)
    {
        var doubt = Begin(tail, now);
        doubt?.IsHearsay = true;
    }

    private Doubt? Begin(ulong tail, ulong since)
    {
        if (_doubts.TryGetValue(tail, out var known))
        {
            return known;
        }

        if (tail == _self || !_view.TryGet(tail, out var record) || _contacts.HeardAfter(tail, since))
        {
            return null;
        }

        var doubt = _spares.TryPop(out var spare) ? spare : new Doubt();
        doubt.Begin(record.Record.Seq, since, alertAt: since + Scaled(_options.AlertMs));
        _doubts[tail] = doubt;
        return doubt;
    }

    /// <summary>Ends a suspicion that proved wrong, and notifies the observers that shared it.</summary>
    private void End(ulong tail, ulong now)
    {
        if (!_doubts.Remove(tail, out var doubt))
        {
            return;
        }

        _spares.Push(doubt);
        if (!_view.Contains(tail))
        {
            return;
        }

        var age = _contacts.Age(tail, now);
        foreach (var voter in doubt.Votes)
        {
            if (age <= (ulong)_options.UnanimousMs && _view.Contains(voter))
            {
                _sendQueue.Say(voter, new Word(WordKind.Vouch, tail, doubt.Seq, (uint)age));
            }
        }
    }

    /// <summary>Probes a suspected member again, directly and through others, and notifies its other observers.</summary>
    private void Pursue(ulong tail, Doubt doubt, ulong now, ref Prng prng)
    {
        if (now >= doubt.NextProbeAt)
        {
            doubt.NextProbeAt = now + (ulong)_options.DoubtProbeMs;
            _probes.Ping(tail, now);
            for (var i = 0; i < _options.DoubtRelays && _view.Count > 2; i++)
            {
                var relay = _view.Random(ref prng).Tail;
                if (relay != tail && relay != _self && !_doubts.ContainsKey(relay))
                {
                    _sendQueue.Say(relay, new Word(WordKind.Reach, tail, doubt.Seq, 0));
                }
            }
        }

        if (now < doubt.NextAlertAt || doubt.IsHearsay || !MayAccuse(tail, now))
        {
            return;
        }

        doubt.NextAlertAt = now + (ulong)(2 * _options.DoubtProbeMs);
        _rings.Observers(tail, _observers);
        foreach (var observer in _observers)
        {
            if (observer != _self)
            {
                _sendQueue.Say(observer, new Word(WordKind.Alert, tail, doubt.Seq, 0));
            }
        }
    }

    private bool IsOver(ulong tail, Doubt doubt, ulong now)
    {
        var age = doubt.Age(now);
        age -= Math.Min(age, _graceMs);
        if (doubt.IsHearsay)
        {
            return age >= Scaled(_options.VerifyMs) && MayAccuse(tail, now);
        }

        if (age < Scaled(_options.UnanimousMs) || !MayAccuse(tail, now) || !IsObserver(_self, tail))
        {
            return false;
        }

        // IsObserver has just filled _observers. The count starts with this node's own vote.
        var votes = 1;
        foreach (var observer in _observers)
        {
            votes += observer != _self && doubt.Votes.Contains(observer) ? 1 : 0;
        }

        Invariant.Check(votes <= _observers.Count);
        return votes > 1 ? votes >= _observers.Count || age >= Scaled(_options.MajorityMs) : age >= Scaled(_options.AloneMs);
    }

    /// <summary>
    /// Whether this node may report its suspicion of a member to others. A node that has just started may not, because it and its peers may
    /// be busy. Neither may a node that receives no frames from other members, because it may be disconnected.
    /// </summary>
    private bool MayAccuse(ulong tail, ulong now) =>
        now - _startedAt >= (ulong)_options.WitnessMs + _missedMs
        && _contacts.AnyOtherAfter(tail, now - Math.Min(now, Scaled(_options.ContactMs)));

    private bool IsObserver(ulong candidate, ulong subject)
    {
        _rings.Observers(subject, _observers);
        return _observers.Contains(candidate);
    }

    private ulong Scaled(int ms) => (ulong)(ms + (ms * _awareness / (2 * AwarenessMax)));

    /// <summary>Ends the suspicion of a member that was removed from this node's member list.</summary>
    internal void Forget(ulong tail) => _doubts.Remove(tail);
}
