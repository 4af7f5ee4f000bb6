using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Core.Multiformats;
using Wetware.Membership.Gossip.Wire;
using Wetware.Membership.Routing;

namespace Wetware.Membership.Gossip;

/// <summary>
/// One node's gossip protocol, together with the encoding and encryption of its frames (packets), and the routing table that it fills.
/// Without I/O. One thread calls <see cref="Tick"/> every <see cref="GossipOptions.TickMs"/>, <see cref="Receive"/> for every frame, and
/// after each of them <see cref="TryTakeOutgoing"/> until it returns false. The caller sends each frame whole, in one datagram or one RPC
/// call. Lost frames are not an error. Time is in milliseconds of a clock that never goes back.
/// </summary>
public sealed class GossipEndpoint : ISelf, IDisposable
{
    private readonly PeerKey _key;
    private readonly ServerId _server;
    private readonly uint _ttlMs;
    private readonly bool _isTtlSet;
    private readonly GossipOptions _options;
    private readonly HeartbeatCodec _heartbeats;
    private readonly MessageCodec _topics;
    private readonly FrameCodec _frames = new();
    private readonly FrameSeal _seal;
    private readonly FrameGate _gate;
    private readonly ArrayBufferWriter<byte> _output = new(4096);
    private readonly ArrayBufferWriter<byte> _plain = new(4096);
    private readonly TableFeed _feed;
    private Profile _profile;
    private ulong _now;
    private ulong _published;
    private ulong _renewAt;

    /// <summary>The membership certificate in the latest signed record that this node has published about itself.</summary>
    private ReadOnlyMemory<byte> _certificate;

    /// <summary>Creates a node that knows only itself.</summary>
    /// <param name="identity">The identity of the node and the data that it publishes.</param>
    /// <param name="options">The protocol's times and sizes.</param>
    /// <param name="seed">The seed of its random numbers.</param>
    /// <param name="now">The present, in milliseconds.</param>
    public GossipEndpoint(GossipIdentity identity, GossipOptions options, ulong seed, ulong now)
    {
        identity.Validate();
        _key = identity.Key;
        _server = identity.Server;
        _ttlMs = identity.TtlMs;
        _isTtlSet = identity.IsTtlSet;
        _profile = identity.Profile;
        _options = options;
        _heartbeats = new HeartbeatCodec(identity.Namespace, identity.Admission);
        _topics = new MessageCodec(identity.Namespace);
        _published = identity.FirstSeq;
        _seal = new FrameSeal(identity.Key, identity.Namespace, identity.Server);
        _now = now;
        _renewAt = now + (ulong)options.SessionKeyMs;
        Table = new RoutingTable(now);
        Node = new GossipNode(options, this, identity.FirstSeq, seed, now);
        _gate = new FrameGate(Node, _heartbeats, _topics, _seal, identity.Admission, now);
        _feed = new TableFeed(Node, Table, options, now);
    }

    /// <summary>The protocol's state machine. Read its state, but do not call its methods.</summary>
    internal GossipNode Node { get; }

    /// <summary>
    /// The records of all members, including this node. Read the table only through its snapshots, and create those only on the thread that
    /// calls <c>Tick</c>.
    /// </summary>
    public RoutingTable Table { get; }

    /// <summary>The counters of the node.</summary>
    internal GossipCounters Counters => Node.Counters;

    /// <summary>Adds an address where another member may listen: a configured one, or one that peer discovery found.</summary>
    public void AddSeed(Multiaddr address) => Node.AddSeed(address);

    /// <summary>
    /// The number of peers that the node remembers: a random sample, which it contacts after a restart or a network partition.
    /// </summary>
    public int Remembers => Node.Sample.Count;

    /// <summary>
    /// Encodes the peers that this node remembers, including unreachable ones. Store it in a file, and pass it to <see cref="TryRemember"/>
    /// at the next start.
    /// </summary>
    public byte[] Remembered() => PexCodec.Write(Node.Sample, _plain);

    /// <summary>
    /// Restores the remembered peers of an earlier start. The node contacts them until one answers. Records with an invalid signature are
    /// skipped.
    /// </summary>
    /// <param name="file">The result of <see cref="Remembered"/>.</param>
    /// <param name="addresses">The addresses that the restored peers had published.</param>
    /// <param name="error">What is wrong with the bytes, in a few words.</param>
    /// <returns>False if the bytes are damaged. Then no peer is restored.</returns>
    public bool TryRemember(ReadOnlyMemory<byte> file, out IReadOnlyList<Multiaddr> addresses, [NotNullWhen(false)] out string? error)
    {
        var known = new List<Multiaddr>();
        addresses = known;
        if (!PexCodec.TryRead(file, out var records, out error))
        {
            return false;
        }

        foreach (var (hop, envelope) in records)
        {
            if (_heartbeats.TryOpen(envelope, null, out var record) && record.IsAdmitted && record.Tail != Node.Own.Tail)
            {
                Node.Remember(record, hop);
                known.AddRange(record.Record.Profile.Addresses);
            }
        }

        return true;
    }

    /// <summary>The addresses of the peers in a file, for a node that has not started yet. Empty if the file is damaged.</summary>
    /// <param name="file">The result of <see cref="Remembered"/>.</param>
    /// <param name="ns">The namespace of the cluster.</param>
    internal static IReadOnlyList<Multiaddr> AddressesIn(ReadOnlyMemory<byte> file, string ns)
    {
        var known = new List<Multiaddr>();
        using var heartbeats = new HeartbeatCodec(ns);
        if (PexCodec.TryRead(file, out var records, out _))
        {
            foreach (var (_, envelope) in records)
            {
                known.AddRange(heartbeats.TryOpen(envelope, null, out var record) ? record.Record.Profile.Addresses : []);
            }
        }

        return known;
    }

    /// <summary>Whether bytes have the form of a file of remembered peers. Their signatures are checked when they are used.</summary>
    internal static bool IsPeersFile(ReadOnlyMemory<byte> file) => PexCodec.TryRead(file, out _, out _);

    /// <summary>Replaces the published profile (host name, labels and addresses) of this node, and sends it to all members.</summary>
    /// <param name="profile">The new profile of the same peer.</param>
    /// <param name="now">The present, in milliseconds.</param>
    public void Say(Profile profile, ulong now)
    {
        if (profile.Peer != _key.Peer)
        {
            throw new ArgumentException("the profile belongs to another peer", nameof(profile));
        }

        _profile = profile;
        Node.Refresh(now);
        _feed.Take(now);
    }

    /// <summary>Publishes a pub/sub message on a topic. Every member, including this node, receives it at most once.</summary>
    /// <exception cref="MembershipException">The topic or the data is too long.</exception>
    public void Publish(string topic, ReadOnlySpan<byte> data, ulong now)
    {
        if (System.Text.Encoding.UTF8.GetByteCount(topic) is 0 or > Limits.TopicBytesMax)
        {
            throw new MembershipException($"a topic has 1 to {Limits.TopicBytesMax} bytes");
        }

        if (data.Length > Limits.MessageBytesMax)
        {
            throw new MembershipException($"a message has at most {Limits.MessageBytesMax} bytes");
        }

        Node.Publish(_topics.Seal(_key, topic, ++_published, data), now);
    }

    /// <summary>Takes the next received message, which may be from this node; false if there is none.</summary>
    public bool TryTakeMessage([NotNullWhen(true)] out TopicMessage? message) => Node.TryTakeMessage(out message);

    /// <summary>Leaves the cluster. Send the frames of <see cref="TryTakeOutgoing"/> and stop.</summary>
    public void Leave(ulong now) => Node.Leave(now);

    /// <summary>Advances the time.</summary>
    public void Tick(ulong now)
    {
        _now = Math.Max(_now, now);
        if (_now >= _renewAt)
        {
            _renewAt = _now + (ulong)_options.SessionKeyMs;
            _seal.Renew(_now);
            Node.Refresh(_now);
        }
        else if (!_certificate.Equals(_key.Certificate))
        {
            // Publish the new certificate. Otherwise the other members would drop this node when the certificate in its last record
            // expires.
            Node.Refresh(_now);
        }

        Node.Tick(now);
        _feed.Tick(now);
    }

    /// <summary>Handles a frame from any source. Frames that are not authentic are counted and dropped.</summary>
    /// <param name="bytes">One whole frame. The method does not keep the memory.</param>
    /// <param name="now">The present, in milliseconds.</param>
    public void Receive(ReadOnlyMemory<byte> bytes, ulong now)
    {
        _now = Math.Max(_now, now);
        if (_gate.TryOpen(bytes, now, out var frame))
        {
            Node.Receive(frame, now);
        }

        _feed.Take(now);
    }

    /// <summary>Takes the next frame to send; false if there is none.</summary>
    public bool TryTakeOutgoing(out OutgoingFrame outgoing)
    {
        while (Node.TryTakeOutgoing(out var next))
        {
            var isWritten = TryWrite(next);
            Node.Recycle(next.Frame);
            if (!isWritten)
            {
                // Key agreement with this member failed, so the frame cannot be encrypted and is dropped.
                continue;
            }

            Invariant.Check(_output.WrittenCount <= Limits.FrameBytesMax);
            outgoing = new OutgoingFrame(
                next.To?.Record.Profile,
                next.Address,
                _output.WrittenMemory,
                _output.WrittenCount > _options.FrameBytes + (_options.FrameBytes / 4)
            );
            return true;
        }

        outgoing = default;
        return false;
    }

    /// <summary>Takes the next membership change; false if there is none.</summary>
    public bool TryTakeChange(out MemberChange change) => _feed.TryTakeChange(out change);

    /// <summary>Releases the buffers and ciphers. The caller still owns the key.</summary>
    public void Dispose()
    {
        _heartbeats.Dispose();
        _topics.Dispose();
        _frames.Dispose();
        _gate.Dispose();
        _seal.Dispose();
    }

    /// <summary>
    /// Whether a frame is unencrypted. Such frames must arrive over a connection, which has its own security, and never as a datagram.
    /// </summary>
    public static bool IsOpen(ReadOnlySpan<byte> frame) => !frame.IsEmpty && frame[0] == SealHeader.Open;

    /// <summary>Encrypts this node's frames. Tests use it to send frames in this node's name.</summary>
    internal FrameSeal Seal => _seal;

    private bool TryWrite(in Outgoing next)
    {
        _output.ResetWrittenCount();
        if (next.To is null)
        {
            SealHeader.WriteOpen(_output, next.Frame.From);
            _frames.Write(next.Frame, _output);
            return true;
        }

        _plain.ResetWrittenCount();
        _frames.Write(next.Frame, _plain);
        if (!Node.TryGet(next.To.Tail, out _))
        {
            _seal.Doubt(next.To, _now);
        }

        return _seal.TrySeal(next.To, Introduces(next.Frame), _plain.WrittenSpan, _now, _output);
    }

    private bool Introduces(Frame frame)
    {
        foreach (var record in frame.Records)
        {
            if (ReferenceEquals(record, Node.Own))
            {
                return true;
            }
        }

        return false;
    }

    SignedRecord ISelf.Seal(ulong seq, bool leave)
    {
        _certificate = _key.Certificate;
        return _heartbeats.Seal(_key, new PeerRecord(_profile, _server, seq, _ttlMs), leave, _seal.Session, _isTtlSet);
    }
}
