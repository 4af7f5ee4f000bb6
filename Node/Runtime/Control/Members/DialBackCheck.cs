using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Host.Consensus.Joining;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Platform.Net;
using Wetware.Protocol.Health;

namespace Wetware.Host.Control.Members;

/// <summary>
/// Checks whether this node can connect to members and to nodes that want to become members. The leader sends entries and snapshots to all
/// of them. Safe for concurrent use.
/// </summary>
internal sealed class DialBackCheck(PeerPool pool, TimeProvider clock, ILogger logger)
{
    /// <summary>How long a request waits for the check. The check then continues, so that the next request may get the result.</summary>
    private static readonly TimeSpan s_wait = TimeSpan.FromSeconds(2);

    /// <summary>
    /// How long a node can leave connection attempts unanswered before it is told that it is unreachable. This is long, because hosts on
    /// which many nodes start together are slow.
    /// </summary>
    private static readonly TimeSpan s_silenceMax = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How long an unreachable node is reported after its last request, and the interval between log lines about it. A joining node retries
    /// more often than this.
    /// </summary>
    private static readonly TimeSpan s_shown = TimeSpan.FromMinutes(1);

    /// <summary>How long the result of a member's check is reused, so that no member can make this node dial continuously.</summary>
    private static readonly TimeSpan s_fresh = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<PeerId, Way> _ways = new();

    /// <summary>One health condition, with advice, for each node that has recently asked for a check and cannot be reached.</summary>
    public IEnumerable<HealthCondition> Conditions =>
        _ways
            .Values.Where(way => clock.GetElapsedTime(way.AskedAt) < s_shown)
            .Select(static way => way.Condition)
            .OfType<HealthCondition>();

    /// <summary>Tries to reach a node that wants to become a member, and keeps the connection.</summary>
    public async Task<Reachability> CheckAsync(MemberInfo joiner)
    {
        var way = Find(joiner.Peer);
        var result = await CheckAsync(way, pool.GetAsync(joiner.Peer, joiner.Addresses)).ConfigureAwait(false);
        if (result is not Reachability.Failed(var why))
        {
            return result;
        }

        var addresses = string.Join(" or ", joiner.Addresses);
        Tell(way, $"node {joiner.Peer} does not become a member, because it cannot be reached at {addresses}", "start", why);
        return new Reachability.Failed(
            $"the leader cannot reach this node at {addresses} ({why}); set its reachable address or a relay with '--advertise' (option Advertise)"
        );
    }

    /// <summary>Tries to reach a member at its addresses, even if there is a connection to it.</summary>
    public async Task<Reachability> CheckAsync(PeerId member, IReadOnlyList<Multiaddr> addresses)
    {
        var way = Find(member);
        var result = await CheckAsync(way, way.Check(() => pool.TryAsync(member, addresses), clock)).ConfigureAwait(false);
        if (result is Reachability.Failed(var why))
        {
            var text = $"member {member} cannot be reached at {string.Join(" or ", addresses)}, and relies on connections that it opens";
            Tell(way, text, "restart", why);
        }

        return result;
    }

    private Way Find(PeerId peer)
    {
        if (_ways.Count > Consensus.Limits.JoinersMax)
        {
            _ways.Clear();
        }

        var way = _ways.GetOrAdd(peer, static _ => new Way());
        way.AskedAt = clock.GetTimestamp();
        return way;
    }

    private async Task<Reachability> CheckAsync(Way way, Task connecting)
    {
        way.Since ??= clock.GetTimestamp();
        var isSilent = clock.GetElapsedTime(way.Since.Value) > s_silenceMax;
        try
        {
            await connecting.WaitAsync(s_wait, clock).ConfigureAwait(false);
            way.Since = null;
            way.Condition = null;
            return new Reachability.Reached();
        }
        catch (Exception failure) when (failure is TimeoutException or UnansweredException && !isSilent)
        {
            return new Reachability.Uncertain();
        }
        catch (Exception failure) when (failure is TimeoutException or WetwareException)
        {
            return new Reachability.Failed(failure is TimeoutException ? "no answer" : failure.Message);
        }
    }

    private void Tell(Way way, string what, string verb, string reason)
    {
        if (way.Condition is null || clock.GetElapsedTime(way.ToldAt) >= s_shown)
        {
            way.ToldAt = clock.GetTimestamp();
            Log.NodeUnreached(logger, what, reason, verb);
        }

        way.Condition = new(ConditionKind.Unreachable, default, $"{what}; {verb} it with another '--advertise' (option Advertise)");
    }

    /// <summary>
    /// The state of the checks of one other node. That node's requests can overlap, and then the last one to write a property wins.
    /// </summary>
    private sealed class Way
    {
        private readonly Lock _gate = new();
        private Task? _check;
        private long _checkedAt;

        /// <summary>When the first attempt after the last success started; null if there has been no attempt since.</summary>
        public long? Since { get; set; }

        public long AskedAt { get; set; }

        public long ToldAt { get; set; }

        public HealthCondition? Condition { get; set; }

        /// <summary>
        /// Starts a check, unless one is in progress or was started less than <c>s_fresh</c> ago. Returns the latest check.
        /// </summary>
        public Task Check(Func<Task> start, TimeProvider clock)
        {
            lock (_gate)
            {
                if (_check is null || (_check.IsCompleted && clock.GetElapsedTime(_checkedAt) >= s_fresh))
                {
                    _check = start();
                    _checkedAt = clock.GetTimestamp();
                }

                return _check;
            }
        }
    }
}
