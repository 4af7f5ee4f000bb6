using System.Collections.Immutable;
using Wetware.Core;
using Wetware.Fuzz.EndToEnd.Trials.Stubs;
using Wetware.Host.Control.Placement;
using Wetware.Host.Replication;
using Wetware.Protocol;
using Wetware.Protocol.Health;
using Wetware.Protocol.Members;
using static Wetware.Fuzz.EndToEnd.Trials.Stubs.Numbered;

namespace Wetware.Fuzz.EndToEnd.Trials.Placement;

/// <summary>
/// A random cluster of four nodes and two groups. It has the cluster's true state, and the survey (the status reports) that the nodes would
/// give in that state.
/// </summary>
internal sealed class DrawnCluster
{
    private readonly Trial _trial;
    private readonly double _trouble;

    public DrawnCluster(Trial trial)
    {
        _trial = trial;
        _trouble = trial.Pick(0.02, 0.1, 0.2);
        Leaves = trial.Chance();
        Up = trial.Some(UpTo(4), 1 - _trouble);
        Full = trial.Some(Up, _trouble / 2);
        Stopping = [.. trial.Some(Up, _trouble).Union(trial.Some(Up.Intersect([Self]), 0.7))];
        Open = trial.Some(Up.Except(Stopping), 0.7);
        Place = PlannerTrials.DrawPlace(trial, UpTo(4)) with { Settled = new(trial.Vary(0.12, 1UL, 0UL)) };
        var voters = trial.Shuffle(UpTo(4))[..trial.Between(1, 4)];
        First = Draw(GroupInfo.First, voters, trial.Some(UpTo(4).Except(voters), 0.7), Up);
        voters = trial.Chance(0.2) ? trial.Shuffle(UpTo(4))[..3] : [.. Place.Holders.Take(Place.Wanted.Length)];
        Second = Draw(Placed, voters, trial.Some(Place.Spares.Union(Place.Coming).Except(voters), 0.8), trial.Some(Up, 1 - _trouble));
        var sites = UpTo(4)
            .Select(node => new Site(node, "")
            {
                IsUp = Up.Contains(node),
                IsOpen = Open.Contains(node),
                Departure = DepartureOf(node),
            });
        Survey = new([.. First.Replicas, .. Second.Replicas], [.. sites], [Place]);
    }

    public bool Leaves { get; }

    public ImmutableArray<NodeId> Up { get; }

    public ImmutableArray<NodeId> Full { get; }

    public ImmutableArray<NodeId> Stopping { get; }

    public ImmutableArray<NodeId> Open { get; }

    public IEnumerable<NodeId> Storing => Up.Except(Full);

    public GroupPlace Place { get; }

    public Group First { get; }

    public Group Second { get; }

    public ClusterSurvey Survey { get; }

    private Departure DepartureOf(NodeId node) =>
        !Stopping.Contains(node) ? Departure.None
        : Leaves ? Departure.Leaving
        : Departure.Stopping;

    private Group Draw(GroupId id, ImmutableArray<NodeId> voters, ImmutableArray<NodeId> learners, ImmutableArray<NodeId> answering)
    {
        var ready = _trial.Some(answering, 1 - _trouble);
        var sound = _trial.Some(ready, 1 - _trouble);
        var working = _trial.Some(sound, _trial.Pick(1, 1, 0.4));
        var lagging = _trial.Some(_trial.Shuffle(answering).Skip(1), _trouble);
        var leader = _trial.Some(voters.Intersect(answering).Except(lagging), 0.7).FirstOrDefault();
        var isJoint = _trial.Chance(_trouble / 2);
        return new(
            id,
            answering.IsEmpty ? [] : voters,
            learners,
            leader,
            isJoint,
            ready,
            sound,
            working,
            lagging,
            [.. answering.Select(Answer)]
        );

        GroupStatus Answer(NodeId node)
        {
            var error = new HealthCondition(ConditionKind.MachineStopped, new(id), "") { Replica = _trial.Pick(node, default) };
            var own =
                ready.Contains(node) && !sound.Contains(node) ? error
                : sound.Contains(node) && !working.Contains(node) ? new(ConditionKind.MachineUnregistered, new(id), "")
                : _trial.Pick(
                    error with
                    {
                        Replica = Id(9),
                    },
                    error with
                    {
                        Kind = ConditionKind.MachineUnregistered,
                        Subject = default,
                    },
                    error with
                    {
                        Kind = ConditionKind.ReplicaPending,
                    },
                    error with
                    {
                        Severity = ConditionSeverity.Warning,
                    }
                );
            var status = new GroupStatus
            {
                Group = id,
                Node = node,
                Voters = voters,
                Learners = learners,
                Applied = new(9),
                IsJoint = isJoint,
                IsLeader = node == leader,
                IsReady = ready.Contains(node),
                LeavesOnStop = Leaves,
                Departure = DepartureOf(node),
                Conditions = Full.Contains(node) ? [own, new(ConditionKind.DiskFull, default, "")] : [own],
            };
            return !lagging.Contains(node) ? status
                : _trial.Chance() ? status with { Applied = new(8), IsJoint = true }
                : status with { Applied = new(8), Voters = voters.Contains(Self) ? voters.Remove(Self) : voters.Add(Self) };
        }
    }

    /// <summary>
    /// The true state of a group. <c>Sound</c> has the <c>Ready</c> replicas that report no error of their own, and <c>Working</c> has the
    /// sound ones that also have the state machine's code. <c>Lagging</c> replicas have not applied the last membership change, which
    /// concerns node 1.
    /// </summary>
    internal sealed record Group(
        GroupId Id,
        ImmutableArray<NodeId> Voters,
        ImmutableArray<NodeId> Learners,
        NodeId Leader,
        bool IsJoint,
        ImmutableArray<NodeId> Ready,
        ImmutableArray<NodeId> Sound,
        ImmutableArray<NodeId> Working,
        ImmutableArray<NodeId> Lagging,
        GroupStatus[] Replicas
    );
}
