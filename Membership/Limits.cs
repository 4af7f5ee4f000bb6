using Wetware.Protocol;
using Wetware.Protocol.Routing;

namespace Wetware.Membership;

/// <summary>
/// The limits of peer discovery, gossip and the routing table, each with its unit, its reason, and what happens when it is reached. A frame
/// is a gossip packet, a heartbeat is a member's signed record of itself, and a view is a node's list of live members.
/// </summary>
internal static class Limits
{
    /// <summary>
    /// The longest signed heartbeat, in bytes. One with the maximum of labels and addresses needs less than 7,000. Longer ones are dropped.
    /// </summary>
    public const int HeartbeatBytesMax = 8 * 1024;

    /// <summary>The longest pub/sub message, in bytes. A message must fit in one frame. Publishing a longer one throws.</summary>
    public const int MessageBytesMax = ProtocolLimits.TopicMessageBytesMax;

    /// <summary>The longest name of a topic, in bytes. Publishing to a longer one throws.</summary>
    public const int TopicBytesMax = 255;

    /// <summary>
    /// How many pub/sub messages a node remembers to detect duplicates. For older ones, it remembers only the highest number of each
    /// publisher.
    /// </summary>
    public const int SeenMessagesMax = 8 * 1024;

    /// <summary>
    /// How many bytes of pub/sub messages a node keeps, so that neighbours can request them. Beyond that, the oldest are deleted.
    /// </summary>
    public const int SeenBytesMax = 16 * 1024 * 1024;

    /// <summary>How many received pub/sub messages can wait for the application. Beyond that, the oldest is dropped and counted.</summary>
    public const int UndeliveredMax = 4 * 1024;

    /// <summary>The longest host name in bytes, as in DNS. A heartbeat with a longer one is rejected.</summary>
    public const int HostBytesMax = 255;

    /// <summary>
    /// The longest label "key=value", in bytes, so that a heartbeat takes a few datagrams at most. A node with a longer label does not
    /// start.
    /// </summary>
    public const int LabelBytesMax = QueryLimits.LabelBytesMax;

    /// <summary>The most labels of one peer. A heartbeat with more is rejected, because every member stores the labels.</summary>
    public const int LabelsMax = 16;

    /// <summary>
    /// The most addresses of one peer: enough for a few interfaces, with IPv4 and IPv6, and a few transports. A heartbeat with more is
    /// rejected.
    /// </summary>
    public const int AddressesMax = 16;

    /// <summary>
    /// The most records of a routing table: a hundred times the largest simulated cluster. When the table is full, new peers are rejected.
    /// </summary>
    public const int RecordsMax = 1 << 21;

    /// <summary>
    /// The default TTL of a heartbeat in milliseconds. A node that receives no frame from anyone for a member's TTL removes that member
    /// from its view.
    /// </summary>
    public const uint TtlMsDefault = 10_000;

    /// <summary>The longest TTL of a heartbeat in milliseconds: an hour. Longer ones are reduced to it.</summary>
    public const uint TtlMsMax = 3_600_000;

    /// <summary>The longest namespace (cluster name), in bytes. A node with a longer one does not start.</summary>
    public const int NamespaceBytesMax = 255;

    /// <summary>
    /// The longest frame, in bytes. It has room for a page of a view, which a joining node downloads page by page. Most other frames fit in
    /// a datagram. Longer frames are dropped.
    /// </summary>
    public const int FrameBytesMax = 64 * 1024;

    /// <summary>
    /// The size at which a page of a view ends, in bytes: one more record of the largest size still fits in <see cref="FrameBytesMax"/>.
    /// </summary>
    public const int PageBytesMax = 32 * 1024;

    /// <summary>
    /// The most elements of a list in a frame. Each takes at least twelve bytes, so valid frames stay below. Frames with more are rejected.
    /// </summary>
    public const int FrameItemsMax = 8 * 1024;

    /// <summary>
    /// How many frames from unknown peers a node decrypts and verifies per second. Each costs a signature check and a key agreement, a
    /// third of a millisecond. Further frames are dropped.
    /// </summary>
    public const int StrangersPerSecondMax = 200;

    /// <summary>
    /// When two processes use the same key, the heartbeat of one replaces that of the other, and a node that sees this notifies the
    /// replaced process. This is how many such notices a node sends per second. Each notice costs a connection. Beyond the limit, a process
    /// is notified when it sends again.
    /// </summary>
    internal const int CorrectionsPerSecondMax = 1;

    /// <summary>
    /// How many membership changes can wait for the application: more than a large cluster has in a minute. Beyond that, the oldest is
    /// dropped.
    /// </summary>
    public const int ChangesMax = 16 * 1024;

    /// <summary>The longest peer discovery datagram, in bytes, as in the Go implementation of Wetware. Longer ones are dropped.</summary>
    public const int BootDatagramBytesMax = 2 * 1024;

    /// <summary>The most namespaces that one node advertises. A handful is usual, so more is an error.</summary>
    public const int NamespacesMax = 256;

    /// <summary>
    /// The maximum size in bytes of a record in a peer exchange, in which two nodes swap samples of the peers that they know. The value is
    /// that of the Go implementation of Wetware. Longer records are left out of samples.
    /// </summary>
    public const int PexRecordBytesMax = 2 * 1024;

    /// <summary>The most records in one exchange of samples. Larger exchanges are rejected.</summary>
    public const int PexSamplesMax = 128;

    /// <summary>
    /// The longest file of remembered peers, in bytes: enough for the largest sample with the longest records. A longer file is ignored,
    /// with a warning.
    /// </summary>
    public const int PexFileBytesMax = 1024 * 1024;

    /// <summary>
    /// How many frames per second a node accepts from one peer. A correct peer sends a few, and one for each message of a topic. Further
    /// frames are dropped, and lower the peer's score.
    /// </summary>
    public const int PeerFramesPerSecondMax = 1_000;

    /// <summary>How many frames a node accepts from one peer at once after a pause, before <c>PeerFramesPerSecondMax</c> applies.</summary>
    public const int PeerFramesBurst = 4_000;

    /// <summary>
    /// How many shared secrets for encrypting frames a node keeps, about a hundred bytes each. When there are more, it deletes all of them
    /// and agrees on new ones with the members that still send frames, which takes a third of a millisecond each.
    /// </summary>
    public const int SecurityAssociationsMax = 1 << 16;

    /// <summary>
    /// The score of a peer starts at zero and falls with each offence. At or below this value, the peer is sent only the ids of new
    /// records, and must request their content.
    /// </summary>
    public const double StandingLazy = -20;

    /// <summary>
    /// When a peer's score falls to this value, its frames are ignored, except for probes and their answers, until its score is above
    /// <see cref="StandingLazy"/> again, which takes two half-lives.
    /// </summary>
    public const double StandingIgnored = -80;

    /// <summary>The lowest score. So a peer that behaves correctly again is accepted after a few half-lives.</summary>
    public const double StandingMin = -300;

    /// <summary>
    /// The time in milliseconds after which half of a negative score is forgiven. So a peer soon recovers from a brief fault.
    /// </summary>
    public const int StandingHalfLifeMs = 15_000;
}
