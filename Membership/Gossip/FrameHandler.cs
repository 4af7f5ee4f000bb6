using Wetware.Membership.Gossip.Pex;

namespace Wetware.Membership.Gossip;

/// <summary>
/// Handles the content of a frame (a gossip packet): members' signed records, probes, statements about members, digests (ids of records),
/// comparisons and pages of views (member lists), pub/sub messages, and peer exchanges.
/// </summary>
internal sealed class FrameHandler(NodeState state, OwnRecord own, Burials burials, MemberSampling sampling)
{
    private readonly List<ulong> _scratch = [];

    /// <summary>Stores a record from a frame, and forwards it if it is new.</summary>
    internal void Learn(SignedRecord record, Frame frame)
    {
        if (record.Tail == state.Tail)
        {
            own.Reflected(record);
            return;
        }

        if (state.Tombstones.Blocks(record) || (state.View.TryGet(record.Tail, out var known) && !record.Supersedes(known)))
        {
            state.Counters.Stale++;
            if (frame.PageNext == 0 && record.Tail != frame.From)
            {
                state.Tree.Duplicate(frame.From);
            }

            return;
        }

        if (record.IsLeave)
        {
            burials.Bury(record, Fate.Left);
            state.Tree.Push(record, frame.From, state.Now);
            return;
        }

        var joined = !state.View.Contains(record.Tail);
        state.View.Set(record);
        state.Sampler.Heard(record);
        state.Reconciler.Changed(state.Now);
        if (joined)
        {
            state.Rings.Add(record.Tail);
            state.Tombstones.Remove(record.Tail);
        }

        state.Tree.Push(record, frame.From, state.Now);
        state.Changes.Enqueue(new MemberChange(joined ? MemberChangeKind.Joined : MemberChangeKind.Updated, record));
    }

    /// <summary>
    /// Answers the frame's probe, and handles its answer to a probe of this node. Starts a comparison of views if the sender's view
    /// differs.
    /// </summary>
    internal void Probed(Frame frame)
    {
        if (frame.Ping != 0)
        {
            var answer = state.SendQueue.Urgent(frame.From);
            answer.Ack = frame.Ping;
            answer.Fingerprint = (uint)state.View.Fingerprint;
            answer.ViewCount = (uint)state.View.Count;
        }

        if (frame.Ack != 0)
        {
            _scratch.Clear();
            if (state.Probes.Answered(frame.From, frame.Ack, _scratch))
            {
                state.Detector.Answered();
            }

            foreach (var asker in _scratch)
            {
                state.SendQueue.Say(asker, new Word(WordKind.Vouch, frame.From, 0, 0));
            }
        }

        if (frame.ViewCount != 0)
        {
            state.Reconciler.Compare(frame.From, frame.Fingerprint, own.IsYoung, state.Now);
        }
    }

    /// <summary>Handles a statement of one member about another, or about this node.</summary>
    internal void Hear(ulong from, in Word word)
    {
        switch (word.Kind)
        {
            case WordKind.Reach when state.View.Contains(word.Subject) && word.Subject != state.Tail:
                state.Probes.Ping(word.Subject, from, state.Now);
                break;
            case WordKind.Vouch:
                state.Detector.Vouched(in word, state.Now);
                break;
            case WordKind.Alert:
                state.Detector.Alerted(from, in word, state.Now);
                break;
            case WordKind.Dead or WordKind.Buried when word.Subject == state.Tail:
                own.Refute(from, word.Seq);
                break;
            case WordKind.Dead:
                burials.Condemned(from, in word);
                break;
            case WordKind.Buried when state.View.TryGet(word.Subject, out var record) && record.Record.Seq <= word.Seq:
                // Tell the member that it is considered dead. If it is alive, it publishes a newer record, which both this node and the
                // sender of the report then accept.
                state.SendQueue.Say(word.Subject, word);
                state.Detector.Verify(word.Subject, state.Now);
                break;
            default:
                break;
        }
    }

    /// <summary>
    /// Handles the frame's content for the broadcast tree, the comparison of views, pub/sub topics, peer exchange, and joining nodes.
    /// </summary>
    internal void Exchange(Frame frame)
    {
        if (frame.Prune)
        {
            state.Links.Prune(frame.From);
        }

        if (frame.Graft)
        {
            state.Links.Graft(frame.From);
        }

        ExchangeRecords(frame);
        Compare(frame);
        ExchangeMessages(frame);
        if (frame.Samples.Count > 0)
        {
            sampling.Receive(frame);
        }

        if (frame.PageNext != 0)
        {
            state.Joiner.Page(frame.From, frame.PageNext, state.Now);
        }

        if (frame.PullAt != 0)
        {
            state.Joiner.Serve(frame.From, frame.PullAt, own.Latest);
        }
    }

    private void ExchangeRecords(Frame frame)
    {
        foreach (var digest in frame.Have)
        {
            if (digest.Tail != state.Tail)
            {
                state.Tree.Announced(frame.From, digest, state.Now);
            }
        }

        foreach (var wanted in frame.Want)
        {
            state.Tree.Wanted(frame.From, wanted);
        }
    }

    private void Compare(Frame frame)
    {
        _scratch.Clear();
        foreach (var range in frame.Sync)
        {
            state.Reconciler.Answer(frame.From, range, _scratch);
        }

        foreach (var tail in _scratch)
        {
            if (state.Tombstones.TryGet(tail, out var buried))
            {
                state.SendQueue.Say(tail, new Word(WordKind.Buried, tail, buried.Record.Seq, 0));
            }
        }
    }

    private void ExchangeMessages(Frame frame)
    {
        foreach (var message in frame.Messages)
        {
            state.Topics.Receive(message, frame.From);
        }

        foreach (var id in frame.MessagesHave)
        {
            state.Topics.Announced(frame.From, in id, state.Now);
        }

        foreach (var id in frame.MessagesWant)
        {
            state.Topics.Wanted(frame.From, in id);
        }
    }
}
