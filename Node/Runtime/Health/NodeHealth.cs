using System.Collections.Immutable;
using Wetware.Host.Consensus;
using Wetware.Protocol;
using Wetware.Protocol.Health;

namespace Wetware.Host.Health;

/// <summary>
/// All health conditions of a node. They are read from their sources on demand, and reading a source never waits. Safe for concurrent use.
/// </summary>
internal sealed class NodeHealth(RaftLoop loop, ConsensusConditions consensus, bool leavesOnStop)
{
    private ImmutableArray<Func<IEnumerable<HealthCondition?>>> _sources = [consensus.Read];
    private ImmutableArray<Func<IEnumerable<HealthCondition>>> _reports = [];

    /// <inheritdoc cref="ConditionText.WhyNoLeader"/>
    public string? WhyNoLeader => ConditionText.WhyNoLeader(Read());

    /// <summary>Adds a source. It may return null in place of a condition that does not hold.</summary>
    public void Add(Func<IEnumerable<HealthCondition?>> source) =>
        ImmutableInterlocked.Update(ref _sources, sources => sources.Add(source));

    /// <summary>
    /// Adds a source of conditions that other members have reported. A report is omitted if this node has found the same condition itself.
    /// </summary>
    public void AddReports(Func<IEnumerable<HealthCondition>> source) =>
        ImmutableInterlocked.Update(ref _reports, sources => sources.Add(source));

    public List<HealthCondition> Read() => CertificateConditions.Explain(Collect(), consensus.Groups.First().Topology.Node);

    private List<HealthCondition> Collect()
    {
        List<HealthCondition> own = [.. _sources.SelectMany(static source => source()).OfType<HealthCondition>()];
        NoLeaderCauses.Advise(own);
        return
        [
            .. own,
            .. _reports
                .SelectMany(static source => source())
                .Where(other =>
                    !own.Exists(one =>
                        (one.Kind, one.Subject) == (other.Kind, other.Subject) && (one.Replica == other.Replica || one.Replica == default)
                    )
                ),
        ];
    }

    /// <summary>Returns the status of this node's replicas for other nodes and operators, with their health conditions and sizes.</summary>
    /// <param name="all">Whether to list all groups, and not only group 1.</param>
    public GroupStatus[] Survey(bool all)
    {
        // Read the status before the conditions, so that a replica that is reported as ready never comes with older conditions.
        var groups = consensus.Groups.Take(all ? int.MaxValue : 1).Select(static group => (Group: group, group.Status)).ToArray();
        var first = groups[0].Group;
        var conditions = Read();
        var free = loop.FreeBytes;
        var listed = groups.Select(static one => one.Group.Id).ToHashSet();
        var byGroup = conditions.ToLookup(one => listed.Contains(one.Subject.Group) ? one.Subject.Group : first.Id);
        return Array.ConvertAll(groups, one =>
            one.Status with
            {
                Bytes = one.Group.Bytes,
                FreeBytes = free,
                Departure = first.Departure,
                LeavesOnStop = leavesOnStop,
                Conditions = [.. byGroup[one.Group.Id]],
                Note = ConditionText.Note(one.Group == first ? conditions : byGroup[one.Group.Id], one.Group.Id) ?? "",
            }
        );
    }
}
