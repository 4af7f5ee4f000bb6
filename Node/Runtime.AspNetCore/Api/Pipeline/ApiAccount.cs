using System.Diagnostics;
using Wetware.AspNetCore.Requests;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Services.Queues;
using Wetware.Host.Sessions;
using Wetware.Host.Startup;

namespace Wetware.AspNetCore.Api.Pipeline;

/// <summary>
/// The session that all requests of an account share, so that their commands are batched. It ends when the account's rights change or the
/// node stops. Safe for concurrent use.
/// </summary>
internal sealed class ApiAccount
{
    /// <summary>The age at which a cached queue is looked up again, in case its options have changed.</summary>
    private static readonly TimeSpan s_queueAgeMax = TimeSpan.FromSeconds(30);

    /// <summary>How long a failed request waits for the directory of queues to say which Raft groups hold its queues.</summary>
    private static readonly TimeSpan s_homesTimeout = TimeSpan.FromSeconds(0.5);

    private readonly NodeRun _run;
    private readonly FixedSession _source;
    private readonly Lock _lock = new();
    private readonly LruCache<string, (PartitionedQueue Queue, long Found)> _queues = new(HttpLimits.HandlesMax);
    private readonly LruCache<string, RemoteMachine> _machines = new(HttpLimits.HandlesMax);

    public ApiAccount(NodeRun run, SessionRights rights)
    {
        var held = run.Services.OpenForHttp(rights);
        var life = CancellationTokenSource.CreateLinkedTokenSource(rights.Changed, run.Services.Stopped);
        (_run, Rights, Ended) = (run, rights, life.Token);
        _source = new(held)
        {
            Owner = new() { RetriesQueries = true, Time = run.Layers.Env.Options.Clock ?? run.Layers.Env.Time },
            OutageMax = HttpLimits.OutageMax,
        };
        Session = new WetwareSession(_source);
        FormerGroups = new(run.Services.Router);
        run.Layers.Env.Jobs.Guard.Register(
            () =>
            {
                held.Dispose();
                life.Dispose();
            },
            Ended
        );
    }

    public WetwareSession Session { get; }

    public SessionRights Rights { get; }

    public FormerGroups FormerGroups { get; }

    /// <summary>The directory of all queues. It checks no rights.</summary>
    public QueueDirectory Homes => _run.Layers.Groups.Homes;

    public CancellationToken Ended { get; }

    /// <summary>Whether this node's replica of group 1 is still at a level that is only replayed.</summary>
    public bool AwaitsRaise => _run.Layers.Replication.First.Replica.AwaitsRaise;

    /// <summary>
    /// The cluster's incarnation: an id that changes with each restore. Offsets and revisions are valid only within one incarnation.
    /// </summary>
    /// <exception cref="WetwareException">The node does not know it yet.</exception>
    public ulong Incarnation =>
        _run.Consensus.Group.Directory.History is > 0 and var id
            ? id
            : throw new WetwareException(FailureReason.Unavailable, "this node has not joined its cluster yet");

    /// <summary>The placement groups (shards) that this node knows to have lost their quorum.</summary>
    public IEnumerable<GroupId> LostGroups =>
        _run
            .Consensus.Health.Read()
            .Where(static one => one.Kind == Protocol.Health.ConditionKind.GroupUnavailable)
            .Select(static one => one.Subject.Group)
            .Distinct();

    /// <summary>
    /// Lists the queues that live outside Raft group 1. Returns an empty list if group 1, which holds the directory, does not answer in
    /// time.
    /// </summary>
    public async Task<IReadOnlyList<Protocol.Queues.QueueInfo>> ListHomesAsync()
    {
        try
        {
            return await Homes.ListAsync().WaitAsync(s_homesTimeout, Ended);
        }
        catch (Exception failure) when (failure is WetwareException or TimeoutException or OperationCanceledException)
        {
            return [];
        }
    }

    /// <summary>Returns a queue from the cache; null if it is not cached. The queue may have been deleted since it was cached.</summary>
    public PartitionedQueue? RecallQueue(string name)
    {
        lock (_lock)
        {
            return _queues.TryGet(name, out var known) && Stopwatch.GetElapsedTime(known.Found) < s_queueAgeMax ? known.Queue : null;
        }
    }

    public async Task<PartitionedQueue> FindQueueAsync(string name, CancellationToken stop)
    {
        var queue = await Session.Queues.FindPartitionedAsync(name, stop);
        lock (_lock)
        {
            _queues.Set(name, (queue, Stopwatch.GetTimestamp()), queue.Partitions.Count);
        }

        return queue;
    }

    /// <summary>
    /// Returns the Raft groups that hold a queue or one of its partitions, or did so recently. See <see cref="RecentGroups"/>.
    /// </summary>
    public Task<IEnumerable<GroupId>> RecentGroupsAsync(string queue, int? partition, CancellationToken stop)
    {
        QueueFailures.RequireName(queue);
        var start = partition is null ? queue : $"{queue}#{partition}of";
        return RecentGroups.OfAsync(_run.Services.Router, queue, IsMeant, stop);

        bool IsMeant(string name) =>
            name == queue || (PartitionNames.QueueOf(name) == queue && name.StartsWith(start, StringComparison.Ordinal));
    }

    /// <summary>
    /// Checks that this node reaches a quorum of a Raft group. The check is skipped while group 1 has a leader whose alert (a flag for
    /// trouble in the cluster) is not raised, because that leader raises the alert for a problem in any group.
    /// </summary>
    /// <exception cref="WetwareException">No quorum of the group answered.</exception>
    public async Task RequireQuorumAsync(GroupId group, CancellationToken stop)
    {
        if (_run.Consensus.Group is { Alert.IsRaised: false } first && first.Topology.Leader != NodeId.None)
        {
            return;
        }

        if (!await _run.Services.Router.AnswersAsync(group, HttpLimits.ReadTimeout, stop))
        {
            throw new WetwareException(FailureReason.Unavailable, $"this node reaches no majority of group {group}; see 'ww health'");
        }
    }

    /// <summary>
    /// Returns the handle of a state machine, after checking the account's right to it. Handles are kept in a bounded cache here, because
    /// the session's own client would keep one for every name ever requested.
    /// </summary>
    public RemoteMachine Machine(string name, string action)
    {
        Rights.Require(ServiceNames.Machines, action, name);
        lock (_lock)
        {
            if (!_machines.TryGet(name, out var machine))
            {
                _machines.Set(name, machine = new MachineClient(_source).Get(name), 1);
            }

            return machine;
        }
    }
}
