using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Core.Threading;
using Wetware.Host.Platform.Net;
using Wetware.Host.Replication;

namespace Wetware.Host.Control.Members;

/// <summary>Collects the health of all members, on demand. It needs no leader. Safe for concurrent use.</summary>
/// <param name="consensus">The groups of this node.</param>
/// <param name="pool">Opens connections to other nodes.</param>
internal sealed class ClusterHealth(ILocalMember consensus, PeerPool pool)
{
    /// <summary>
    /// The timeout for a member's health report. It includes the time that the member takes to probe its links (its network paths to the
    /// other members).
    /// </summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(4.5);

    /// <summary>How long a direct connection may take before other members are asked to relay one.</summary>
    private static readonly TimeSpan s_headStart = TimeSpan.FromSeconds(0.5);

    private IEnumerable<NodeId> Others =>
        consensus.Group.Topology is var status ? status.Voters.Union(status.Learners).Where(member => member != status.Node).Order() : [];

    /// <summary>The report of this node.</summary>
    public async Task<MemberHealth> ReportAsync(CancellationToken stop)
    {
        var links = await Task.WhenAll(Others.Select(consensus.LinkMonitor.ProbeAsync)).WaitAsync(stop).ConfigureAwait(false);
        return new(consensus.Self.Node)
        {
            HasAnswered = true,
            IsLeader = consensus.Group.Topology.IsLeader,
            FreeBytes = consensus.Loop.FreeBytes is < long.MaxValue and var free ? free : null,
            CertificateEnd = consensus.Census.Own?.End,
            Conditions = [.. consensus.Health.Read()],
            Links = [.. links],
        };
    }

    /// <summary>The reports of this node and of all members.</summary>
    public async Task<List<MemberHealth>> GatherAsync(CancellationToken stop)
    {
        var status = consensus.Group.Topology;
        var reports = await Task.WhenAll([ReportAsync(stop), .. Others.Select(member => AskAsync(member, stop))]).ConfigureAwait(false);
        var running = reports.Where(static one => one.HasAnswered).Select(static one => one.Node).ToHashSet();
        return
        [
            .. reports.Select(report =>
                report with
                {
                    IsMember = status.HasMember(report.Node),
                    IsVoter = status.Voters.Contains(report.Node),
                    Links = [.. report.Links.Select(Correct)],
                }
            ),
        ];

        // A firewall that rejects connections looks like a stopped process. If the member is known to run, it is unreachable instead.
        LinkHealth Correct(LinkHealth link) =>
            link.State == LinkState.Stopped && running.Contains(link.To)
                ? link with
                {
                    State = LinkState.Unreachable,
                    Detail = $"it runs, but from there {link.Detail}",
                }
                : link;
    }

    private async Task<MemberHealth> AskAsync(NodeId member, CancellationToken stop)
    {
        if (consensus.Locate(member) is not var (peer, addresses))
        {
            return new(member);
        }

        using var limit = stop.WithTimeout(s_patience, pool.Time);
        try
        {
            var direct = AskAsync(member, peer, addresses.Where(PeerPool.IsDialled), limit.Token);

            // A member with a bad link takes seconds to report. So a slow report does not mean that this node needs a relay to reach the
            // member. A probe of the link decides that.
            var link = consensus.LinkMonitor.ProbeAsync(member);
            await ((Task)link.WaitAsync(s_headStart, pool.Time, stop)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var isUp = link.IsCompleted && (await link.ConfigureAwait(false)).State == LinkState.Up;
            var relayed = AskAsync(member, peer, isUp ? [] : pool.Relayed(peer), limit.Token);
            return await FirstAsync([direct, relayed]).ConfigureAwait(false)
                ?? new(member) { CertificateEnd = consensus.Census.OfNode(peer)?.End };
        }
        finally
        {
            await limit.CancelAsync().ConfigureAwait(false);
        }
    }

    private Task<MemberHealth?> AskAsync(NodeId member, PeerId peer, IEnumerable<Multiaddr> addresses, CancellationToken limit) =>
        FirstAsync([.. addresses.Select(address => AskAtAsync(member, peer, address, limit))]);

    private static async Task<MemberHealth?> FirstAsync(Task<MemberHealth?>[] questions)
    {
        await foreach (var question in Task.WhenEach(questions).ConfigureAwait(false))
        {
            if (await question.ConfigureAwait(false) is { } report)
            {
                return report;
            }
        }

        return null;
    }

    /// <summary>
    /// Asks a member at one address, over a separate connection. A report is large, so on a link that drops large packets it would stall
    /// Raft's connection.
    /// </summary>
    private async Task<MemberHealth?> AskAtAsync(NodeId member, PeerId peer, Multiaddr address, CancellationToken limit)
    {
        try
        {
            var remote = await pool.OpenAsync(peer, address, limit).ConfigureAwait(false);
            await using (remote.ConfigureAwait(false))
            {
                using var answer = remote.Consensus.Health(limit);
                var report = MemberHealth.Read((await answer.ConfigureAwait(false)).Report);

                // A host that has lost its disk answers under a new member id. Ignore its report.
                return report.Node == member ? report : null;
            }
        }
        catch (Exception failure) when (failure is WetwareException or OperationCanceledException or IOException or Capnp.DecodeException)
        {
            // No report. The probes of the links to the member say why; if the links are up, the member runs a release without health
            // reports.
            return null;
        }
    }
}
