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

    /// <summary>What this member says of itself.</summary>
    public Standing Own { get; set; }

    /// <summary>The latest entry after which, by a peer's word, this member had no seat; zero if no peer has said so.</summary>
    public LogIndex UnseatedAt { get; private set; }

    /// <summary>Why this member must stop in favour of another group; null if it has met no such group.</summary>
    public string? Defeat { get; private set; }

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

    /// <summary>What another member has last said of itself; null if it is not up.</summary>
    public Standing? StandingOf(NodeId id) => IsUp(id) ? Find(id)?.Standing : null;

    public string? AddressOf(NodeId id) => Roster.AddressOf(id) ?? Find(id)?.Address;

    /// <summary>The address of a running member of this group that this member's roster lacks; null if there is none.</summary>
    public string? FindLaterMember() =>
        _heard.Find(peer => peer.KnowsSeat && peer.Group == Roster.Group && Roster.AddressOf(peer.Id) is null)?.Address;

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
        var holder = new NodeId(fields.Number());
        var standing = Standing.Read(ref fields);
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
        peer.KnowsSeat = frame.To == self;
        peer.Standing = standing;
        if (frame.Group == Roster.Group && holder != self && Roster.AddressOf(self) is not null && standing.Applied > UnseatedAt)
        {
            UnseatedAt = standing.Applied;
        }

        if (IsForeign(frame.Group))
        {
            Defeat ??= Judge(peer, isClaimed: !isAnswer && frame.To != NodeId.None);
            if (Defeat is null)
            {
                Warn(
                    $"{peer.Address} belongs to another group, with other data; to add it to this one, move its folder away, and start it with no Members"
                );
            }
        }

        // An empty member hides from a group that it may not join, whose leader would otherwise give it the seat of its address.
        if (!isAnswer && (Roster.Group != 0 || MayJoin(frame.Group)))
        {
            Greet(peer.Address, isAnswer: true);
        }
    }

    /// <summary>Tells the other members why the group stops.</summary>
    public void AnnounceDefeat()
    {
        foreach (var (id, _) in Roster.Seats)
        {
            if (id != self)
            {
                Begin(FrameKind.Defeat, id).Bytes(Encoding.ASCII.GetBytes(Defeat!));
                Send(id);
            }
        }
    }

    /// <summary>Takes the news of another member. One that was removed no longer speaks for the group.</summary>
    public void HearDefeat(NodeId from, ref FieldReader fields)
    {
        var reason = fields.Bytes();
        fields.RequireEnd();
        if (Roster.AddressOf(from) is not null)
        {
            Defeat = Encoding.ASCII.GetString(reason);
        }
    }

    /// <summary>Whether a group is not this member's. For a member without a group, none is.</summary>
    public bool IsForeign(ulong group) => group != 0 && Roster.Group != 0 && group != Roster.Group;

    /// <summary>Whether this member takes a frame that is no greeting.</summary>
    public bool Accepts(in Frame frame)
    {
        if (Roster.Group != 0)
        {
            return !IsForeign(frame.Group);
        }

        // A founder campaigns before its next greeting would tell of its group.
        if (frame.Group != 0 && Find(frame.From) is { } sender)
        {
            sender.Group = frame.Group;
        }

        return MayJoin(frame.Group);
    }

    /// <summary>
    /// Whether this member, while it has no group, may join one. With first members, one of the others must be in it. An address alone
    /// proves nothing: an old group may still have a seat for a process that was retired there.
    /// </summary>
    public bool MayJoin(ulong group)
    {
        if (group == 0 || settings.Founders.IsEmpty)
        {
            return true;
        }

        foreach (var address in settings.Founders)
        {
            if (At(address)?.Group == group)
            {
                return true;
            }
        }

        return false;
    }

    /// <param name="peer">A member of another group.</param>
    /// <param name="isClaimed">Whether that group has a seat at this member's address.</param>
    private string? Judge(Peer peer, bool isClaimed)
    {
        if (HistoryId.Replaces(peer.Group, Roster.Group))
        {
            return $"the group of {peer.Address} was recovered from this member's group or from its origin, and replaces it";
        }

        return isClaimed && HistoryId.Yields(Roster.Group, peer.Group)
            ? $"this member's group is a second one: the group of {peer.Address} is older, and has a member at {settings.Address}"
            : null;
    }

    private void Warn(string message) => host.Warn(new(FailureReason.Conflict, message));

    private void Greet(string address, bool isAnswer)
    {
        if (!string.Equals(address, settings.Address, StringComparison.Ordinal))
        {
            // The greeting names the holder of the address's seat. The roster of a removed member is out of date.
            var holder = Roster.IdAt(address);
            var seat = Roster.AddressOf(self) is null ? NodeId.None : holder;
            Begin(FrameKind.Hello, seat).Flag(isAnswer).Number(_founders).Address(settings.Address).Address(address);
            Own.Write(_output.Number(holder.Value));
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

        /// <summary>Whether it is a member, and knows this member as one.</summary>
        public bool KnowsSeat { get; set; }

        public Standing Standing { get; set; }

        public long HeardAt { get; set; }
    }
}
