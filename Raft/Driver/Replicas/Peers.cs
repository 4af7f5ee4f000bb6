using System.Text;
using Wetware.Core;
using Wetware.Raft.Driver.Wire;

namespace Wetware.Raft.Driver.Replicas;

/// <summary>
/// Sends frames to other members by their ids, and knows which process is at each address. For that, it greets the addresses in the roster
/// every few ticks, and answers greetings. So a new or lagging member also learns the address of a leader that its roster lacks.
/// </summary>
internal sealed class Peers(NodeId self, ReplicaSettings settings, IReplicaHost host)
{
    private readonly FieldWriter _output = new();
    private readonly List<Peer> _heard = [];
    private readonly ulong _founders = MemberAddress.Hash(settings.Founders);
    private long _ticks;

    public Roster Roster { get; set; } = Roster.None;

    public long Ticks => _ticks;

    /// <summary>The processes that have greeted or answered lately.</summary>
    public IReadOnlyList<Peer> Heard => _heard;

    /// <summary>The process that was last heard at an address; null if there has been none lately.</summary>
    public Peer? At(string address)
    {
        foreach (var peer in _heard)
        {
            if (string.Equals(peer.Address, address, StringComparison.Ordinal))
            {
                return peer;
            }
        }

        return null;
    }

    /// <summary>Whether a member has answered one of the last two greetings.</summary>
    public bool IsUp(NodeId id) => id == self || (Find(id) is { } peer && _ticks - peer.HeardAt <= 2 * DriverLimits.RetryTicks);

    /// <summary>Whether a member is up, and has answered after a tick.</summary>
    public bool IsUpSince(NodeId id, long tick) => id == self || (IsUp(id) && Find(id)!.HeardAt > tick);

    public string? AddressOf(NodeId id) => Roster.AddressOf(id) ?? Find(id)?.Address;

    /// <summary>Whether a peer was started with the same first members as this one.</summary>
    public bool SharesFounders(Peer peer) => peer.Founders == _founders;

    /// <summary>Starts a frame. The caller adds its fields, and then calls <see cref="Send"/>.</summary>
    public FieldWriter Begin(FrameKind kind, NodeId to) => new Frame(kind, Roster.Group, self, to).Begin(_output);

    /// <summary>Sends the frame that was begun last. It is lost if the recipient's address is not known.</summary>
    public void Send(NodeId to)
    {
        if (AddressOf(to) is { } address)
        {
            host.Send(address, Frame.Seal(_output));
        }
    }

    public void Tick()
    {
        if (_ticks++ % DriverLimits.RetryTicks == 0)
        {
            GreetAll();
        }

        for (var i = _heard.Count - 1; i >= 0; i--)
        {
            if (_ticks - _heard[i].HeardAt > DriverLimits.SilenceTicks)
            {
                _heard.RemoveAt(i);
            }
        }
    }

    public void GreetAll()
    {
        foreach (var address in Roster.Group == 0 ? settings.Founders : Roster.Wanted)
        {
            Greet(address, isAnswer: false);
        }

        foreach (var (_, address) in Roster.Seats)
        {
            if (!Roster.Wanted.Contains(address))
            {
                Greet(address, isAnswer: false);
            }
        }
    }

    /// <summary>Handles a greeting or its answer.</summary>
    public void Hear(in Frame frame, ref FieldReader fields)
    {
        var (isAnswer, founders) = (fields.Flag(), fields.Number());
        var from = fields.AddressBytes();
        var to = fields.AddressBytes();
        fields.RequireEnd();
        if (!Ascii.Equals(to, settings.Address) || Ascii.Equals(from, settings.Address))
        {
            var (sender, name) = (Encoding.ASCII.GetString(from), Encoding.ASCII.GetString(to));
            Warn(
                $"{sender} knows this member as {name}, but its Address is {settings.Address}; give each member one address, spelled alike everywhere"
            );
            return;
        }

        if (FindOrAdd(from) is not { } peer)
        {
            return;
        }

        (peer.Id, peer.Group, peer.Founders, peer.HeardAt) = (frame.From, frame.Group, founders, _ticks);
        if (IsForeign(frame.Group))
        {
            Warn($"{peer.Address} belongs to another group; to add it to this one, start it with an empty folder and no Members");
        }

        if (!isAnswer)
        {
            Greet(peer.Address, isAnswer: true);
        }
    }

    /// <summary>Whether a group is not this member's. A member without a group talks to any.</summary>
    public bool IsForeign(ulong group) => group != 0 && Roster.Group != 0 && group != Roster.Group;

    private void Warn(string message) => host.Warn(new(FailureReason.Conflict, message));

    private void Greet(string address, bool isAnswer)
    {
        if (!string.Equals(address, settings.Address, StringComparison.Ordinal))
        {
            Begin(FrameKind.Hello, NodeId.None).Flag(isAnswer).Number(_founders).Address(settings.Address).Address(address);
            host.Send(address, Frame.Seal(_output));
        }
    }

    private Peer? Find(NodeId id)
    {
        foreach (var peer in _heard)
        {
            if (peer.Id == id)
            {
                return peer;
            }
        }

        return null;
    }

    private Peer? FindOrAdd(ReadOnlySpan<byte> address)
    {
        foreach (var peer in _heard)
        {
            if (Ascii.Equals(address, peer.Address))
            {
                return peer;
            }
        }

        if (_heard.Count == DriverLimits.PeersMax)
        {
            return null;
        }

        _heard.Add(new(Encoding.ASCII.GetString(address)));
        return _heard[^1];
    }

    /// <summary>What the process at an address has last said of itself.</summary>
    internal sealed class Peer(string address)
    {
        public string Address { get; } = address;

        public NodeId Id { get; set; }

        /// <summary>Its group; zero if it has none.</summary>
        public ulong Group { get; set; }

        /// <summary>The hash of the first members with which it was started.</summary>
        public ulong Founders { get; set; }

        public long HeardAt { get; set; }
    }
}
