using Microsoft.Extensions.Logging;
using Wetware.Core;

namespace Wetware.Host.Consensus.Links;

/// <summary>
/// Notices two running processes that are the same member, because one uses a copy of the other's data folder. Together, they could vote
/// twice. So messages of one of them are ignored, and if both are still there after a while, the one that started later must stop. A
/// restarted member takes the place of its former process, which is disconnected or silent. Safe for concurrent use.
/// </summary>
/// <param name="time">The clock.</param>
/// <param name="logger">Logs that a member runs twice.</param>
internal sealed class DuplicateMemberDetector(TimeProvider time, ILogger logger)
{
    /// <summary>
    /// How long a process must be silent before another process of the same member is accepted. A member answers ten heartbeats in this
    /// time.
    /// </summary>
    public static readonly TimeSpan Silence = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long two processes of one member must both be heard before one is stopped. Messages of a process that has ended may arrive after
    /// those of its successor, but not for so long.
    /// </summary>
    public static readonly TimeSpan Proof = TimeSpan.FromSeconds(3);

    /// <summary>How long a member is still reported as duplicated after its two processes were last heard together.</summary>
    public static readonly TimeSpan Shown = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private long? _refusedAt;
    private readonly Dictionary<NodeId, Run> _runs = [];

    /// <summary>When two processes of a member were last heard together.</summary>
    private readonly Dictionary<NodeId, long> _doubled = [];

    /// <summary>The members that run twice, or did so during the last minute.</summary>
    public IReadOnlyList<NodeId> Doubles
    {
        get
        {
            lock (_gate)
            {
                return _doubled.Count == 0
                    ? []
                    : [.. _doubled.Where(one => time.GetElapsedTime(one.Value) < Shown).Select(static one => one.Key).Order()];
            }
        }
    }

    /// <summary>Whether another process with the identity of this node was refused during the last minute.</summary>
    public bool HasRefusedTwin
    {
        get
        {
            lock (_gate)
            {
                return _refusedAt is { } at && time.GetElapsedTime(at) < Shown;
            }
        }
    }

    /// <summary>Called when another process with the identity of this node has tried to start, and was told to stop.</summary>
    public void RefuseTwin()
    {
        lock (_gate)
        {
            _refusedAt = time.GetTimestamp();
        }
    }

    /// <summary>Called when a connection has closed. A process that was last heard over it gives way to a new one at once.</summary>
    /// <remarks>
    /// Say voter 2 of three restarts in 100 ms, hears the leader and is ready, so a rollout stops voter 3. A leader that ignored voter 2
    /// for <see cref="Silence"/> would have no majority, and step down. A process that was heard beside the former one is not new.
    /// </remarks>
    public void NoteClosed(object connection)
    {
        lock (_gate)
        {
            foreach (var run in _runs.Values)
            {
                run.IsDisconnected |= run.Connection == connection;
            }
        }
    }

    /// <summary>Whether a member has sent Raft messages within <see cref="Silence"/>.</summary>
    public bool IsHeard(NodeId member)
    {
        lock (_gate)
        {
            return _runs.TryGetValue(member, out var run) && time.GetElapsedTime(run.HeardAt) <= Silence;
        }
    }

    /// <summary>Whether the messages of a process can be used.</summary>
    /// <param name="member">The member that sent them.</param>
    /// <param name="process">The process that sent them.</param>
    /// <param name="connection">Identifies their connection, for <see cref="NoteClosed"/>.</param>
    /// <exception cref="WetwareException">The process must stop, because the member already runs elsewhere.</exception>
    public bool Accepts(NodeId member, ServerId process, object? connection = null)
    {
        lock (_gate)
        {
            var now = time.GetTimestamp();
            if (!_runs.TryGetValue(member, out var run))
            {
                Forget();
                _runs.Add(member, run = new Run(process, now));
            }

            if (run.Process == process)
            {
                run.HeardAt = now;
                run.Connection = connection;
                run.IsDisconnected = false;
                return true;
            }

            if ((run.IsDisconnected && run.Rival != process) || time.GetElapsedTime(run.HeardAt, now) > Silence)
            {
                _runs[member] = new Run(process, now) { Connection = connection };
                return true;
            }

            if (run.Rival != process)
            {
                run.Rival = process;
                run.RivalSince = now;
            }

            if (time.GetElapsedTime(run.RivalSince, run.HeardAt) < Proof)
            {
                return false;
            }

            _doubled[member] = now;
            Invariant.Check(process != run.Process);
            if (process < run.Process)
            {
                // This process started earlier, although it was heard second. It takes the member's place, and the other one is told to
                // stop.
                _runs[member] = new Run(process, now) { Rival = run.Process, RivalSince = run.RivalSince };
                return true;
            }
        }

        Metrics.Doubles.Add(1);
        Log.MemberRunsTwice(logger, member.ToString());
        throw new WetwareException(
            FailureReason.Conflict,
            "another process runs with the identity of this node, from a copy of its data folder; that one started earlier and continues. "
                + "With an empty data folder and a new key, this one would be a separate node"
        );
    }

    /// <summary>
    /// Bounds the number of tracked members as they come and go, by forgetting the member that has been silent for the longest time.
    /// </summary>
    private void Forget()
    {
        if (_runs.Count > Raft.Limits.MembersMax)
        {
            var silent = _runs.MinBy(static run => run.Value.HeardAt).Key;
            _ = (_runs.Remove(silent), _doubled.Remove(silent));
        }
    }

    private sealed class Run(ServerId process, long now)
    {
        public ServerId Process => process;

        public long HeardAt { get; set; } = now;

        public object? Connection { get; set; }

        public bool IsDisconnected { get; set; }

        /// <summary>The most recently heard second process that claims to be this member.</summary>
        public ServerId Rival { get; set; }

        public long RivalSince { get; set; }
    }
}
