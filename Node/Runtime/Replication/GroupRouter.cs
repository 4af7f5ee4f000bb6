using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Proposals;
using Wetware.Host.Platform.Loops;
using Wetware.Protocol;
using Wetware.Protocol.Members;

namespace Wetware.Host.Replication;

/// <summary>Sends each request to this node's replica of its group, or else to a member that has one. Safe for concurrent use.</summary>
internal sealed class GroupRouter : IGroupRouter
{
    /// <summary>
    /// How long <c>SendAsync</c>, which the node uses for its own commands, retries a command. After that, the sender gets the failure.
    /// </summary>
    private static readonly TimeSpan s_commandRetriesMax = TimeSpan.FromSeconds(0.5);

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(50);

    private readonly IGroupPlaces _directory;
    private readonly GroupRelay _relay;
    private readonly LeaderPolls _polls;
    private readonly ConcurrentDictionary<GroupId, LocalGroup> _local = new();

    // Each request to an unknown group reads the placement directory (which members replicate each group), so concurrent reads are
    // coalesced.
    private readonly ReadCoalescer<List<GroupPlace>> _localPlaces;
    private readonly ReadCoalescer<List<GroupPlace>> _places;

    /// <summary>Completes when this process has read the placement directory linearizably once, or has given up on that.</summary>
    private Task? _informed;

    /// <param name="first">The first group, of which every node has a replica.</param>
    /// <param name="directory">The planned members of the other groups.</param>
    /// <param name="peers">The other members.</param>
    public GroupRouter(LocalGroup first, IGroupPlaces directory, GroupPeers peers)
    {
        First = first;
        Peers = peers;
        _directory = directory;
        _relay = new(this, peers, first.Replica.Timeout);
        _polls = new(peers);
        _localPlaces = new(() => directory.ReadAsync(isLinear: false));
        _places = new(() => directory.ReadAsync());
        Add(first);
    }

    public LocalGroup First { get; }

    /// <summary>The groups of which this node has a replica.</summary>
    public IEnumerable<LocalGroup> Local => _local.Values;

    public GroupPeers Peers { get; }

    public TimeProvider Time => First.Replica.Loop.Time;

    public void Add(LocalGroup local) => Invariant.Check(_local.TryAdd(local.Group.Id, local));

    public LocalGroup Remove(GroupId group)
    {
        Invariant.Check(_local.TryRemove(group, out var local));
        return local;
    }

    public LocalGroup? FindLocal(GroupId group) => _local.GetValueOrDefault(group);

    public int LevelOf(GroupId group) => (FindLocal(group) ?? First).Group.Topology.Level;

    public bool HasAlarm(GroupId group) => FindLocal(group)?.Group.HasAlarm == true;

    public bool LacksRoom(GroupId group) => FindLocal(group)?.Group.LacksRoom == true;

    public PeerId LeaderOf(GroupId group) =>
        FindLocal(group)?.Group is { Topology: { IsLeader: false } status } replica && replica.Directory.Find(status.Leader) is { } leader
            ? leader.Peer
            : PeerId.None;

    public int EpochOf(GroupId group) => _directory.Places.GetValueOrDefault(group)?.Epoch ?? 0;

    public ValueTask<Outcome> RequestAsync(GroupRequest request, Recipient recipient, CancellationToken cancellationToken) =>
        request.Kind == RequestKind.Command || request.Group == GroupInfo.First
            ? AttemptAsync(request, recipient, cancellationToken)
            : RetryAsync(request, recipient, cancellationToken);

    public Task<Outcome> SendAsync(GroupRequest request, CancellationToken cancellationToken) =>
        RetryAsync(request, default, cancellationToken).AsTask();

    /// <summary>Sends a request once, to the replica of one member.</summary>
    /// <exception cref="WetwareException">The member has not answered.</exception>
    public Task<Outcome> SendToAsync(NodeId member, GroupRequest request, CancellationToken stop) =>
        member == Peers.Self
            ? ServeAsync(request, stop)
            : Peers.CallAsync(member, GroupPeers.Patience, (remote, limit) => GroupRelay.RelayAsync(remote, request, limit), stop);

    /// <summary>Answers a request from this node's replica. The outcome is <c>Dropped</c> if another member should be asked.</summary>
    public async Task<Outcome> ServeAsync(GroupRequest request, CancellationToken stop) =>
        FindLocal(request.Group) is { } local && (IsServing(local, request) || local.ServiceFor(request).IsAboutReplica(request))
            ? await local.ServiceFor(request).ServeAsync(request, default, stop).ConfigureAwait(false)
            : Outcome.Dropped($"group {request.Group} has no leader that member {Peers.Self} knows; see 'ww group ls'");

    /// <summary>
    /// Retries queries, and the commands that carry no client session for deduplication. A command that may have been applied is not sent
    /// again.
    /// </summary>
    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    private async ValueTask<Outcome> RetryAsync(GroupRequest request, Recipient recipient, CancellationToken stop)
    {
        var isCommand = request.Kind == RequestKind.Command;
        var started = Time.GetTimestamp();
        Retry? retry = null;
        while (true)
        {
            var outcome = await AttemptAsync(request, recipient, stop).ConfigureAwait(false);
            if (outcome.Kind is OutcomeKind.Committed or OutcomeKind.Refused || (isCommand && outcome.Kind != OutcomeKind.Dropped))
            {
                return outcome;
            }

            // The pause has no jitter, which would let a later command overtake an earlier one.
            retry ??= new(s_pause, Time)
            {
                Started = started,
                Timeout = isCommand ? s_commandRetriesMax : First.Replica.Timeout + request.Wait,
                HasJitter = false,
            };
            if (!await retry.TryAgainAsync(stop).ConfigureAwait(false))
            {
                return isCommand ? outcome : throw new WetwareException(FailureReason.Unavailable, outcome.Reason);
            }
        }
    }

    private ValueTask<Outcome> AttemptAsync(GroupRequest request, Recipient recipient, CancellationToken stop)
    {
        if (FindHome(request) is not { } service)
        {
            return new(LocateAndSendAsync(request, recipient, stop));
        }

        return request.PrefersLeader && FindLocal(request.Group) is { } local
            ? new(_polls.WaitAsync(local, request, stop))
            : service.ServeAsync(request, recipient, stop);
    }

    private async Task<Outcome> LocateAndSendAsync(GroupRequest request, Recipient recipient, CancellationToken stop)
    {
        // The first request of this process waits for a linearizable read of the placement directory. Members that were away while their
        // group was recovered can elect a leader among themselves, and commands sent to it would be lost.
        _informed ??= _places.ReadAsync().WaitAsync(GroupPeers.Patience, Time, CancellationToken.None);
        await _informed.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // A node that has diverged from its cluster serves none of its groups.
        First.Replica.RequireServing();
        var place = _directory.Places.GetValueOrDefault(request.Group) is { IsFounded: true } known
            ? known
            : await FindAsync(request.Group).ConfigureAwait(false);
        if (!place.IsFounded)
        {
            return Outcome.Dropped($"group {place.Id} is being founded");
        }

        return FindHome(request) is { } service
            ? await service.ServeAsync(request, recipient, stop).ConfigureAwait(false)
            : await _relay.PassOnAsync(place, request, stop).ConfigureAwait(false);
    }

    /// <summary>
    /// Returns the local service for a request, if this node is known to be the right one to serve it. Otherwise returns null, and the
    /// request takes the full routing path.
    /// </summary>
    private IGroupService? FindHome(in GroupRequest request)
    {
        if (request.Group == GroupInfo.First)
        {
            return First.ServiceFor(request);
        }

        var isInformed = _informed is { IsCompleted: true } && First.Group.Refusal is null;
        if (!isInformed || FindLocal(request.Group) is not { } local || !IsServing(local, request))
        {
            return null;
        }

        var isPlacedHere =
            _directory.Places.GetValueOrDefault(request.Group) is { IsFounded: true } place
            && (local.Group.Topology.IsLeader || place.Wanted.Contains(Peers.Self));
        return isPlacedHere && local.ServiceFor(request) is { IsDown: false } service ? service : null;
    }

    private bool IsServing(LocalGroup local, in GroupRequest request) =>
        local.Group is { Refusal: null, Topology: var status }
        && (status.Leader != NodeId.None || request.Kind == RequestKind.StaleQuery)
        && status.Voters.Contains(status.Node)
        && GroupEpoch.Of(status.Term) >= EpochOf(request.Group);

    private async Task<GroupPlace> FindAsync(GroupId group) =>
        (await _localPlaces.ReadAsync().ConfigureAwait(false)).Find(place => place.Id == group)
        ?? (await _places.ReadAsync().ConfigureAwait(false)).Find(place => place.Id == group)
        ?? throw new WetwareException(FailureReason.NotFound, $"there is no group {group}; 'ww group ls' lists them");
}
