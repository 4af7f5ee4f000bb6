using Microsoft.Extensions.Logging;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Core.Threading;
using Wetware.Host.Consensus;
using Wetware.Host.Platform.Net;
using Wetware.Protocol.Health;

namespace Wetware.Host.Health;

/// <summary>
/// Finds out why this node cannot reach the voters of a Raft group that has no leader or no majority. It probes links (the network paths to
/// other members) only on demand and while a group has no leader, so a healthy node pays nothing. Safe for concurrent use.
/// </summary>
/// <param name="first">Group 1, which every member replicates.</param>
/// <param name="pool">Opens connections.</param>
/// <param name="find">Returns the peer id and the addresses of a member; null if it is unknown.</param>
/// <param name="logger">The log.</param>
/// <param name="stop">Canceled when the node stops.</param>
internal sealed class LinkMonitor(
    RaftGroup first,
    PeerPool pool,
    Func<NodeId, (PeerId Peer, IReadOnlyList<Multiaddr> Addresses)?> find,
    ILogger logger,
    CancellationToken stop
)
{
    /// <summary>The pause before each round of probes. Most elections have ended by then.</summary>
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1.5);

    /// <summary>How long a probe's result is reused for further requests, so that no caller can make this node dial continuously.</summary>
    private static readonly TimeSpan s_fresh = TimeSpan.FromSeconds(1.4);

    /// <summary>How long a probe's result is reported as the cause of an outage. This is longer than a round of probes.</summary>
    private static readonly TimeSpan s_valid = TimeSpan.FromSeconds(8);

    private readonly Lock _gate = new();
    private readonly Dictionary<NodeId, Task<LinkHealth>> _running = [];
    private readonly Dictionary<NodeId, (LinkHealth Link, long At)> _found = [];
    private readonly ChangeSignal _needed = new();
    private readonly LogThrottle _lines = new(linesAtOnce: 8, secondsEach: 60, pool.Time);
    private volatile NodeId[] _missing = [];

    /// <summary>
    /// Health conditions for recently probed faulty links: those to the voters of a group that has no leader or majority, and those that
    /// drop large packets.
    /// </summary>
    public IEnumerable<HealthCondition> Conditions
    {
        get
        {
            lock (_gate)
            {
                if (_found.Count == 0)
                {
                    return [];
                }

                var suspects = Suspects();
                return
                [
                    .. _found
                        .Values.Where(one => suspects.Contains(one.Link.To) && pool.Time.GetElapsedTime(one.At) < s_valid)
                        .Select(static one => Describe(one.Link))
                        .OfType<HealthCondition>()
                        .OrderBy(static one => one.Replica),
                ];
            }
        }
    }

    /// <summary>Sets the unresponsive members of the groups, other than group 1, that have lost their majority.</summary>
    public void SetMissing(NodeId[] members)
    {
        _missing = members;
        if (members.Length > 0)
        {
            _needed.Raise();
        }
    }

    /// <summary>Probes the link to a member, unless that has just been done.</summary>
    public Task<LinkHealth> ProbeAsync(NodeId member)
    {
        lock (_gate)
        {
            if (_found.TryGetValue(member, out var last) && pool.Time.GetElapsedTime(last.At) < s_fresh)
            {
                return Task.FromResult(last.Link);
            }

            if (!_running.TryGetValue(member, out var probe) || probe.IsCompleted)
            {
                _running[member] = probe = Task.Run(() => RunProbeAsync(member), CancellationToken.None);
            }

            return probe;
        }
    }

    /// <summary>Probes the members whose links may be faulty, whenever there are any, until the node stops.</summary>
    public async Task RunAsync()
    {
        while (true)
        {
            var changed = Task.WhenAny(first.MembersChanged, _needed.Next);
            if (Suspects().Count == 0)
            {
                await changed.WaitAsync(stop).ConfigureAwait(false);
                continue;
            }

            do
            {
                await Task.Delay(s_pause, pool.Time, stop).ConfigureAwait(false);
            } while ((await Task.WhenAll(Suspects().Select(ProbeAsync)).ConfigureAwait(false)).Length > 0);

            // Forget the results: the next outage may have another cause.
            lock (_gate)
            {
                _found.Clear();
            }
        }
    }

    private static HealthCondition? Describe(LinkHealth link)
    {
        return link.State switch
        {
            LinkState.Refused => New(ConditionKind.LinkRefused, $"the connection to member {link.To} is refused"),
            LinkState.Unreachable => New(ConditionKind.LinkUnreachable, $"member {link.To} is unreachable"),
            LinkState.LosingLargePackets => New(ConditionKind.LinkLosesLargePackets, $"the link to member {link.To} loses large packets"),
            LinkState.Stopped => New(ConditionKind.MemberStopped, $"member {link.To} is stopped"),
            _ => null,
        };

        HealthCondition New(ConditionKind kind, string what) => new(kind, default, $"{what} ({link.Detail})") { Replica = link.To };
    }

    /// <summary>
    /// The members to probe. A link that loses large packets is probed even while there is a leader: it carries heartbeats, but
    /// fails at the next large write.
    /// </summary>
    private List<NodeId> Suspects()
    {
        var status = first.Topology;
        var voters = status.Leader == NodeId.None && status.HasMember(status.Node) ? status.Voters : [];
        lock (_gate)
        {
            var lossy = _found.Values.Where(static one => one.Link.State == LinkState.LosingLargePackets).Select(static one => one.Link.To);
            return [.. voters.Union(_missing).Union(lossy.Where(status.HasMember)).Where(member => member != status.Node)];
        }
    }

    private async Task<LinkHealth> RunProbeAsync(NodeId member)
    {
        var link = find(member) is var (peer, addresses)
            ? await new LinkProbe(pool, member, peer).RunAsync(addresses, stop).ConfigureAwait(false)
            : new(member, LinkState.Unreachable, "its address is unknown");
        bool isNews;
        lock (_gate)
        {
            isNews = _found.GetValueOrDefault(member).Link?.State != link.State && Describe(link) is not null && _lines.TryTake(out _);
            _running.Remove(member);
            foreach (var gone in _found.Keys.Where(other => first.Directory.Find(other) is null).ToList())
            {
                _found.Remove(gone);
            }

            _found[member] = (link, pool.Time.GetTimestamp());
        }

        if (isNews && Describe(link) is { } fault)
        {
            Log.LinkFault(logger, fault.Message);
        }

        if (link.State == LinkState.LosingLargePackets)
        {
            _needed.Raise();
        }

        return link;
    }
}
