using System.Buffers;
using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Control.Backup;
using Wetware.Host.Control.State;
using Wetware.Host.Replication;
using Wetware.Host.Services.Queues.Splits;
using Wetware.Protocol;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;
using Wetware.Queue;
using Wetware.Testing.Disks;
using Wetware.Testing.Simulations;

namespace Wetware.Fuzz.Raft.Placed;

/// <summary>
/// Placement groups that move and split while clients publish across them, power fails and the network is cut, in virtual time. A plain
/// table says which nodes each group should be on, and nodes learn of its changes with a delay. Throws <see cref="SimulationFailure"/> at
/// the first forbidden event.
/// </summary>
internal sealed class PlacedWorld : IGroupRouter
{
    private const int NodeCount = 6;
    private const long Second = 1_000_000;

    private readonly SimulatedDisk[] _disks = new SimulatedDisk[NodeCount];
    private readonly PlacedNode[] _nodes = new PlacedNode[NodeCount];
    private readonly bool[] _sides = new bool[NodeCount];
    private readonly bool[] _isUninformed = new bool[NodeCount];
    private readonly MemberDirectory _members = new();
    private readonly SortedDictionary<GroupId, GroupPlace> _places = [];
    private readonly Dictionary<(GroupId, Term), NodeId> _leaders = [];
    private readonly Dictionary<(GroupId, LogIndex), (ulong Digest, ulong Voters)> _states = [];
    private readonly Pipeline[] _clients;
    private readonly Task[] _work;
    private readonly byte[] _raise;

    public PlacedWorld(ulong seed)
    {
        Agenda = new(seed);
        Level = seed % 4 == 0 ? 1 + (int)(seed / 4 % (ulong)(ClusterLevel.Max - 1)) : ClusterLevel.Max;
        _raise = SimUpgrade.CommandFor(Level).ToArray();
        Directory.Apply(_raise);
        Slowness = Agenda.Random.Between(500, 20_000);
        for (var i = 0; i < NodeCount; i++)
        {
            _ = PeerId.TryFromBytes([0x12, 32, .. Enumerable.Repeat((byte)i, 32)], out var peer);
            _members.Set(new MemberInfo(new((ulong)i + 1), peer, [], Votes: true));
            _nodes[i] = new(this, new((ulong)i + 1), _disks[i] = new(Agenda.Random.Next()) { IsPrompt = true });
        }

        GroupId[] groups = [AddGroup(), AddGroup()];
        Splits = new(this, groups[0], Agenda.Random.Between(0, 3));
        _clients = [new(this, groups[0], groups[1]), new(this, groups[1], groups[0])];
        _work = [.. _clients.Select(static client => client.Work), new Worker(this).RunAsync(groups[0]), Splits.Work];
        if (seed % 4 == 3)
        {
            _work = [.. _work, new Recoveries(this, AddGroup()).RunAsync(groups[1])];
        }

        Repeat(Second / 5, Control);
        Repeat(Second, Strike);
    }

    public Agenda Agenda { get; }

    /// <summary>Group 1, as a single unreplicated queue state, whose answers sometimes arrive after the caller has timed out.</summary>
    public OfflineGroup Directory { get; } = new(PayloadOptions.InMemory with { ChunkBytes = 4096 });

    /// <summary>
    /// The cluster level, which is below the highest for a quarter of the seeds. It never changes, because a cluster is not upgraded while
    /// a group splits.
    /// </summary>
    public int Level { get; }

    public Splits Splits { get; }

    /// <summary>The mean time of a message or a sync, in microseconds.</summary>
    public long Slowness { get; }

    public bool IsHealing { get; private set; }

    /// <summary>The number of completed moves.</summary>
    public int Moves { get; private set; }

    public int Recovered => _places.Values.Sum(static place => place.Epoch);

    public long Messages => _clients.Sum(static client => client.Acknowledged);

    /// <summary>Runs seeds until one fails, like <see cref="RaftHunt.Run"/>.</summary>
    public static (ulong Seed, long Events, string Reason)? Hunt(ulong seed, ulong count, long steps)
    {
        for (var next = seed; next < seed + count; next++)
        {
            var world = new PlacedWorld(next);
            if (world.Run(steps) is { } failure)
            {
                return (next, world.Agenda.Events, $"{failure.GetType().Name}: {failure.Message.Split('\n')[0]}");
            }
        }

        return null;
    }

    /// <summary>Runs with faults. Then every message must arrive, and each group be stored by exactly its members.</summary>
    /// <returns>What went wrong; null if nothing did.</returns>
    public Exception? Run(long steps)
    {
        try
        {
            Agenda.Run(steps);
            IsHealing = true;
            Array.Clear(_sides);
            Array.Clear(_isUninformed);
            for (var deadline = Agenda.Now + (300 * Second); !IsInOrder(); Agenda.Run(200))
            {
                Require(Agenda.Now < deadline, $"no progress 300 s after all faults ended\n{(Agenda.Now < deadline ? "" : Describe())}");
            }

            return _work.Select(static work => work.Exception?.InnerException).FirstOrDefault(static one => one is not null);
        }
#pragma warning disable CA1031 // Whatever a bug breaks, it is reported with its seed.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            return failure;
        }
    }

    public static void Require(bool condition, string otherwise)
    {
        if (!condition)
        {
            throw new SimulationFailure(otherwise);
        }
    }

    public GroupId AddGroup()
    {
        var group = new GroupId((ulong)_places.Count + 2);
        _places[group] = new(group, 3, [.. DrawMembers()]);
        return group;
    }

    public int EpochOf(GroupId group) => _places.GetValueOrDefault(group)?.Epoch ?? 0;

    /// <summary>Recovers a group from the replica on a random node, which begins the group's next epoch.</summary>
    /// <returns>The index up to which the recovered group must keep its log; null if the chosen node has no suitable replica.</returns>
    public LogIndex? Recover(GroupId group, bool drops)
    {
        var (place, node) = (_places[group], _nodes[Agenda.Random.Between(0, NodeCount - 1)]);
        if (
            !place.IsFounded
            || !node.IsUp
            || !place.IsAt(node.Id)
            || node.Groups.Find(group)?.Status is not { Applied.Value: > 0 } status
            || GroupEpoch.Of(status.Applied) != place.Epoch
        )
        {
            return null;
        }

        _places[group] = place.RecoverAt(node.Id, drops);
        return drops ? LogIndex.Zero : new(Math.Min(status.Applied.Value, node.DurableIndex(group).Value));
    }

    /// <summary>Checks that each term has at most one leader, and that replicas at the same index have the same state.</summary>
    public void Judge(GroupStatus status)
    {
        var state = (status.Digest, status.Voters.Aggregate(0UL, static (all, voter) => all | (1UL << (int)voter.Value)));
        var (term, index) = ((status.Group, status.Term), (status.Group, status.Applied));
        Require(
            !status.IsLeader || _leaders.TryAdd(term, status.Node) || _leaders[term] == status.Node,
            "a group has two leaders in one term"
        );
        Require(
            status.Applied != status.Commit || _states.TryAdd(index, state) || _states[index] == state,
            "two leaders have committed different entries at one index"
        );
    }

    public void Transmit(NodeId from, NodeId to, Action<PlacedNode> arrive) =>
        Agenda.After(!IsHealing && Agenda.Random.Chance(0.01) ? 2 * Second : Slowness, () =>
        {
            if (_sides[from.Value - 1] == _sides[to.Value - 1] && _nodes[to.Value - 1] is { IsUp: true } node)
            {
                arrive(node);
            }
        });

    public TimeProvider Time => TimeProvider.System;

    /// <summary>Asks any node that believes that it leads. Requests can be late, and answers lost.</summary>
    public Task<Outcome> SendAsync(GroupRequest request, CancellationToken cancellationToken)
    {
        var done = new TaskCompletionSource<Outcome>();
        Agenda.At(Agenda.Now + Second, () => done.TrySetResult(Outcome.Unknown("no answer")));
        if (request.Group == GroupInfo.First)
        {
            Agenda.After(
                !IsHealing && Agenda.Random.Chance(0.02) ? 2 * Second : Slowness,
                request.Kind == RequestKind.Command
                    ? () => Answer(Outcome.Committed(default, Directory.Apply(request.Bytes.Span)))
                    : () => Query(Directory.State)
            );
        }
        else if (_places[request.Group].IsFounded && DrawLeader(request.Group) is { } leader)
        {
            Transmit(
                leader.Id,
                leader.Id,
                request.Kind == RequestKind.Command
                    ? node => node.Propose(request.Group, request.Bytes, Answer)
                    : node => node.Read(request.Group, Query)
            );
        }

        return done.Task;

        void Answer(Outcome outcome) =>
            Agenda.After(!IsHealing && Agenda.Random.Chance(0.02) ? 2 * Second : Slowness, () => done.TrySetResult(outcome));

        void Query(GroupState machine)
        {
            var answer = new ArrayBufferWriter<byte>();
            machine.Query(request.Bytes.Span, answer);
            Answer(Outcome.Committed(LogIndex.Zero, answer.WrittenMemory));
        }
    }

    private bool IsInOrder() =>
        _work.All(static work => work.IsCompleted)
        && _places.Values.All(place => !place.IsMoving && _nodes.All(node => node.IsUp && node.Stores(place.Id) == place.IsAt(node.Id)));

    private string Describe() =>
        string.Join(
            '\n',
            _places.Values.SelectMany(place =>
                _nodes
                    .Select(node => node.Groups.Find(place.Id)?.Status)
                    .OfType<GroupStatus>()
                    .Select(static one =>
                        $"  {one.Node.Value}: leader {one.Leader.Value}, term {one.Term}, commit {one.Commit}, repairs {one.RepairsUpTo}, "
                        + $"voters {Names(one.Voters)}, learners {Names(one.Learners)}"
                    )
                    .Prepend($"group {place.Id}: wanted {Names(place.Wanted)}, leaving {Names(place.Leaving)}, settled at {place.Settled}")
            )
        );

    private static string Names(IEnumerable<NodeId> nodes) => string.Join(' ', nodes.Select(static node => node.Value));

    private void Repeat(long mean, Action action) => Agenda.After(mean, () =>
        {
            action();
            Repeat(mean, action);
        });

    private NodeId[] DrawMembers()
    {
        var all = Array.ConvertAll(_nodes, static node => node.Id);
        Agenda.Random.Shuffle<NodeId>(all);
        return all[..(Agenda.Random.Chance(0.8) ? 3 : Agenda.Random.Between(1, 5))];
    }

    private PlacedNode? DrawLeader(GroupId group)
    {
        var holders = Array.FindAll(_nodes, node =>
            node.IsUp && node.Groups.Find(group) is { } replica && GroupEpoch.Of(replica.Status.Term) == EpochOf(group)
        );
        Agenda.Random.Shuffle<PlacedNode>(holders);
        return Array.Find(holders, node => node.Groups.Find(group)!.Status.IsLeader) ?? holders.FirstOrDefault();
    }

    private void Control()
    {
        foreach (var place in _places.Values)
        {
            foreach (var node in _nodes.Where(node => !_isUninformed[node.Id.Value - 1]))
            {
                Agenda.After(Slowness, () => node.Call(default, () => node.Replicas.Follow(place, _members)));
            }

            if ((IsUnsettled(place) || IsHealing) && DrawLeader(place.Id) is { } leader)
            {
                Transmit(leader.Id, leader.Id, node =>
                    node.Read(place.Id, _ => Agenda.After(Slowness, () => node.Call(place.Id, () => Steer(node, place))))
                );
            }
        }
    }

    private void Steer(PlacedNode node, GroupPlace place)
    {
        if (!place.IsFounded && node.Groups.Find(place.Id)?.Status.Level < Level)
        {
            Transmit(node.Id, node.Id, leader => leader.Propose(place.Id, _raise, static _ => { }));
            return;
        }

        // As GroupOpening does, an emptied group skips the numbers of its lost queues.
        var skipped = (uint)place.Epoch << 24;
        if (place is { IsFounded: false, IsEmptied: true } && node.LastQueue(place.Id) < skipped)
        {
            var skip = new Transfer(TransferStep.Discard, skipped).Encode(RequestKind.Command);
            Transmit(node.Id, node.Id, leader => leader.Propose(place.Id, skip, static _ => { }));
            return;
        }

        var index = node.Groups.Find(place.Id)?.Steer([.. place.Wanted.Select(id => _members.Find(id)!)]).Index;
        if (index > LogIndex.Zero && IsUnsettled(place) && ReferenceEquals(_places[place.Id], place))
        {
            _places[place.Id] = place.SettleAt(index.Value);
            Moves += place.IsMoving ? 1 : 0;
        }
    }

    private bool IsUnsettled(GroupPlace place) =>
        place.IsMoving || _nodes.Any(node => node.IsUp && node.Groups.Find(place.Id) is { } replica && place.IsLeftOver(replica.Status));

    private void Strike()
    {
        var (i, place) = (Agenda.Random.Between(0, NodeCount - 1), _places[new(2 + Agenda.Random.Below((ulong)_places.Count))]);
        switch (IsHealing ? -1 : Agenda.Random.Between(0, 9))
        {
            case 0 when _nodes[i].IsUp:
                _nodes[i].Dispose();
                _disks[i].Crash();
                Agenda.After(Agenda.Random.Chance(0.5) ? Second : 10 * Second, () => _nodes[i] = new(this, _nodes[i].Id, _disks[i]));
                break;
            case 1 or 2:
                _sides[i] = true;
                Agenda.After(4 * Second, () => _sides[i] = false);
                break;
            case 3:
                _isUninformed[i] = true;
                Agenda.After(10 * Second, () => _isUninformed[i] = false);
                break;
            case > 3 when place.IsFounded && (!place.IsMoving || Agenda.Random.Chance(0.3)):
                _places[place.Id] = place.MoveTo([.. DrawMembers()]);
                break;
        }
    }
}
