using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Host.Consensus.Alarms;
using Wetware.Protocol;
using Wetware.Protocol.Health;
using Wetware.Raft;

namespace Wetware.Host.Consensus.Membership;

/// <summary>
/// On the leader: detects that no majority can store commands although most voters answer, because their disks are full or hang. Members
/// report that in their answers to heartbeats. Owned by the Raft loop, except for <see cref="Hindrance"/>.
/// </summary>
/// <param name="group">The group.</param>
/// <param name="node">The Raft core.</param>
/// <param name="watch">Knows which members are silent.</param>
/// <param name="goneTicks">The number of ticks after which a silent member does not count.</param>
/// <param name="logger">The log.</param>
internal sealed class QuorumMonitor(GroupId group, RawNode node, MemberLiveness watch, int goneTicks, ILogger logger)
{
    private readonly Dictionary<NodeId, DiskFault> _troubles = [];
    private readonly HashSet<NodeId> _starved = [];
    private readonly HashSet<NodeId> _spent = [];
    private readonly HashSet<NodeId> _reported = [];
    private ConfState? _config;
    private volatile HealthCondition? _hindrance;

    /// <summary>Why no majority of the voters can store commands; null if one can, or on a follower. Safe for concurrent use.</summary>
    public HealthCondition? Hindrance => _hindrance;

    /// <summary>Whether any member has said that its disk is full or hangs.</summary>
    public bool KnowsDiskFault => _troubles.Count > 0;

    /// <summary>Whether a majority can still store commands that remove data, using the reserve that a full disk keeps for them.</summary>
    public bool CanDrain => node.ConfState.Voters.Count(HasReserve) > node.ConfState.Voters.Length / 2;

    /// <summary>
    /// Whether so many voters have used up their disk reserve that no majority can store even the commands that acknowledge queue messages.
    /// </summary>
    public bool IsSpent =>
        node.ConfState.Voters.Count(voter => HasReserve(voter) && !_spent.Contains(voter)) <= node.ConfState.Voters.Length / 2;

    /// <summary>Records whether a member has used up the part of its disk reserve that is kept for acknowledging queue messages.</summary>
    public void HearSpent(NodeId member, bool isSpent) =>
        _ = isSpent && node.ConfState.Contains(member) ? _spent.Add(member) : _spent.Remove(member);

    /// <summary>Records the disk state that a member reports.</summary>
    public void Hear(NodeId member, DiskFault trouble)
    {
        _ = node.ConfState.Contains(member) ? _reported.Add(member) : _reported.Remove(member);
        if (trouble == DiskFault.None || !node.ConfState.Contains(member))
        {
            _troubles.Remove(member);
        }
        else
        {
            _troubles[member] = trouble;
        }
    }

    /// <summary>Records whether a member reports that its thread pool is starved.</summary>
    public void HearStarved(NodeId member, bool isStarved) =>
        _ = isStarved && node.ConfState.Contains(member) ? _starved.Add(member) : _starved.Remove(member);

    /// <summary>What a member has last said about its disk.</summary>
    public DiskFault FaultOf(NodeId member) => _troubles.GetValueOrDefault(member);

    /// <summary>
    /// Whether a member has reported the state of its disk to this leader. Each answer to a heartbeat contains such a report.
    /// </summary>
    public bool HasReported(NodeId member) => _reported.Contains(member);

    /// <summary>Rates how suitable another voter is as the next leader.</summary>
    public VoterHealth HealthOf(NodeId voter) =>
        !_reported.Contains(voter) || !CanStore(voter) ? VoterHealth.Unfit
        : watch.DepartureOf(voter) != Departure.None ? VoterHealth.Stopping
        : _starved.Contains(voter) ? VoterHealth.Starved
        : VoterHealth.Healthy;

    /// <summary>Updates <see cref="Hindrance"/> from what the voters have reported, and logs a change.</summary>
    public void Tick()
    {
        if (node.SoftState.Role != Role.Leader)
        {
            _troubles.Clear();
            _starved.Clear();
            _spent.Clear();
            _reported.Clear();
        }

        var config = node.ConfState;
        if (!ReferenceEquals(config, _config))
        {
            ForgetRemoved(_config = config);
        }

        var isHindered = _troubles.Count > 0 && (IsShort(config.Voters) || IsShort(config.VotersOutgoing));
        if (isHindered == (_hindrance is not null))
        {
            return;
        }

        _hindrance = isHindered
            ? new(
                ConditionKind.QuorumCannotStore,
                new(group),
                string.Join("; ", config.Voters.Union(config.VotersOutgoing).Where(voter => !CanStore(voter)).Order().Select(Describe))
            )
            : null;
        if (_hindrance is { } hindrance)
        {
            Invariant.Check(node.SoftState.Role == Role.Leader);
            Log.QuorumHindered(logger, group.Value, hindrance.Message);
        }
        else if (node.SoftState.Role == Role.Leader)
        {
            // A node that has lost the leadership only forgets the faults. It does not know whether they have ended.
            Log.QuorumStoresAgain(logger, group.Value);
        }
    }

    private void ForgetRemoved(ConfState config)
    {
        _reported.RemoveWhere(IsRemoved);
        _starved.RemoveWhere(IsRemoved);
        _spent.RemoveWhere(IsRemoved);
        foreach (var (member, _) in _troubles)
        {
            if (IsRemoved(member))
            {
                _troubles.Remove(member);
            }
        }

        bool IsRemoved(NodeId member) => !config.Contains(member);
    }

    private bool IsShort(ImmutableArray<NodeId> voters) => voters.Length > 0 && voters.Count(CanStore) <= voters.Length / 2;

    private bool HasReserve(NodeId voter) => FaultOf(voter) is DiskFault.None or DiskFault.Full && watch.SilentTicks(voter) < goneTicks;

    /// <summary>Whether a voter answers, and its disk works.</summary>
    private bool CanStore(NodeId voter) => !_troubles.ContainsKey(voter) && watch.SilentTicks(voter) < goneTicks;

    private string Describe(NodeId voter) =>
        $"member {voter}: {(_troubles.TryGetValue(voter, out var trouble) ? DiskMonitor.Describe(trouble) : "it does not answer")}";
}
