namespace Wetware.Membership.Gossip.Pex;

/// <summary>
/// Peer sampling for a member of a cluster. The node remembers a random sample of peers, including unreachable ones, and across restarts.
/// It contacts them from time to time, so that separated parts of a cluster find each other again after any time. A node that knows no live
/// member contacts all the peers in its sample. Two members exchange parts of their samples in gossip packets, with short ids instead of
/// whole records where possible. If the sample has room, random members are added.
/// </summary>
internal sealed class MemberSampling(NodeState state, OwnRecord own)
{
    private readonly List<PexEntry> _received = [];
    private readonly List<Sample> _sent = [];
    private ulong _callAt;
    private int _cursor;

    private PeerSampler Sampler => state.Sampler;

    internal void Tick()
    {
        if (state.View.Count == 1)
        {
            CallAll();
            return;
        }

        Fill();
        if (Sampler.TryRepeat(state.Now, out var to, out var given) && state.View.Contains(to))
        {
            Send(to, given, isAnswer: false);
        }

        if (!Sampler.TryBegin(state.Now, ref state.Random, out var partner))
        {
            return;
        }

        if (state.View.Contains(partner.Tail))
        {
            Send(partner.Tail, Sampler.Give(partner.Tail, own.Latest, state.Now, ref state.Random), isAnswer: false);
        }
        else
        {
            Sampler.Await(partner.Tail, state.Now);
            Call(partner);
        }
    }

    /// <summary>Handles a member's request for an exchange, or its answer to this node's request.</summary>
    internal void Receive(Frame frame)
    {
        _received.Clear();
        foreach (var sample in frame.Samples)
        {
            if (Resolve(frame.From, in sample) is { } record)
            {
                _received.Add(new PexEntry(record, sample.Hop));
            }
        }

        if (frame.IsSampleAnswer)
        {
            Sampler.Take(frame.From, _received, state.Now, ref state.Random);
        }
        else if (Sampler.Answer(frame.From, _received, own.Latest, state.Now, ref state.Random) is { } answer)
        {
            Send(frame.From, answer, isAnswer: true);
        }
    }

    /// <summary>
    /// The signed record for one received entry; null if the entry is unusable. If the peer is a current member, returns the copy in this
    /// node's member list, which is already verified.
    /// </summary>
    private SignedRecord? Resolve(ulong from, in Sample sample)
    {
        if (state.View.TryGet(sample.Digest.Tail, out var member))
        {
            return member;
        }

        // A non-member's record is kept only if it was sent in full and is not outdated. The sender itself must be a member.
        var isRemembered = sample.Record is not null && sample.Digest.Tail != from && !state.Tombstones.Blocks(sample.Record);
        return isRemembered ? sample.Record : null;
    }

    private void Send(ulong to, List<PexEntry> given, bool isAnswer)
    {
        _sent.Clear();
        foreach (var entry in given)
        {
            var isMember = state.View.Contains(entry.Record.Tail);
            _sent.Add(new Sample(Digest.Of(entry.Record), entry.Hop, isMember ? null : entry.Record));
        }

        state.SendQueue.Exchange(to, _sent, isAnswer);
    }

    /// <summary>
    /// Adds a random member at each tick while the sample has room. Choosing at random keeps the sample from being biased towards the
    /// members that were known first.
    /// </summary>
    private void Fill()
    {
        var view = Sampler.View;
        if (view.Count >= Math.Min(state.Options.Pex.View, state.View.Count - 1))
        {
            return;
        }

        var member = state.View.Random(ref state.Random);
        if (!view.Contains(member.Tail))
        {
            view.TryAdd(new PexEntry(member, 1));
        }
    }

    /// <summary>Contacts all remembered peers repeatedly, a few at a time, because this node has no reachable members.</summary>
    private void CallAll()
    {
        if (state.Now < _callAt)
        {
            return;
        }

        _callAt = state.Now + (ulong)state.Options.Pex.AloneMs;
        for (var i = 0; i < Math.Min(state.Options.Pex.AloneCalls, Sampler.View.Count); i++)
        {
            Call(Sampler.View[_cursor++ % Sampler.View.Count].Record);
        }
    }

    /// <summary>Introduces this node to a peer that is not a member, and requests that peer's member list.</summary>
    private void Call(SignedRecord peer)
    {
        if (peer.Record.Profile.Addresses is { Length: > 0 } addresses)
        {
            var address = addresses[(int)state.Random.Below((ulong)addresses.Length)];
            var frame = state.SendQueue.Stranger(address);
            frame.Records.Add(own.Latest);
            frame.PullAt = 1;
        }
    }
}
