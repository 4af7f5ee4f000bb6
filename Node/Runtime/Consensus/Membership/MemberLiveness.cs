using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Raft;

namespace Wetware.Host.Consensus.Membership;

/// <summary>
/// Tracks how long each member has been silent, in ticks, and which members are stopping or have lost acknowledged entries. Used on the
/// leader. A new leader starts every count at zero. Owned by the Raft loop.
/// </summary>
internal sealed class MemberLiveness(GroupId group, RawNode node, ILogger logger)
{
    private readonly HashSet<NodeId> _repairing = [];
    private readonly Dictionary<NodeId, int> _silent = [];
    private readonly Dictionary<NodeId, Departure> _departures = [];
    private ConfState? _config;
    private volatile Departure _own;

    /// <summary>Whether this node is stopping. Safe for concurrent use.</summary>
    public Departure Own
    {
        get => _own;
        set => _own = value;
    }

    /// <summary>Whether any member has announced its stop.</summary>
    public bool HasDepartures => _own != Departure.None || _departures.Count > 0;

    /// <summary>Returns whether and how a member is stopping, according to its latest report.</summary>
    public Departure DepartureOf(NodeId member) => member == node.Id ? _own : _departures.GetValueOrDefault(member);

    /// <summary>
    /// Records whether a member says that it is stopping. The member repeats that in each answer to the leader, so a new leader learns it,
    /// and the first answer after a restart clears it.
    /// </summary>
    public void Hear(NodeId member, Departure departure)
    {
        if (departure != Departure.None && node.ConfState.Contains(member))
        {
            _departures[member] = departure;
        }
        else
        {
            _departures.Remove(member);
        }
    }

    /// <summary>The number of ticks since the member's last message; zero for this node itself.</summary>
    public int SilentTicks(NodeId member) => _silent.GetValueOrDefault(member);

    /// <summary>The number of ticks since this node became the leader.</summary>
    public int LeadingTicks { get; private set; }

    /// <summary>Counts a tick.</summary>
    public void Tick()
    {
        if (node.SoftState.Role != Role.Leader)
        {
            _silent.Clear();
            _departures.Clear();
            LeadingTicks = 0;
            return;
        }

        LeadingTicks++;

        var config = node.ConfState;
        Count(config.Voters, counted: []);
        Count(config.VotersOutgoing, counted: config.Voters);
        Count(config.Learners, counted: []);
        if (!ReferenceEquals(config, _config))
        {
            Forget(_config = config);
        }
    }

    private void Count(ImmutableArray<NodeId> members, ImmutableArray<NodeId> counted)
    {
        foreach (var member in members)
        {
            if (member == node.Id || counted.Contains(member) || !node.TryProgress(member, out var progress))
            {
                continue;
            }

            _silent[member] = progress.RecentActive ? 0 : _silent.GetValueOrDefault(member) + 1;
            if (progress.RepairsUpTo == LogIndex.Zero)
            {
                _repairing.Remove(member);
            }
            else if (_repairing.Add(member))
            {
                Log.MemberIsOld(logger, group.Value, member.ToString(), progress.RepairsUpTo.Value);
                Metrics.Repairs.Add(1);
            }
        }
    }

    private void Forget(ConfState config)
    {
        foreach (var member in _silent.Keys.Union(_departures.Keys).Union(_repairing).Where(member => !config.Contains(member)).ToArray())
        {
            _silent.Remove(member);
            _departures.Remove(member);
            _repairing.Remove(member);
        }
    }
}
