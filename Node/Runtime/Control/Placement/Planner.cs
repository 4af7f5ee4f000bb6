using System.Collections.Immutable;
using Wetware.Core;
using Wetware.Host.Replication;
using Wetware.Protocol;

namespace Wetware.Host.Control.Placement;

/// <summary>
/// Chooses the members and leaders of groups, for one round. Its goals, in this order: every group has all its replicas, no voter is on a
/// node that stops or is drained, the replicas of a group are in different zones, all nodes have equally many replicas, and all nodes lead
/// equally many groups. Among equal nodes, the one with less traffic gets the next replica. Traffic alone moves nothing, so the placement
/// comes to rest. A node gets a replica only if its disk has room for it. A spare is a standby learner that can take over a vote. The
/// planner has no clock and no randomness.
/// </summary>
internal sealed class Planner
{
    /// <summary>
    /// The maximum number of replicas that a node receives at once. Further moves wait, so that most of its disk and network bandwidth
    /// remains for clients.
    /// </summary>
    public const int ArrivalsMax = 8;

    /// <summary>
    /// The bytes that must stay free on a disk after a new replica is added: one log segment. A node with less room gets no replica.
    /// </summary>
    private const long FreeBytesMin = 64 << 20;

    /// <summary>
    /// Replicas are moved off a disk with fewer free bytes than this. The log needs two segments, so such a node is about to refuse writes.
    /// </summary>
    private const long LowWatermarkBytes = 2 * FreeBytesMin;

    /// <summary>
    /// A move for balance must leave this many bytes free on the new node, so that the replica need not move away again soon. A move that
    /// replaces a lost replica needs only <c>FreeBytesMin</c>.
    /// </summary>
    private const long HighWatermarkBytes = 2 * LowWatermarkBytes;

    private readonly Dictionary<NodeId, Load> _nodes = [];
    private readonly Dictionary<string, Zone> _zones = [with(StringComparer.Ordinal)];
    private readonly IReadOnlyCollection<GroupPlace> _places;

    public Planner(IEnumerable<Site> sites, IReadOnlyCollection<GroupPlace> places)
    {
        _places = places;
        foreach (var site in sites)
        {
            _zones.TryAdd(site.Zone, new Zone());
            _nodes.Add(site.Node, new Load(site, _zones[site.Zone]));
        }

        foreach (var place in places)
        {
            Count(place, 1);
        }

        foreach (var node in _nodes.Values.Where(static node => node.Site.IsOpen))
        {
            node.Zone.Open.Add(node);
        }
    }

    /// <summary>Places a new group; null if no node can take it.</summary>
    public GroupPlace? Add(GroupId id, int replicas, long bytes = 0, IReadOnlySet<NodeId>? hosts = null)
    {
        ImmutableArray<NodeId> members = [];
        while (members.Length < replicas && Best(members, new(bytes, hosts)) is { } node)
        {
            members = members.Add(node.Site.Node);
        }

        if (members.IsEmpty)
        {
            return null;
        }

        var place = new GroupPlace(id, replicas, [.. members.OrderBy(member => _nodes[member].Leads)]);
        Count(place, 1);
        return place;
    }

    /// <summary>
    /// Returns the placements that change in this round. No replica moves for balance while a group still needs a replacement voter.
    /// </summary>
    public List<GroupPlace> Plan()
    {
        var changes = new List<GroupPlace>();
        var isWhole = true;
        foreach (var place in _places)
        {
            if (place.IsFounded && (Repair(place) ?? Relieve(place) ?? Evacuate(place)) is { } wanted)
            {
                isWhole = false;
                Begin(place, wanted, changes);
            }
        }

        foreach (var place in isWhole ? _places : [])
        {
            if (
                place is { IsMoving: false, IsPinned: false, IsStuck: false }
                && AreOpen(place.Wanted)
                && (
                    Balance(
                        place.Wanted,
                        place.KeepsSpares ? Needs.Spare(place) with { FreeBytes = HighWatermarkBytes } : Needs.Ample(place)
                    ) ?? Lead(place.Wanted)
                )
                    is { } wanted
            )
            {
                Begin(place, wanted, changes);
            }
        }

        var moved = changes.Select(static place => place.Id).ToHashSet();
        foreach (var place in _places)
        {
            if (place.IsFounded && !moved.Contains(place.Id) && PlanSpares(place) is { } changed)
            {
                Record(place, changed, changes);
            }
        }

        return changes;
    }

    /// <summary>
    /// The new voters of a group in which a voter is stopping; null if nothing changes. A spare takes the vote. A node without a replica
    /// takes it only if the voter leaves for good, or if the group would lose its majority.
    /// </summary>
    public ImmutableArray<NodeId>? Relieve(GroupPlace place)
    {
        foreach (var member in place.IsStuck ? [] : place.Wanted)
        {
            if (DepartureOf(member) != Departure.None && Relieve(place, member) is { } wanted)
            {
                return wanted;
            }

            // If the substitute has gone down, give the vote back to the stopping member, so that the next round finds another substitute.
            foreach (var former in place.Coming.Contains(member) && !IsUp(member) ? place.Leaving : [])
            {
                if (DepartureOf(former) != Departure.None && place.Hosts?.Contains(former) != false)
                {
                    return place.Wanted.Replace(member, former);
                }
            }
        }

        return null;
    }

    /// <summary>
    /// The voters of a group after a drained member is taken out; null if that member must stay. If there is no substitute, a group with an
    /// even number of voters can shrink by one, because it then tolerates as many failures as before.
    /// </summary>
    public ImmutableArray<NodeId>? Drain(GroupPlace place, NodeId member)
    {
        var others = place.Wanted.Remove(member);
        if (Substitute(place, others) is { } next)
        {
            return place.Wanted.Replace(member, next.Site.Node);
        }

        return place.Wanted.Length % 2 == 0 && AreOpen(others) && others.All(other => place.Hosts?.Contains(other) != false)
            ? others
            : null;
    }

    private ImmutableArray<NodeId>? Relieve(GroupPlace place, NodeId member)
    {
        var others = place.Wanted.Remove(member);
        var staying = others.Count(other => IsUp(other) && DepartureOf(other) == Departure.None);
        var leaves = DepartureOf(member) >= Departure.Leaving;
        var mayCopy = leaves || (!place.IsPinned && staying <= place.Wanted.Length / 2);
        if ((mayCopy ? Substitute(place, others) : Best(others, Needs.Spare(place))) is { } next)
        {
            return place.Wanted.Replace(member, next.Site.Node);
        }

        if ((leaves || (mayCopy && others.Length > 1)) && Keeper(place) is { } keeper)
        {
            return others.Add(keeper.Site.Node);
        }

        if (!leaves || staying == 0)
        {
            return null;
        }

        return others.Count(IsUp) > others.Length / 2 ? others : [.. others.Where(IsUp)];
    }

    /// <summary>
    /// Chooses the spares of a group; null if they stay the same. A spare that is down keeps its replica until it counts as dead.
    /// </summary>
    private GroupPlace? PlanSpares(GroupPlace place)
    {
        if (!place.KeepsSpares)
        {
            return place.Spares.IsEmpty ? null : place.WithSpares([]);
        }

        ImmutableArray<NodeId> spares = [.. place.Hosts!.Except(place.Wanted).Where(StandsBy).Order()];
        return spares.SequenceEqual(place.Spares) ? null : place.WithSpares(spares);

        bool StandsBy(NodeId host) =>
            _nodes.TryGetValue(host, out var node)
            && !node.Site.IsDead
            && !node.Site.IsDrained
            && !node.IsFilling
            && (place.IsAt(host) || (node.Site.IsOpen && node.Arrivals < ArrivalsMax && node.Suits(Needs.Ample(place))));
    }

    private Load? Substitute(GroupPlace place, ImmutableArray<NodeId> others) =>
        (place.ReadySpares.Count > 0 ? Best(others, Needs.Spare(place)) : null) ?? Best(others, Needs.Of(place));

    /// <summary>
    /// Chooses a node that lacks the code of the group's state machine. It can still vote and store the data, until a node with the code
    /// takes over.
    /// </summary>
    private Load? Keeper(GroupPlace place) => place.Hosts is null ? null : Best(place.Wanted, new(place.Bytes, Hosts: null));

    private Departure DepartureOf(NodeId member) => _nodes.GetValueOrDefault(member)?.Site.Departure ?? Departure.None;

    private bool IsUp(NodeId member) => _nodes.GetValueOrDefault(member) is { Site.IsUp: true };

    private void Begin(GroupPlace place, ImmutableArray<NodeId> wanted, List<GroupPlace> changes)
    {
        if (wanted.Except(place.Wanted).All(node => place.Spares.Contains(node) || _nodes[node].Arrivals < ArrivalsMax))
        {
            var moving = place.MoveTo(wanted);
            Record(place, PlanSpares(moving) ?? moving, changes);
        }
    }

    private void Record(GroupPlace before, GroupPlace after, List<GroupPlace> changes)
    {
        Count(before, -1);
        changes.Add(after);
        Count(after, 1);
    }

    /// <summary>
    /// Replaces a lost voter, or adds a missing one. A dead or unsuitable voter stays while no other node can take its place.
    /// </summary>
    private ImmutableArray<NodeId>? Repair(GroupPlace place)
    {
        foreach (var member in place.Wanted)
        {
            if (_nodes.TryGetValue(member, out var node) && !node.Site.IsDead && place.Hosts?.Contains(member) != false)
            {
                continue;
            }

            var others = place.Wanted.Remove(member);
            if (Substitute(place, others) is { } next)
            {
                return place.Wanted.Replace(member, next.Site.Node);
            }

            if (node is not { Site.IsDead: false } && Keeper(place) is { } keeper)
            {
                return others.Add(keeper.Site.Node);
            }

            if (node is null && !others.IsEmpty)
            {
                return others;
            }
        }

        return place.Wanted.Length < place.Replicas && Substitute(place, place.Wanted) is { } added
            ? place.Wanted.Add(added.Site.Node)
            : null;
    }

    /// <summary>
    /// Moves a replica off a drained member. Also moves one off a nearly full disk, if another node keeps <c>HighWatermarkBytes</c> free
    /// with it. Returns the new voters; null if nothing moves.
    /// </summary>
    private ImmutableArray<NodeId>? Evacuate(GroupPlace place)
    {
        foreach (var member in place is { IsMoving: false, IsStuck: false } ? place.Wanted : [])
        {
            if (_nodes.GetValueOrDefault(member) is { Site.IsDrained: true } && Drain(place, member) is { } wanted)
            {
                return wanted;
            }

            if (
                _nodes.GetValueOrDefault(member) is { IsFilling: true }
                && Best(place.Wanted.Remove(member), Needs.Ample(place)) is { } next
            )
            {
                return place.Wanted.Replace(member, next.Site.Node);
            }
        }

        return null;
    }

    private ImmutableArray<NodeId>? Balance(ImmutableArray<NodeId> members, Needs needs)
    {
        var from = NodeId.None;
        var to = NodeId.None;
        var most = (Zones: 0, Replicas: 1);
        foreach (var member in members)
        {
            var node = _nodes[member];
            var others = members.Remove(member);
            var next = Best(others, needs) ?? node;
            var gain = (Zones: Neighbours(node.Zone, others) - Neighbours(next.Zone, others), Replicas: node.Replicas - next.Replicas);
            // A node gives up a replica for balance only if it has at least as many as the average node in its zone. A node with fewer
            // would only be given a replica again later.
            var isLoaded = (long)node.Replicas * node.Zone.Open.Count >= node.Zone.Replicas;
            if (gain.CompareTo(most) > 0 && (gain.Zones > 0 || isLoaded))
            {
                from = member;
                to = next.Site.Node;
                most = gain;
            }
        }

        return from == NodeId.None ? null : members.Replace(from, to);
    }

    private ImmutableArray<NodeId>? Lead(ImmutableArray<NodeId> members)
    {
        var next = members.MinBy(member => _nodes[member].Leads);
        return _nodes[next].Leads + 2 <= _nodes[members[0]].Leads ? members.Remove(next).Insert(0, next) : null;
    }

    /// <summary>
    /// The best node for a further replica of a group that is already on <paramref name="others"/>; null if no node is suitable.
    /// </summary>
    private Load? Best(ImmutableArray<NodeId> others, Needs needs)
    {
        var best = (Load?)null;
        var fewest = int.MaxValue;
        foreach (var zone in _zones.Values)
        {
            var neighbours = Neighbours(zone, others);
            if (
                neighbours <= fewest
                && zone.Lightest(others, needs) is { } node
                && (neighbours < fewest || node.Rank.CompareTo(best!.Rank) < 0)
            )
            {
                best = node;
                fewest = neighbours;
            }
        }

        Invariant.Check(best is null or { Site: { IsOpen: true, IsDead: false } });
        return best;
    }

    private int Neighbours(Zone zone, ImmutableArray<NodeId> members)
    {
        var count = 0;
        foreach (var member in members)
        {
            count += _nodes.TryGetValue(member, out var node) && node.Zone == zone ? 1 : 0;
        }

        return count;
    }

    private bool AreOpen(ImmutableArray<NodeId> members) =>
        members.All(member => _nodes.GetValueOrDefault(member) is { Site.IsOpen: true });

    private void Count(GroupPlace place, int sign)
    {
        foreach (var spare in place.IsStuck ? [] : place.Spares)
        {
            if (!place.ReadySpares.Contains(spare) && _nodes.TryGetValue(spare, out var loading))
            {
                loading.Arrivals += sign;
                loading.ComingBytes += sign * place.Bytes;
            }
        }

        // A group without a leader cannot move. Its new replicas do not count towards ArrivalsMax, so that they do not block the moves of
        // other groups.
        var canMove = !place.Coming.IsEmpty && !place.IsStuck;
        foreach (var member in place.Wanted)
        {
            if (!_nodes.TryGetValue(member, out var node))
            {
                continue;
            }

            var isListed = node.Zone.Open.Remove(node);
            node.Replicas += sign;
            node.Zone.Replicas += node.Site.IsOpen ? sign : 0;
            node.Leads += member == place.Wanted[0] ? sign : 0;
            node.Arrivals += canMove && place.Coming.Contains(member) ? sign : 0;
            node.ComingBytes += place.Coming.Contains(member) ? sign * place.Bytes : 0;
            Invariant.Check(node is { Replicas: >= 0, Leads: >= 0, Arrivals: >= 0 });
            if (isListed)
            {
                node.Zone.Open.Add(node);
            }
        }
    }

    /// <summary>
    /// What a replica needs of its node: disk space, and the code of the group's application state machine if it has one.
    /// </summary>
    private readonly record struct Needs(long Bytes, IReadOnlySet<NodeId>? Hosts, long FreeBytes = FreeBytesMin)
    {
        public static Needs Ample(GroupPlace place) => new(place.Bytes, place.Hosts, HighWatermarkBytes);

        public static Needs Of(GroupPlace place) => new(place.Bytes, place.Hosts);

        /// <summary>Accepts only a spare that has caught up. It needs no disk space, because it already has the data.</summary>
        public static Needs Spare(GroupPlace place) => new(0, place.ReadySpares);
    }

    private sealed class Load(Site site, Zone zone)
    {
        public Site Site => site;

        public Zone Zone => zone;

        public int Replicas { get; set; }

        public int Leads { get; set; }

        public bool IsFilling => site is { IsUp: true, FreeBytes: < LowWatermarkBytes };

        public int Arrivals { get; set; }

        public long ComingBytes { get; set; }

        /// <summary>
        /// The order in which nodes get replicas: fewest replicas, then least traffic. The last part shuffles equal nodes, so that the same
        /// few do not share all their groups.
        /// </summary>
        public (int, ulong, ulong) Rank => (Replicas, site.Traffic, site.Node.Value * ((2 * (ulong)Replicas) + 1) * 0x9E3779B97F4A7C15);

        /// <summary>
        /// Whether the node can take a replica. A machine's state is on the disk twice during each snapshot, and so is a state that is
        /// received as one file. Messages that arrive as parts need only the reserve for their compaction.
        /// </summary>
        public bool Suits(Needs needs)
        {
            var bytes = ComingBytes + needs.Bytes;
            var beside = needs.Hosts is null ? Math.Min(bytes, LowWatermarkBytes) : bytes;
            return site.FreeBytes >= needs.FreeBytes + bytes + beside && needs.Hosts?.Contains(site.Node) != false;
        }
    }

    private sealed class Zone
    {
        public SortedSet<Load> Open { get; } = [with(Comparer<Load>.Create(static (one, other) => one.Rank.CompareTo(other.Rank)))];

        /// <summary>The number of replicas on the zone's nodes that accept new replicas.</summary>
        public long Replicas { get; set; }

        public Load? Lightest(ImmutableArray<NodeId> except, Needs needs) =>
            Open.Min is { } first && !except.Contains(first.Site.Node) && first.Suits(needs)
                ? first
                : Open.FirstOrDefault(node => !except.Contains(node.Site.Node) && node.Suits(needs));
    }
}
