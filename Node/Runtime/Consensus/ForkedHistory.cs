using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Consensus.Transport;
using Wetware.Protocol.Health;
using Wetware.Raft;

namespace Wetware.Host.Consensus;

/// <summary>
/// Handles a fork: a leader whose log does not contain entries that this member has committed. The member ignores that leader, keeps its
/// data, serves no client, and does not count towards that leader's quorum. The member and that leader both report a health condition.
/// Owned by the Raft loop, except for the properties.
/// </summary>
/// <remarks>
/// Nodes 1 and 2 commit entry 20. Node 2 is started from an older copy of its data folder, and elects node 3, which never had entry 20. If
/// node 1 followed node 3, the only copy of an acknowledged write would be overwritten.
/// </remarks>
internal sealed class ForkedHistory(GroupId group, RawNode node, IPeerLinks links, Func<bool> isConfirmed, ILogger logger)
{
    /// <summary>
    /// Ticks for which a forked leader is ignored, before its log is compared again. A comparison may cost a snapshot transfer, so the time
    /// doubles whenever a comparison finds a fork.
    /// </summary>
    private const long PauseTicksMin = 200;

    /// <summary>Ticks for which a leader remembers that a member refuses it.</summary>
    private const long ReportTicks = 100;

    private const string Advice =
        "A node with an older copy of its data folder has voted, so acknowledged writes may exist only there. Wait until a majority of the "
        + "voters is ready ('ww health'). If this message remains, stop the diverged node, keep its data folder, and start it with --join (option Join) "
        + "and a new, empty one (docs/operate/backup.md says how to read the old one)";

    // The leaders that this member ignores, and the members that refuse this leader, each with the tick at which that expires.
    private readonly Dictionary<NodeId, long> _avoided = [];
    private readonly Dictionary<NodeId, long> _reported = [];
    private long _ticks;
    private long _pause = PauseTicksMin;
    private LogIndex _commit;
    private volatile HealthCondition? _refusal;
    private volatile HealthCondition[] _others = [];

    /// <summary>Why this member serves no client; null if it does. Safe for concurrent use.</summary>
    public HealthCondition? Refusal => _refusal;

    /// <summary>Which members refuse this leader, and what to do; empty if none does. Safe for concurrent use.</summary>
    public IReadOnlyList<HealthCondition> Others => _others;

    /// <summary>
    /// Passes a message to the Raft core, unless it is from a leader with a forked log, or reports a fork to this leader.
    /// </summary>
    /// <returns>False if the message was dropped for one of these reasons.</returns>
    public bool Step(in Message message)
    {
        if (message is { Type: MessageType.MsgHeartbeatResp, Trouble: (byte)DiskFault.Forked })
        {
            Report(message.From);
            return false;
        }

        if (_avoided.Count > 0 && _avoided.ContainsKey(message.From))
        {
            Refuse(message);
            return false;
        }

        if (node.Step(message) == StepResult.Forked)
        {
            Avoid(message.From);
            return false;
        }

        // The fork has ended if the leader's heartbeat covers every entry that this member had committed. A leader only sends a follower a
        // commit index up to which their logs match.
        if (
            _refusal is not null
            && message.Type == MessageType.MsgHeartbeat
            && message.From == node.SoftState.Leader
            && message.Commit >= _commit
        )
        {
            End();
        }

        return true;
    }

    /// <summary>Starts to ignore a leader whose log contradicts entries that this member has committed.</summary>
    /// <exception cref="WetwareException">This member is the only voter, and would lead again. The node must stop.</exception>
    public void Avoid(NodeId leader)
    {
        Invariant.Check(leader != NodeId.None && _pause >= PauseTicksMin);
        if (node.ConfState.Voters is [var only] && only == node.Id)
        {
            throw new WetwareException(
                FailureReason.Conflict,
                "this node led alone with an older copy of its data folder, while its cluster continued without it; the two cannot be "
                    + "merged. Keep the folder if something is only there, and start the node with an empty one and --join (option Join)"
            );
        }

        _avoided[leader] = _ticks + _pause;
        _commit = node.HardState.Commit;
        _pause = Math.Min(2 * _pause, int.MaxValue);
        _refusal = Forked(node.Id, $"this node has diverged: leader {leader} lacks entries that it has committed, so it serves no data");
        node.ForgetLeader();
        Log.Diverged(logger, group.Value, _refusal.Message);
    }

    public void Tick()
    {
        _ticks++;
        _ = Expire(_avoided);
        if (node.SoftState.Role != Role.Leader && _reported.Count > 0)
        {
            _reported.Clear();
            Describe();
        }
        else if (Expire(_reported))
        {
            Describe();
        }

        if (_refusal is not null && node.HardState.Commit > _commit)
        {
            End();
        }
    }

    private bool Expire(Dictionary<NodeId, long> members)
    {
        var before = members.Count;
        foreach (var (member, until) in members)
        {
            if (until <= _ticks)
            {
                members.Remove(member);
            }
        }

        return members.Count < before;
    }

    private void End()
    {
        Invariant.Check(_refusal is not null && node.HardState.Commit >= _commit);
        _avoided.Clear();
        (_refusal, _pause) = (null, PauseTicksMin);
        Log.AgreesAgain(logger, group.Value);
    }

    private void Refuse(in Message message)
    {
        if (message.Type == MessageType.MsgHeartbeat)
        {
            // The answer only reports the fork. It has no term, so the leader does not count it towards its quorum.
            links.Send(
                group,
                new Message
                {
                    Type = MessageType.MsgHeartbeatResp,
                    From = node.Id,
                    To = message.From,
                    Trouble = (byte)DiskFault.Forked,
                }
            );
        }
    }

    private void Report(NodeId member)
    {
        // A leader that has committed nothing in its term may itself have the wrong log, so it does not report others as diverged.
        if (!node.ConfState.Contains(member) || !isConfirmed())
        {
            return;
        }

        var isNew = !_reported.ContainsKey(member);
        _reported[member] = _ticks + ReportTicks;
        if (isNew)
        {
            Describe();
            Log.Diverged(logger, group.Value, ForkedOther(member).Message);
        }
    }

    private void Describe() => _others = [.. _reported.Keys.Select(ForkedOther)];

    private HealthCondition ForkedOther(NodeId member) =>
        Forked(member, $"member {member} has diverged: it has committed entries that this node lacks") with
        {
            Severity = ConditionSeverity.Warning,
        };

    private HealthCondition Forked(NodeId member, string finding) =>
        new(ConditionKind.LogForked, new(group), $"{finding}. {Advice}") { Replica = member };
}
