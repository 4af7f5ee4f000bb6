using System.Collections.Concurrent;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Consensus.Proposals;
using Wetware.Host.Loops;
using Wetware.Host.Placement;
using Wetware.Host.Services.Queues;
using Wetware.Host.Services.Queues.Replication;
using Wetware.Protocol;
using Wetware.Protocol.Machines;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;
using Wetware.Queue;

namespace Wetware.Host.Services.Groups;

/// <summary>Sends each request to this node's replica of its group, or else to a member that has one. Safe for concurrent use.</summary>
/// <param name="directory">The places of the groups.</param>
/// <param name="peers">The other members.</param>
/// <param name="timeout">How long a query looks for a replica with a leader.</param>
internal sealed class GroupRouter(GroupDirectory directory, GroupPeers peers, TimeSpan timeout) : IGroupQueues
{
    /// <summary>
    /// Bytes of requests that wait at other members for a message or a change. They share their connections with Raft, so further ones wait
    /// here for room. After <see cref="RoomMillisecondsMax"/>, they ask without a wait, so that they miss nothing for longer.
    /// </summary>
    private const long WaitingBytesMax = 4 << 20;

    private const uint RoomMillisecondsMax = 1_000;

    /// <summary>Bytes that such a request costs besides its query.</summary>
    private const int WaitBytes = 2 << 10;

    /// <summary>How often all callers of <see cref="WhenChangedAsync"/> together can use the loop. On a busy node, they wait longer.</summary>
    private const int KeyChecksPerSecondMax = 1000;

    /// <summary>Then the sender of a dropped command learns the reason, and decides whether to try again.</summary>
    private static readonly TimeSpan s_retriesMax = TimeSpan.FromSeconds(0.5);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(50);

    private readonly ConcurrentDictionary<GroupId, ReplicaQueues> _local = new();

    /// <summary>Which of its holders a group is asked at. It changes after a failure, and is the first again after a move.</summary>
    private readonly ConcurrentDictionary<GroupId, (ulong Revision, int Holder, int Failures)> _cursors = new();

    // Each request to an unknown group reads the directory.
    private readonly ReadCoalescer<List<GroupPlace>> _localPlaces = new(() => directory.ReadAsync(isLinear: false));
    private readonly ReadCoalescer<List<GroupPlace>> _places = new(() => directory.ReadAsync());
    private readonly TokenBucketLimiter _keyChecks = new(KeyChecksPerSecondMax, burst: KeyChecksPerSecondMax, TimeProvider.System);
    private readonly FairSemaphore<GroupId> _waitingBytes = new(WaitingBytesMax, holdersPerKey: int.MaxValue);

    /// <summary>Ends when this run has read the directory linearizably, or has tried for a while.</summary>
    private Task? _informed;

    /// <summary>The first group. It must have been added.</summary>
    public ReplicaQueues First => field ??= _local[GroupInfo.First];

    /// <summary>The replicas of this node.</summary>
    public IEnumerable<ReplicaQueues> Replicas => _local.Values;

    public GroupPeers Peers => peers;

    /// <summary>Answers the requests for machines of the application. Set before the first request.</summary>
    public Lazy<IMachineReplicas> Machines { get; set; } = null!;

    /// <inheritdoc cref="Proposer.Repair"/>
    public Func<ReplicaQueues, DamagedPayload, Task<bool>> Repair { get; set; } = static (_, _) => Task.FromResult(false);

    public void Add(ReplicaQueues replica)
    {
        replica.Proposer.Repair = damaged => Repair(replica, damaged);
        Invariant.Check(_local.TryAdd(replica.Group.Id, replica));
    }

    /// <summary>This node's replica of a group; null if it has none.</summary>
    public ReplicaQueues? FindLocal(GroupId group) => _local.GetValueOrDefault(group);

    public int EpochOf(GroupId group) => directory.Places.GetValueOrDefault(group)?.Epoch ?? 0;

    public void Remove(GroupId group)
    {
        Invariant.Check(_local.TryRemove(group, out var replica));
        replica.Dispose();
    }

    /// <summary>Ends the timers and deliveries of all replicas.</summary>
    public void Stop()
    {
        foreach (var replica in _local.Values)
        {
            replica.Dispose();
        }
    }

    public Task<Outcome> SendAsync(GroupRequest request, CancellationToken cancellationToken) =>
        request.Group == GroupInfo.First ? First.SendAsync(request, cancellationToken) : RouteAsync(request, cancellationToken);

    public ValueTask<Outcome> RequestAsync(GroupRequest request, Recipient recipient, CancellationToken cancellationToken) =>
        FindDirect(request) switch
        {
            { } replica when !MachineRequest.IsIn(request.Bytes.Span) => replica.RequestAsync(request, recipient, cancellationToken),
            not null when !Machines.Value.IsDown(request.Group) => Machines.Value.ServeAsync(request, recipient, cancellationToken),
            _ => new(SendAsync(request.Detach(), cancellationToken)),
        };

    /// <summary>Answers a request from this node's replica. It is dropped if another member should be asked.</summary>
    public async Task<Outcome> ServeAsync(GroupRequest request, CancellationToken stop)
    {
        // A learner has a state and a build too.
        if (
            MachineRequest.IsIn(request.Bytes.Span)
            && MachineRequest.Read(request.Bytes.Span).Kind is MachineRequestKind.Status or MachineRequestKind.Validate
        )
        {
            return await Machines.Value.ServeAsync(request, default, stop).ConfigureAwait(false);
        }

        if (FindServing(request) is not { } replica)
        {
            return Outcome.Dropped($"group {request.Group} has no leader that member {peers.Self} knows; see 'ww group ls'");
        }

        if (MachineRequest.IsIn(request.Bytes.Span))
        {
            return await Machines.Value.ServeAsync(request, default, stop).ConfigureAwait(false);
        }

        if (request.Kind == RequestKind.Command)
        {
            return await replica.SendAsync(request, stop).ConfigureAwait(false);
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop, replica.Ended, replica.Group.Leadership);
        try
        {
            return await replica.SendAsync(request, limit.Token).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is WetwareException { Reason: FailureReason.Unavailable } or OperationCanceledException)
        {
            stop.ThrowIfCancellationRequested();
            // A wait has no reason to fail: its caller only has to look again.
            return request.Kind is RequestKind.AwaitReady or RequestKind.AwaitOffset
                ? Outcome.Committed(LogIndex.Zero, default)
                : Outcome.Dropped($"group {request.Group}: {(failure is WetwareException ? failure.Message : "its leader has changed")}");
        }
    }

    public async Task WhenChangedAsync(IReadOnlyList<KeyValue> keys, CancellationToken cancellationToken)
    {
        First.Group.Waiters.Enter();
        try
        {
            for (var changed = First.Group.Changed; !await First.CallAsync(HasChanged).ConfigureAwait(false); changed = First.Group.Changed)
            {
                await changed.WaitAsync(cancellationToken).ConfigureAwait(false);
                await _keyChecks.WaitAsync(1, cancellationToken).ConfigureAwait(false);
            }
        }
        finally
        {
            First.Group.Waiters.Leave();
        }

        bool HasChanged(QueueMachine machine) => keys.Any(key => machine.RevisionOf(key.Key.Span) != key.Revision);
    }

    /// <summary>The replica for a request that needs no search for another one; null if there is none.</summary>
    private ReplicaQueues? FindDirect(GroupRequest request) =>
        request.Group == GroupInfo.First ? (request.Kind is RequestKind.Command or RequestKind.Query ? First : null)
        : request.Kind == RequestKind.Command
        && _informed is { IsCompleted: true }
        && First.Group.Refusal is null
        && directory.Places.GetValueOrDefault(request.Group) is { IsFounded: true } place
        && FindServing(request) is { } own
        && IsHome(own, place)
            ? own
        : null;

    private bool IsHome(ReplicaQueues own, GroupPlace place) => own.Group.Topology.IsLeader || place.Wanted.Contains(peers.Self);

    private ReplicaQueues? FindServing(GroupRequest request) =>
        _local.TryGetValue(request.Group, out var replica)
        && replica.Group is { Refusal: null, Topology: var status }
        && (status.Leader != NodeId.None || request.Kind == RequestKind.StaleQuery)
        && status.Voters.Contains(status.Node)
        && Consensus.GroupEpoch.Of(status.Term) >= EpochOf(request.Group)
            ? replica
            : null;

    private async Task<Outcome> RouteAsync(GroupRequest request, CancellationToken stop)
    {
        // Members that return after their group was recovered can elect a leader. It must not take commands that would be lost.
        await (_informed ??= _places.ReadAsync().WaitAsync(GroupPeers.Patience, CancellationToken.None)).ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing
        );

        for (var since = TimeProvider.System.GetTimestamp(); ; )
        {
            // A node that has diverged from its cluster serves none of its groups.
            First.Proposer.RequireServing();
            var place = directory.Places.GetValueOrDefault(request.Group) is { IsFounded: true } known
                ? known
                : await FindAsync(request.Group).ConfigureAwait(false);
            var sending =
                !place.IsFounded ? Task.FromResult(Outcome.Dropped($"group {place.Id} is being founded"))
                : FindServing(request) is { } own
                && IsHome(own, place)
                && !(MachineRequest.IsIn(request.Bytes.Span) && Machines.Value.IsDown(place.Id))
                    ? ServeAsync(request, stop)
                : PassOnAsync(place, request, stop);
            var outcome = await sending.ConfigureAwait(false);
            var isCommand = request.Kind == RequestKind.Command;
            if (
                outcome.Kind == OutcomeKind.Committed
                || outcome.Kind == OutcomeKind.Refused
                || (isCommand && outcome.Kind != OutcomeKind.Dropped)
            )
            {
                return outcome;
            }

            // Jitter would reorder commands.
            var retry = new Retry(s_pause)
            {
                Started = since,
                Timeout = isCommand ? s_retriesMax : timeout + request.Wait,
                HasJitter = false,
            };
            if (retry.HasExpired)
            {
                return isCommand ? outcome : throw new WetwareException(FailureReason.Unavailable, outcome.Reason);
            }

            await retry.DelayAsync(stop).ConfigureAwait(false);
        }
    }

    private async Task<GroupPlace> FindAsync(GroupId group) =>
        (await _localPlaces.ReadAsync().ConfigureAwait(false)).Find(place => place.Id == group)
        ?? (await _places.ReadAsync().ConfigureAwait(false)).Find(place => place.Id == group)
        ?? throw new WetwareException(FailureReason.NotFound, $"there is no group {group}; 'ww group ls' lists them");

    private async Task<Outcome> PassOnAsync(GroupPlace place, GroupRequest request, CancellationToken stop)
    {
        var (_, at, failures) = _cursors.TryGetValue(place.Id, out var last) && last.Revision == place.Revision ? last : default;
        var (holders, before) = (place.Holders.ToArray(), at);
        for (var left = holders.Length; left > 0 && holders[at] != peers.Self && peers.PulseOf(holders[at]).IsSilent; left--)
        {
            at = (at + 1) % holders.Length;
        }

        // If all have failed, they are probably slow and not frozen.
        var isPatient = failures >= holders.Length;
        var sending = holders[at] == peers.Self ? ServeAsync(request, stop) : CallAsync(holders[at], request, isPatient, stop);
        var outcome = await sending.ConfigureAwait(false);
        if (outcome.Kind != OutcomeKind.Committed)
        {
            _cursors[place.Id] = (place.Revision, (at + 1) % holders.Length, outcome.Kind == OutcomeKind.Unknown ? failures + 1 : failures);
        }
        else if (failures > 0 || at != before)
        {
            _cursors[place.Id] = (place.Revision, at, 0);
        }

        return outcome;
    }

    private async Task<bool> AwaitRoomAsync(GroupRequest request, int cost, CancellationToken stop)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter((int)Math.Min(request.WaitMilliseconds, RoomMillisecondsMax));
        var acquired = _waitingBytes.AcquireAsync(request.Group, cost, limit.Token);
        await acquired.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return acquired.IsCompletedSuccessfully;
    }

    private async Task<Outcome> CallAsync(NodeId member, GroupRequest request, bool isPatient, CancellationToken stop)
    {
        var (isSent, hasRoom, cost) = (false, false, WaitBytes + request.Bytes.Length);
        var pulse = peers.PulseOf(member);
        var silence = pulse.Enter();
        using var watched = CancellationTokenSource.CreateLinkedTokenSource(stop, isPatient ? default : silence);
        try
        {
            if (request.WaitMilliseconds > 0)
            {
                var started = TimeProvider.System.GetTimestamp();
                hasRoom = _waitingBytes.TryAcquire(request.Group, cost) || await AwaitRoomAsync(request, cost, stop).ConfigureAwait(false);
                var left = (request.Wait - TimeProvider.System.GetElapsedTime(started)).TotalMilliseconds;
                request = request with { WaitMilliseconds = hasRoom ? (uint)Math.Ceiling(Math.Max(0, left)) : 0 };
            }

            var patience = timeout + request.Wait + TimeSpan.FromSeconds(request.Bytes.Length >> 20);
            return await peers.CallAsync(member, patience, AskAsync, watched.Token).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is WetwareException or OperationCanceledException)
        {
            stop.ThrowIfCancellationRequested();
            var why = failure is WetwareException ? failure.Message : $"member {member} does not answer";
            var reason = $"group {request.Group}: {why}; see 'ww group ls'";
            return isSent ? Outcome.Unknown(reason) : Outcome.Dropped(reason);
        }
        finally
        {
            pulse.Leave();
            if (hasRoom)
            {
                _waitingBytes.Release(request.Group, cost);
            }
        }

        async Task<Outcome> AskAsync(Protocol.Wire.Consensus.Client remote, CancellationToken limit)
        {
            isSent = true;
            using var answer = remote.Relay(
                request.Group.Value,
                (byte)request.Kind,
                request.Bytes.Span,
                request.Queue.Value,
                request.Offset,
                request.WaitMilliseconds,
                limit
            );
            return OutcomeCodec.Read((await answer.ConfigureAwait(false)).Outcome);
        }
    }
}
