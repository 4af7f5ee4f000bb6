using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Host.Consensus.Alarms;
using Wetware.Protocol;
using Wetware.Protocol.Health;
using Wetware.Protocol.Members;
using Wetware.Raft;

namespace Wetware.Host.Consensus.Membership;

/// <summary>
/// The members of a group: adds new nodes as learners, proposes the planned changes, carries out the changes that an operator requests
/// (orders), and keeps the directory of members' identities in line with the Raft configuration. Owned by the Raft loop.
/// </summary>
internal sealed class Members
{
    private readonly GroupId _group;
    private readonly RawNode _node;
    private readonly MemberDirectory _directory;
    private readonly MemberLiveness _watch;
    private readonly MembershipPlanner _plan;
    private readonly OperatorChanges _orders;
    private readonly ILogger _logger;
    private readonly Dictionary<NodeId, MemberInfo> _asking = [];

    public Members(GroupId group, RawNode node, MemberDirectory directory, MemberPolicy policy, ILogger logger)
    {
        _group = group;
        _node = node;
        _directory = directory;
        _logger = logger;
        _watch = new MemberLiveness(group, node, logger);
        Quorum = new QuorumMonitor(group, node, _watch, policy.GoneTicks, logger);
        _plan = new MembershipPlanner(node, directory, _watch, Quorum, policy);
        _orders = new OperatorChanges(node, directory, _plan, Quorum);
        Steering = new VoterReconciler(node, _plan, Quorum);
    }

    /// <inheritdoc cref="GroupSettings.IsPlaced"/>
    public bool IsPlaced { get; init; }

    public QuorumMonitor Quorum { get; }

    public VoterReconciler Steering { get; }

    /// <inheritdoc cref="QuorumMonitor.Hindrance"/>
    public HealthCondition? Hindrance => Quorum.Hindrance;

    /// <inheritdoc cref="MemberLiveness.Own"/>
    public Departure Departure
    {
        get => _watch.Own;
        set => _watch.Own = value;
    }

    /// <summary>Raised on the leader at each tick while a member is stopping, and on every replica when the members have changed.</summary>
    public event Action? Unsettled;

    /// <inheritdoc cref="QuorumMonitor.CanDrain"/>
    public bool CanDrain => Quorum.CanDrain;

    /// <inheritdoc cref="QuorumMonitor.Hear"/>
    public void Hear(NodeId member, DiskFault trouble) => Quorum.Hear(member, trouble);

    /// <inheritdoc cref="QuorumMonitor.HearStarved"/>
    public void HearStarved(NodeId member, bool isStarved) => Quorum.HearStarved(member, isStarved);

    /// <inheritdoc cref="MemberLiveness.Hear"/>
    public void Hear(NodeId member, Departure departure) => _watch.Hear(member, departure);

    /// <inheritdoc cref="MembershipPlanner.PlansVoteFor"/>
    public bool PlansVoteFor(NodeId member) => !IsPlaced && _plan.PlansVoteFor(member);

    /// <summary>
    /// Handles a request to become a member. Followers ignore the request; the leader proposes the new member at the next tick.
    /// </summary>
    public void HearJoinRequest(MemberInfo member)
    {
        if (_node.SoftState.Role == Role.Leader && _asking.Count < Limits.JoinersMax && !_directory.IsRetired(member.Node))
        {
            _asking[member.Node] = member;
        }
    }

    /// <summary>Proposes the next planned change, if no change is in progress.</summary>
    public void Tick()
    {
        _watch.Tick();
        Quorum.Tick();
        if (_node.SoftState.Role != Role.Leader)
        {
            _asking.Clear();
            return;
        }

        if (_plan.HasStoppingMember)
        {
            Unsettled?.Invoke();
        }

        if (IsPlaced || _node.IsChangingMembers || TryAddLearner())
        {
            return;
        }

        if (_plan.Next() is { } planned)
        {
            Tell(planned);
            _ = _node.ProposeConfChange(planned.Change);
        }
    }

    /// <summary>Carries out the next step of an operator's order.</summary>
    public Verdict Order(MemberOrder order) => _orders.Judge(order);

    /// <summary>Returns the status of the members, as this node sees it.</summary>
    /// <param name="tick">How long a tick is.</param>
    public IReadOnlyList<MemberStatus> Describe(TimeSpan tick)
    {
        var config = _node.ConfState;
        return [.. config.Voters.Union(config.VotersOutgoing).Union(config.Learners).Order().Select(id => Describe(id, tick))];
    }

    /// <summary>Applies a committed configuration change, and records the identity and addresses that it carries for a member.</summary>
    public void Apply(in Entry entry)
    {
        _directory.Apply(entry, _node);
        Unsettled?.Invoke();
    }

    private MemberStatus Describe(NodeId id, TimeSpan tick)
    {
        var config = _node.ConfState;
        var isLed = _node.TryProgress(id, out var progress);
        var match = id == _node.Id && isLed ? _node.LastIndex : progress.Match;
        return new MemberStatus
        {
            Node = id,
            Peer = _directory.Find(id)?.Peer ?? PeerId.None,
            Role = config.Learners.Contains(id) ? MemberRole.Learner : MemberRole.Voter,
            IsDrained = _directory.Find(id) is { IsDrained: true },
            IsLeader = _node.SoftState.Leader == id,
            IsLive = isLed && _plan.IsUp(id),
            Silent = tick * _watch.SilentTicks(id),
            Match = match,
            RepairsUpTo = progress.RepairsUpTo,
            Behind = isLed && match < _node.LastIndex ? _node.LastIndex - match : 0,
        };
    }

    private bool TryAddLearner()
    {
        foreach (var (id, member) in _asking)
        {
            _asking.Remove(id);
            if (!_node.ConfState.Contains(id))
            {
                _ = _node.ProposeConfChange(MembershipPlanner.Change(ConfChangeType.AddLearnerNode, id, member));
                return true;
            }
        }

        return false;
    }

    public static void Count(MemberChangeReason reason, int changes) =>
        Metrics.MemberChanges.Add(changes, new KeyValuePair<string, object?>("wetware.raft.member_change.reason", SpanErrors.Word(reason)));

    private void Tell(PlannedChange planned)
    {
        Count(planned.Reason, 1);
        switch (planned.Reason)
        {
            case MemberChangeReason.Growth:
                Log.MembersGrow(_logger, _group.Value, string.Join(" and ", planned.Change.Changes.Select(change => change.NodeId)));
                break;
            case MemberChangeReason.Zones:
                Log.VoteMoves(_logger, _group.Value, planned.Comes.ToString(), planned.Leaves.ToString());
                break;
            case MemberChangeReason.Handover when planned.Comes == NodeId.None:
                Log.VotersShrink(_logger, _group.Value, planned.Leaves.ToString());
                break;
            case MemberChangeReason.Handover:
                Log.VoteHandedOver(_logger, _group.Value, planned.Leaves.ToString(), planned.Comes.ToString());
                break;
            case MemberChangeReason.DiskFull:
                Log.VoteLeavesDisk(_logger, _group.Value, planned.Comes.ToString(), planned.Leaves.ToString());
                break;
            case MemberChangeReason.Left:
                Log.MemberLeft(_logger, _group.Value, planned.Leaves.ToString());
                break;
            case MemberChangeReason.NewDisk:
                Log.MemberReturns(_logger, _group.Value, planned.Comes.ToString(), planned.Leaves.ToString());
                break;
            case MemberChangeReason.Dead when planned.Comes == NodeId.None:
                Log.LearnerForgotten(_logger, _group.Value, planned.Leaves.ToString());
                break;
            default:
                Log.VoterReplaced(_logger, _group.Value, planned.Leaves.ToString(), planned.Comes.ToString());
                break;
        }
    }
}
