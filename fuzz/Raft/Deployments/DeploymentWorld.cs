using Wetware.Core;
using Wetware.Fuzz.Raft.Placed;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Placement;
using Wetware.Protocol;
using Wetware.Protocol.Members;
using Wetware.Testing.Simulations;

namespace Wetware.Fuzz.Raft.Deployments;

/// <summary>
/// A cluster whose copies come and go, in virtual time: the first group, a group with spares as a machine has, and two groups of queues.
/// The directory is a table here, and every running copy answers a survey.
/// </summary>
internal sealed class DeploymentWorld : INodeWorld
{
    public const long Second = 1_000_000;

    private static readonly TimeSpan s_tick = TimeSpan.FromMilliseconds(50);

    private readonly SortedDictionary<GroupId, GroupPlace> _places = [];
    private readonly Dictionary<(GroupId, Term), NodeId> _leaders = [];
    private readonly HashSet<NodeId> _hosts = [];

    public DeploymentWorld(ulong seed)
    {
        Agenda = new(seed);
        Slowness = Agenda.Random.Between(500, 20_000);
        Leaves = Agenda.Random.Chance(0.5);
        Repeat(Second / 5, Control);
        Repeat(8 * Second, CutOff);
    }

    public static MemberPolicy Policy => MemberPolicy.Default;

    public static GroupId MachineGroup => new(2);

    public Agenda Agenda { get; }

    public long Slowness { get; }

    /// <summary>Whether the copies leave for good when they stop.</summary>
    public bool Leaves { get; }

    public List<Copy> Running { get; } = [];

    public IEnumerable<GroupId> Groups => _places.Keys.Prepend(GroupInfo.First);

    public IEnumerable<GroupPlace> Places =>
        _places.Values.Select(place => place.WithHosts(place.Id == MachineGroup ? _hosts : null, ClusterLevel.Max));

    public void Add(Copy copy)
    {
        Running.Add(copy);
        _hosts.Add(copy.Node.Id);
        for (var id = MachineGroup; _places.Count < 3; id = new(id.Value + 1))
        {
            _places[id] = new(id, 3, [copy.Node.Id]);
        }
    }

    public ClusterSurvey Survey(Copy asker)
    {
        var sites =
            from member in asker.First.DescribeMembers(s_tick)
            let departure = Find(member.Node)?.First.Departure
            let isDead = member.Silent >= Policy.DeadTicks * s_tick
            select new Site(member.Node, "")
            {
                IsUp = departure is not null,
                IsOpen = departure == Departure.None && !isDead,
                IsDead = isDead,
                Departure = departure ?? Departure.None,
            };
        return new(Running.SelectMany(static copy => copy.Replicas), [.. sites], Places);
    }

    /// <summary>The leader of a group, or else any copy that can wake it.</summary>
    public Copy? FindLeader(GroupId group)
    {
        var holders = Running.FindAll(copy => copy.Node.Groups.Find(group) is not null);
        return holders.Where(copy => copy.Node.Groups.Find(group)!.Status.IsLeader).MaxBy(copy => copy.Node.Groups.Find(group)!.Status.Term)
            ?? Draw(holders);
    }

    public Copy? Draw(List<Copy> copies) => copies.Count == 0 ? null : copies[Agenda.Random.Between(0, copies.Count - 1)];

    public async Task UntilAsync(string what, Func<bool> holds)
    {
        for (var deadline = Agenda.Now + (60 * Second); !holds(); await this.PauseAsync(Second / 10))
        {
            Require(Agenda.Now < deadline, $"{what} takes more than a minute");
        }
    }

    public void Require(bool condition, string otherwise)
    {
        if (condition)
        {
            return;
        }

        var places = Places.Select(static one =>
            $"group {one.Id}: wanted {Names(one.Wanted)}, coming {Names(one.Coming)}, leaving {Names(one.Leaving)}, spares {Names(one.Spares)}"
        );
        var replicas = Running
            .SelectMany(static copy => copy.Replicas)
            .Select(static one =>
                $"{one.Node.Value} in {one.Group}: leader {one.Leader.Value}, applied {one.Applied}, ready {one.IsReady}, joint {one.IsJoint}, "
                + $"voters {Names(one.Voters)}, learners {Names(one.Learners)}, departure {one.Departure}"
            );
        throw new SimulationFailure(string.Join('\n', [otherwise, .. places, .. replicas]));
    }

    public void Repeat(long mean, Action action) => Agenda.After(mean, () =>
        {
            action();
            Repeat(mean, action);
        });

    public void Judge(GroupStatus status) =>
        Require(
            !status.IsLeader
                || _leaders.TryAdd((status.Group, status.Term), status.Node)
                || _leaders[(status.Group, status.Term)] == status.Node,
            "a group has two leaders in one term"
        );

    public void Transmit(NodeId from, NodeId to, Action<PlacedNode> arrive) => Agenda.After(Slowness, () =>
        {
            if (Find(to) is { } copy && copy.CutOffUntil < Agenda.Now && !(Find(from)?.CutOffUntil > Agenda.Now))
            {
                arrive(copy.Node);
            }
        });

    private static string Names(IEnumerable<NodeId> nodes) => string.Join(' ', nodes.Select(static node => node.Value));

    private Copy? Find(NodeId node) => Running.Find(copy => copy.Node.Id == node);

    /// <summary>Long enough for an election.</summary>
    private void CutOff() => Draw(Running)?.CutOffUntil = Agenda.Now + Second;

    private void Control()
    {
        var leader = FindLeader(GroupInfo.First);
        foreach (var copy in Running)
        {
            if (copy.First.Status.IsReady && copy.First.Status.HasMember(copy.Node.Id))
            {
                var places = Places.ToList();
                copy.Node.Call(default, () => places.ForEach(place => copy.Node.Replicas.Follow(place, copy.First.Directory)));
            }
            else if (copy.First.Departure == Departure.None)
            {
                Transmit(copy.Node.Id, leader!.Node.Id, node => node.Admit(copy.Member));
            }
        }

        if (leader?.First.Status is { IsLeader: true, IsReady: true })
        {
            Place(leader);
        }
    }

    private void Place(Copy controller)
    {
        var survey = Survey(controller);
        var changes = new Planner(survey.Sites, survey.Places).Plan();
        changes.ForEach(change => Agenda.After(Slowness, () => Store(change)));
        foreach (var place in survey.Places.Where(place => !changes.Exists(change => change.Id == place.Id) && survey.IsAstray(place)))
        {
            var members = controller.First.Directory;
            MemberInfo[] wanted = [.. place.Wanted.Select(id => members.Find(id) ?? controller.Member with { Node = id })];
            MemberInfo[] spares = [.. place.Spares.Select(members.Find).OfType<MemberInfo>()];
            var node = FindLeader(place.Id)?.Node;
            node?.Read(place.Id, _ => Agenda.After(Slowness, () => node.Call(place.Id, Steer)));

            void Steer()
            {
                if (node.Groups.Find(place.Id)?.Steer(wanted, spares).Index is { Value: > 0 } index && place.IsMoving)
                {
                    Store(place.SettleAt(index));
                }
            }
        }
    }

    private void Store(GroupPlace place)
    {
        if (_places[place.Id].Revision == place.Revision)
        {
            _places[place.Id] = GroupPlace.Decode(place.Encode())! with { Revision = place.Revision + 1 };
        }
    }
}
