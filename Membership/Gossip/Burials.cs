namespace Wetware.Membership.Gossip;

/// <summary>
/// Removes members from the view (this node's list of live members): those that this node's failure detector or other members declared
/// dead, those that left, and those whose records expired while this node was isolated. It also contacts dead members from time to time,
/// because they may only have been disconnected.
/// </summary>
internal sealed class Burials(NodeState state, OwnRecord own)
{
    private readonly List<ulong> _lost = [];
    private ulong _seekAt;

    /// <summary>
    /// This node counts as isolated once it has heard from no member for this many milliseconds. Only then can the members' records (their
    /// signed descriptions, which have a TTL) expire. It outlasts a round of probes with a random one.
    /// For example, a node that probes every 667 ms, and whose next subject is dead, may hear nothing for 1,334 ms among live members.
    /// </summary>
    private ulong AloneMsMin => (ulong)(state.Options.Rings + 2) * (ulong)state.Options.ProbeMs;

    /// <summary>Called when this node's detector declares a member dead. Notifies all members, and the member itself.</summary>
    internal void Declare(ulong tail)
    {
        if (!state.View.TryGet(tail, out var record))
        {
            return;
        }

        state.Counters.Declared++;
        var word = new Word(WordKind.Dead, tail, record.Record.Seq, 0);
        Flood(state.Tail, in word);
        state.SendQueue.Say(tail, new Word(WordKind.Buried, tail, record.Record.Seq, 0));
        Bury(record, Fate.Died);
    }

    /// <summary>Handles a report that a member was declared dead by its observers, the members that are assigned to probe it.</summary>
    internal void Condemned(ulong from, in Word word)
    {
        if (!state.View.TryGet(word.Subject, out var record) || record.Record.Seq > word.Seq)
        {
            return;
        }

        var age = state.Contacts.Age(word.Subject, state.Now);
        if (age <= (ulong)state.Options.ContactMs)
        {
            // This node heard from the member recently, so the report is wrong. Tell the reporter that the member is alive, and forward the
            // report to the member so that it can refute it.
            state.SendQueue.Say(from, new Word(WordKind.Vouch, word.Subject, word.Seq, (uint)age));
            state.SendQueue.Say(word.Subject, word);
            return;
        }

        Flood(from, in word);
        Bury(record, Fate.Died);
    }

    /// <summary>Removes a member, and remembers the reason.</summary>
    internal void Bury(SignedRecord record, Fate fate)
    {
        var known = state.View.Contains(record.Tail);
        state.Tombstones.Add(record, fate, state.Now);
        // Keep the member's address among the remembered peers, and only mark it as unreachable. All members may have left to restart
        // later.
        state.Sampler.View.Silence(record.Tail);
        if (!known)
        {
            return;
        }

        state.View.Remove(record.Tail);
        state.Rings.Remove(record.Tail);
        state.Links.Graft(record.Tail);
        state.Topics.Forget(record.Tail);
        state.Detector.Forget(record.Tail);
        state.Contacts.Forget(record.Tail);
        state.Reconciler.Changed(state.Now);
        state.Changes.Enqueue(new MemberChange(fate == Fate.Left ? MemberChangeKind.Left : MemberChangeKind.Died, record));
    }

    /// <summary>
    /// Removes each member whose TTL is no longer than the time for which this node has received no packet from anyone. An isolated node
    /// cannot know that those members are alive.
    /// </summary>
    internal void LoseUnrenewed()
    {
        var view = state.View;
        var alone = state.Now - Math.Min(state.Now, Math.Max(state.Contacts.LastFrame, own.Since));
        if (view.Count < 2 || alone < AloneMsMin)
        {
            return;
        }

        _lost.Clear();
        for (var i = 0; i < view.Count; i++)
        {
            if (view[i].Tail != state.Tail && view[i].Record.TtlMs <= alone)
            {
                _lost.Add(view[i].Tail);
            }
        }

        foreach (var tail in _lost)
        {
            if (view.TryGet(tail, out var record))
            {
                Bury(record, Fate.Lost);
            }
        }
    }

    /// <summary>Contacts a random dead member, if that is due. The member may be alive on the other side of a network partition.</summary>
    internal void Seek()
    {
        if (state.Now < _seekAt || !state.Tombstones.TryRandomDead(ref state.Random, out var dead))
        {
            return;
        }

        var age = (int)Math.Min(state.Now - state.Tombstones.LastDeath, (ulong)state.Options.TombstoneMs);
        _seekAt = state.Now + (ulong)state.Random.Between(state.Options.SeekMs / 2, state.Options.SeekMs + (age / 10));
        state.SendQueue.Say(dead.Tail, new Word(WordKind.Buried, dead.Tail, dead.Record.Seq, 0));
        state.SendQueue.Urgent(dead.Tail).Records.Add(own.Latest);
    }

    private void Flood(ulong from, in Word word)
    {
        foreach (var to in state.Rings.Neighbours)
        {
            if (to != from && to != word.Subject)
            {
                state.SendQueue.Say(to, in word);
            }
        }
    }
}
