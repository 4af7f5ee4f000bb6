using System.Diagnostics.CodeAnalysis;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Membership.Gossip.Broadcast;
using Wetware.Membership.Gossip.Pex;

namespace Wetware.Membership.Gossip;

/// <summary>
/// The membership protocol of one node, without I/O. The caller passes the time and the received frames (gossip packets). The node returns
/// frames to send and the changes of its view: its list of live members, each with the signed record in which it describes itself. All
/// content of a frame must have been authenticated. Time is in milliseconds of a clock that never goes back. All randomness comes from the
/// seed. Not safe for concurrent use. Invariant: the node itself is in its view, with its latest record, until it leaves.
/// </summary>
internal sealed class GossipNode
{
    /// <summary>
    /// After this many milliseconds without traffic other than probes and peer exchanges, the node is idle and may skip ticks.
    /// </summary>
    private const ulong IdleMs = 5_000;

    private readonly NodeState _state;
    private readonly OwnRecord _own;
    private readonly Burials _burials;
    private readonly MemberSampling _sampling;
    private readonly FrameHandler _frames;
    private ulong _activeAt;
    private int _idleSpan = 1;

    /// <summary>The number of ticks that the caller was allowed to skip since the last tick.</summary>
    private int _skipped;

    /// <summary>Creates a node that knows only itself.</summary>
    /// <param name="options">The protocol's times and sizes.</param>
    /// <param name="self">Signs this node's records.</param>
    /// <param name="firstSeq">
    /// The number of its first record. Derive it from the wall clock, so that it is above the numbers of earlier runs.
    /// </param>
    /// <param name="seed">The seed of its random numbers.</param>
    /// <param name="now">The present, in milliseconds.</param>
    public GossipNode(GossipOptions options, ISelf self, ulong firstSeq, ulong seed, ulong now)
    {
        options.Validate();
        var first = self.Seal(firstSeq, leave: false);
        _state = new NodeState(options, first.Tail, seed, now);
        _activeAt = now;
        _own = new OwnRecord(_state, self, first);
        _burials = new Burials(_state, _own);
        _sampling = new MemberSampling(_state, _own);
        _frames = new FrameHandler(_state, _own, _burials, _sampling);
    }

    /// <summary>This node's latest record.</summary>
    public SignedRecord Own => _own.Latest;

    /// <summary>The number of members in the view, including this node.</summary>
    public int Count => _state.View.Count;

    /// <summary>Whether the node has left. Then it sends nothing more.</summary>
    public bool HasLeft { get; private set; }

    /// <summary>
    /// Whether another running process has the same key, and this node has lost the tie-break, in which the higher <c>ServerId</c> loses.
    /// Then this node no longer renews its record.
    /// </summary>
    public bool HasYielded => _own.HasYielded;

    /// <summary>The counters of the node.</summary>
    public GossipCounters Counters => _state.Counters;

    /// <summary>
    /// The neighbours of this node, to which it forwards new records. Each is given by its short name: the last 64 bits of its peer id.
    /// </summary>
    public IReadOnlyList<ulong> Neighbours => _state.Rings.Neighbours;

    /// <summary>The member at an index of the view, which includes this node. The order is arbitrary and changes with the view.</summary>
    public SignedRecord Member(int at) => _state.View[at];

    /// <summary>Returns the latest record of a member; false if it is not in the view.</summary>
    public bool TryGet(ulong tail, out SignedRecord? record) => _state.View.TryGet(tail, out record);

    /// <summary>Returns the record of a known peer: a member, or one that has left or died.</summary>
    public bool TryRecognise(ulong tail, out SignedRecord? record) =>
        _state.View.TryGet(tail, out record) || _state.Tombstones.TryGet(tail, out record);

    /// <summary>Whether a record is new to this node. If not, its signature need not be checked.</summary>
    public bool IsNews(in PeerId peer, ulong seq, ServerId server)
    {
        if (!TryRecognise(peer.Tail, out var known))
        {
            return true;
        }

        var order = Routing.PeerRecord.CompareAge(seq, server, known!.Record.Seq, known.Record.Server);
        return order > 0 || (order == 0 && !_state.View.Contains(peer.Tail));
    }

    /// <summary>Adds an address where another member may listen.</summary>
    public void AddSeed(Multiaddr address)
    {
        _activeAt = _state.Now;
        _state.Joiner.Add(address);
    }

    /// <summary>
    /// Returns how many tick intervals may pass between the last tick and the next: one, or more if the node is idle. A caller that skips
    /// ticks must call this again after every other call to the node, because that call may end the idle period.
    /// </summary>
    public int PlanTickSpan()
    {
        var span = _state.Now - _activeAt < IdleMs ? 1 : _idleSpan;
        _skipped = Math.Max(_skipped, span - 1);
        return span;
    }

    /// <summary>The reputation scores of the peers.</summary>
    internal PeerScores PeerScores => _state.PeerScores;

    /// <summary>The random sample of peers that this node remembers, also across restarts.</summary>
    internal PexView Sample => _state.Sampler.View;

    /// <summary>Adds a remembered peer from an earlier start. It may no longer exist.</summary>
    internal void Remember(SignedRecord record, ulong hop)
    {
        if (!_state.View.Contains(record.Tail))
        {
            _state.Sampler.View.TryAdd(new PexEntry(record, Math.Max(hop, 1)));
        }
    }

    /// <summary>Adds a member without notifying others. Simulations use this to start with a large cluster.</summary>
    internal void Preload(SignedRecord record)
    {
        if (record.Tail != _state.Tail)
        {
            _state.View.Set(record);
            _state.Rings.Add(record.Tail);
        }
    }

    /// <summary>Whether a failure detector has removed a member, which has neither left nor outlived its TTL.</summary>
    internal bool IsDeclaredDead(ulong tail) => _state.Tombstones.HasDied(tail);

    /// <summary>Signs a new record after a change of the profile, and sends it to all members.</summary>
    public void Refresh(ulong now)
    {
        Advance(now);
        if (!HasLeft)
        {
            _activeAt = _state.Now;
            _own.Reseal(_own.Latest.Record.Seq + 1);
            _state.SendQueue.CloseAll();
        }
    }

    /// <summary>Leaves the cluster. The node queues the frames that announce its departure, and sends nothing after them.</summary>
    public void Leave(ulong now)
    {
        Advance(now);
        if (!HasLeft)
        {
            HasLeft = true;
            _own.Leave();
            _state.SendQueue.CloseAll();
        }
    }

    /// <summary>Advances the time. Call it every <see cref="GossipOptions.TickMs"/>.</summary>
    public void Tick(ulong now)
    {
        Advance(now);
        if (HasLeft)
        {
            return;
        }

        // Until it leaves, a node is in its own view with its latest record.
        Invariant.Check(_state.View.TryGet(_state.Tail, out var own) && ReferenceEquals(own, _own.Latest));
        _state.PeerScores.Tick(_state.Now);
        _burials.LoseUnrenewed();
        foreach (var dead in _state.Detector.Tick(_state.Now, ref _state.Random))
        {
            _burials.Declare(dead);
        }

        _state.Tree.Tick(_state.Now);
        _state.Topics.Tick(_state.Now);
        _state.Joiner.Tick(_own.Latest, _state.Now);
        _state.Tombstones.Expire(_state.Now);
        _burials.Seek();
        _sampling.Tick();
        var pause = Math.Min((long)(_state.Detector.NextDue - _state.Now), _state.Options.PauseMs / 2);
        _idleSpan = (int)Math.Max(1, (pause + _state.Options.TickMs - 1) / _state.Options.TickMs);
        _skipped = 0;
        _activeAt = _state.Detector.HasDoubts || _state.Changes.Count > 0 ? _state.Now : _activeAt;
        _state.SendQueue.CloseAll();
    }

    /// <summary>Handles a frame. Returns false and does nothing if the sender is unknown and does not introduce itself.</summary>
    public bool Receive(Frame frame, ulong now)
    {
        Advance(now);
        if (HasLeft || frame.From == _state.Tail)
        {
            return true;
        }

        Counters.FramesIn++;
        _activeAt = frame.HasNews ? _state.Now : _activeAt;
        foreach (var record in frame.Records)
        {
            _frames.Learn(record, frame);
        }

        if (!_state.View.Contains(frame.From))
        {
            if (!_state.Tombstones.TryGet(frame.From, out var buried))
            {
                return false;
            }

            _state.SendQueue.Say(frame.From, new Word(WordKind.Buried, frame.From, buried.Record.Seq, 0));
        }

        _state.Contacts.Hear(frame.From, _state.Now);
        _state.Detector.Heard(frame.From, _state.Now);
        _frames.Probed(frame);
        foreach (var word in frame.Words)
        {
            _frames.Hear(frame.From, in word);
        }

        _frames.Exchange(frame);
        _state.SendQueue.CloseUrgent();
        return true;
    }

    /// <summary>
    /// Tells a process that another process with the same key has replaced its record. That process then publishes a newer record, or stops
    /// publishing if it loses the tie-break.
    /// </summary>
    internal void Correct(SignedRecord replaced, SignedRecord known)
    {
        Invariant.Check(replaced.Tail == known.Tail && known.Supersedes(replaced));
        if (!HasLeft && known.Tail != _state.Tail && replaced.Record.Profile.Addresses is { Length: > 0 } addresses)
        {
            _state.SendQueue.Stranger(addresses[_state.Random.Between(0, addresses.Length - 1)]).Records.AddRange([Own, known]);
        }
    }

    /// <summary>Takes the next frame to send. After every other call, call this until it returns false.</summary>
    public bool TryTakeOutgoing(out Outgoing outgoing)
    {
        if (_state.SendQueue.TryTakeStranger(out outgoing))
        {
            Counters.FramesOut++;
            return true;
        }

        while (_state.SendQueue.TryTake(out var to, out var frame))
        {
            if (!TryRecognise(to, out var record))
            {
                continue;
            }

            if (frame.Ping != 0)
            {
                _own.Introduce(to, frame);
            }

            Counters.FramesOut++;
            outgoing = new Outgoing(record, null, frame);
            return true;
        }

        outgoing = default;
        return false;
    }

    /// <summary>Takes back a frame of <see cref="TryTakeOutgoing"/> for reuse. The caller must not use it again.</summary>
    internal void Recycle(Frame frame) => _state.SendQueue.Recycle(frame);

    /// <summary>Takes the next change of the view. After every other call, call this until it returns false.</summary>
    public bool TryTakeChange(out MemberChange change) => _state.Changes.TryDequeue(out change);

    /// <summary>Replaces the content of a list by the members that have missed a probe, and are not yet declared dead.</summary>
    public void ListSuspects(List<PeerId> suspects) => _state.Detector.ListSuspects(suspects);

    /// <summary>Publishes a message to all members, including this node.</summary>
    public void Publish(TopicMessage message, ulong now)
    {
        Advance(now);
        Invariant.Check(message.Id.Origin == _state.Tail);
        if (!HasLeft)
        {
            _activeAt = _state.Now;
            _state.Topics.Receive(message, _state.Tail);
            _state.SendQueue.CloseUrgent();
        }
    }

    /// <summary>Takes the next received message; false if there is none.</summary>
    public bool TryTakeMessage([NotNullWhen(true)] out TopicMessage? message) => _state.Topics.TryTake(out message);

    /// <summary>Whether this node has already received a pub/sub message. If so, its signature need not be checked.</summary>
    public bool IsSeen(in MessageId id) => _state.Topics.IsSeen(in id);

    private void Advance(ulong now)
    {
        if (now <= _state.Now)
        {
            return;
        }

        // A long gap between ticks means that this process was paused. Answers to its probes may still be queued, so they must not count as
        // missed.
        var passed = now - _state.Now;
        if (passed >= (ulong)_state.Options.PauseMs)
        {
            Counters.Paused++;
            _state.Contacts.Excuse(now);
            _state.Detector.Paused(now);
        }

        // On a healthy host, a tick is late by less than one tick interval. Only a longer delay counts as time in which this node did not
        // run.
        var punctual = (ulong)((2 + _skipped) * _state.Options.TickMs);
        if (passed > punctual)
        {
            Counters.LateMs += (long)(passed - punctual);
            _state.Detector.Late(passed - punctual);
        }

        _state.Now = now;
    }
}
