using Wetware.Membership.Gossip.Pex;

namespace Wetware.Membership.Gossip;

/// <summary>
/// A packet of the gossip protocol, from one member to another. A record is a member's signed description of itself, and a view is a node's
/// list of live members. Fields that are zero or empty are absent. Frames may be lost, repeated and reordered; the protocol tolerates that.
/// </summary>
internal sealed class Frame
{
    private ulong _from;

    /// <summary>The sender's short name: the last 64 bits of its peer id.</summary>
    public ulong From
    {
        get => _from;
        init => _from = value;
    }

    /// <summary>The number of a probe that asks for an answer.</summary>
    public uint Ping { get; set; }

    /// <summary>The number of the probe that this frame answers.</summary>
    public uint Ack { get; set; }

    /// <summary>
    /// The hash of the sender's view. <c>ViewCount</c> is the number of members in that view; if it is zero, the frame carries neither
    /// value.
    /// </summary>
    public uint Fingerprint { get; set; }

    /// <inheritdoc cref="Fingerprint"/>
    public uint ViewCount { get; set; }

    /// <summary>
    /// Asks the receiver to send digests (ids of records) instead of records, because the sender received something twice.
    /// </summary>
    public bool Prune { get; set; }

    /// <summary>
    /// Undoes <c>Prune</c>: asks the receiver to send whole records from now on, because the sender has missed something.
    /// </summary>
    public bool Graft { get; set; }

    /// <summary>Requests a page of the receiver's view. The value is the position of the page's first member, counted from one.</summary>
    public uint PullAt { get; set; }

    /// <summary>
    /// Marks this frame as a page of a view. The value is the position at which the next page starts, or <see cref="uint.MaxValue"/> on the
    /// last page.
    /// </summary>
    public uint PageNext { get; set; }

    /// <summary>Members' records in full, with their signatures.</summary>
    public List<SignedRecord> Records { get; } = [];

    /// <summary>Statements of the sender about other members or the receiver.</summary>
    public List<Word> Words { get; } = [];

    /// <summary>The ids of records that the sender has. The receiver can request those that it lacks.</summary>
    public List<Digest> Have { get; } = [];

    /// <summary>Members whose records the sender requests, each by the last 64 bits of its peer id.</summary>
    public List<ulong> Want { get; } = [];

    /// <summary>Parts of the sender's view, for comparison.</summary>
    public List<SyncRange> Sync { get; } = [];

    /// <summary>Pub/sub messages in full.</summary>
    public List<TopicMessage> Messages { get; } = [];

    /// <summary>The ids of pub/sub messages that the sender has.</summary>
    public List<MessageId> MessagesHave { get; } = [];

    /// <summary>The ids of pub/sub messages that the sender requests.</summary>
    public List<MessageId> MessagesWant { get; } = [];

    /// <summary>
    /// The request or the answer in a peer exchange: some records from the sender's random sample of peers, and its own record. Empty if
    /// there is no exchange.
    /// </summary>
    public List<Sample> Samples { get; } = [];

    /// <summary>Whether <c>Samples</c> answers a peer exchange that the receiver has started. If not, it starts one.</summary>
    public bool IsSampleAnswer { get; set; }

    /// <summary>The estimated size in bytes, used to end a frame before it exceeds a datagram.</summary>
    internal int SizeEstimate { get; set; }

    /// <summary>Whether the frame has more content than the probes and samples that an idle cluster exchanges.</summary>
    internal bool HasNews =>
        Records.Count + Words.Count + Have.Count + Want.Count + Sync.Count + Messages.Count + MessagesHave.Count + MessagesWant.Count > 0;

    /// <summary>Empties the frame for another use. Its lists keep their capacity.</summary>
    internal void Reset(ulong from)
    {
        _from = from;
        (Ping, Ack, Fingerprint, ViewCount, PullAt, PageNext, SizeEstimate) = (0, 0, 0, 0, 0, 0, 0);
        (Prune, Graft, IsSampleAnswer) = (false, false, false);
        Records.Clear();
        Words.Clear();
        Have.Clear();
        Want.Clear();
        Sync.Clear();
        Messages.Clear();
        MessagesHave.Clear();
        MessagesWant.Clear();
        Samples.Clear();
    }
}
