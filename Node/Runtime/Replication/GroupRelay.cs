using System.Collections.Concurrent;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol;

namespace Wetware.Host.Replication;

/// <summary>Passes requests on to the members that have a replica of their group. Safe for concurrent use.</summary>
/// <param name="router">Serves a request if the chosen member is this node.</param>
/// <param name="peers">The other members.</param>
/// <param name="timeout">The timeout of a small request to a member.</param>
internal sealed class GroupRelay(GroupRouter router, GroupPeers peers, TimeSpan timeout)
{
    /// <summary>
    /// The maximum total bytes of relayed long polls that wait at other members. They share connections with Raft messages, so further long
    /// polls queue on this node. After <see cref="RoomMillisecondsMax"/>, a queued long poll is sent as a plain query without a wait, so
    /// that it still sees new data.
    /// </summary>
    private const long WaitingBytesMax = 4 << 20;

    private const uint RoomMillisecondsMax = 1_000;

    /// <summary>Bytes that are charged for a waiting long poll besides its query.</summary>
    private const int WaitBytes = 2 << 10;

    /// <summary>
    /// For each group, the position in <c>GroupPlace.Holders</c> of the member that is asked next. It advances after a failure, and is
    /// reset to zero when the group's placement changes.
    /// </summary>
    private readonly ConcurrentDictionary<GroupId, (ulong Revision, int Holder, int Failures)> _cursors = new();

    private readonly FairSemaphore<GroupId> _waitingBytes = new(WaitingBytesMax, holdersPerKey: int.MaxValue);

    public static async Task<Outcome> RelayAsync(Protocol.Wire.Consensus.Client remote, GroupRequest request, CancellationToken limit)
    {
        using var answer = remote.Relay(
            request.Group.Value,
            (byte)request.Kind,
            request.Bytes.Span,
            request.Subject,
            request.Offset,
            request.WaitMilliseconds,
            limit
        );
        return OutcomeCodec.Read((await answer.ConfigureAwait(false)).Outcome);
    }

    /// <summary>Asks one of the members that have a replica. After a failure, the next request goes to another.</summary>
    public async Task<Outcome> PassOnAsync(GroupPlace place, GroupRequest request, CancellationToken stop)
    {
        var (_, at, failures) = _cursors.TryGetValue(place.Id, out var last) && last.Revision == place.Revision ? last : default;
        var holders = place.Holders.ToArray();
        var before = at;
        for (var left = holders.Length; left > 0 && holders[at] != peers.Self && peers.PulseOf(holders[at]).IsSilent; left--)
        {
            at = (at + 1) % holders.Length;
        }

        // A request is normally given up when its member misses a liveness check. Once all members have failed, they are probably slow and
        // not frozen, so the request waits for its full timeout.
        var isPatient = failures >= holders.Length;
        var sending = holders[at] == peers.Self ? router.ServeAsync(request, stop) : CallAsync(holders[at], request, isPatient, stop);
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
        using var limit = stop.WithTimeout(TimeSpan.FromMilliseconds(Math.Min(request.WaitMilliseconds, RoomMillisecondsMax)), peers.Time);
        var acquired = _waitingBytes.AcquireAsync(request.Group, cost, limit.Token);
        await acquired.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return acquired.IsCompletedSuccessfully;
    }

    private async Task<Outcome> CallAsync(NodeId member, GroupRequest request, bool isPatient, CancellationToken stop)
    {
        var isSent = false;
        var hasRoom = false;
        var cost = WaitBytes + request.Bytes.Length;
        var pulse = peers.PulseOf(member);
        var silence = pulse.Enter();
        using var watched = CancellationTokenSource.CreateLinkedTokenSource(stop, isPatient ? default : silence);
        try
        {
            if (request.WaitMilliseconds > 0)
            {
                var started = peers.Time.GetTimestamp();
                hasRoom = _waitingBytes.TryAcquire(request.Group, cost) || await AwaitRoomAsync(request, cost, stop).ConfigureAwait(false);
                var left = (request.Wait - peers.Time.GetElapsedTime(started)).TotalMilliseconds;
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

        Task<Outcome> AskAsync(Protocol.Wire.Consensus.Client remote, CancellationToken limit)
        {
            isSent = true;
            return RelayAsync(remote, request, limit);
        }
    }
}
