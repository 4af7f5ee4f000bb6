namespace Wetware.Orleans;

/// <summary>The stored form of a <see cref="MembershipEntry"/>.</summary>
internal sealed record SiloRow(
    string Address,
    SiloStatus Status,
    int ProxyPort,
    string HostName,
    string SiloName,
    string? RoleName,
    int UpdateZone,
    int FaultZone,
    DateTime StartTime,
    DateTime IAmAliveTime,
    SiloRow.Vote[] Votes
)
{
    /// <summary>
    /// The incarnation of the Wetware cluster (an id that a restore or recovery changes) in which the row was written; 0 if that is not
    /// known, as in release 0.4.0.
    /// </summary>
    public ulong Incarnation { get; init; }

    public static SiloRow Of(MembershipEntry entry) =>
        new(
            entry.SiloAddress.ToParsableString(),
            entry.Status,
            entry.ProxyPort,
            entry.HostName,
            entry.SiloName,
            entry.RoleName,
            entry.UpdateZone,
            entry.FaultZone,
            entry.StartTime,
            entry.IAmAliveTime,
            [.. (entry.SuspectTimes ?? []).Select(static vote => new Vote(vote.Item1.ToParsableString(), vote.Item2))]
        );

    /// <summary>
    /// Returns the row, with the status Dead if its incarnation is not in the Wetware cluster's lineage (the current incarnation, and those
    /// from which it was recovered). Such a row was restored from a backup: it names a silo of the original cluster, which may still run.
    /// </summary>
    public SiloRow SeenFrom(IReadOnlyList<ulong> lineage) =>
        Incarnation == 0 || lineage.Count == 0 || lineage.Contains(Incarnation) ? this : this with { Status = SiloStatus.Dead };

    public MembershipEntry ToEntry(DateTime heartbeat) =>
        new()
        {
            SiloAddress = SiloAddress.FromParsableString(Address),
            Status = Status,
            ProxyPort = ProxyPort,
            HostName = HostName,
            SiloName = SiloName,
            RoleName = RoleName,
            UpdateZone = UpdateZone,
            FaultZone = FaultZone,
            StartTime = StartTime,
            IAmAliveTime = heartbeat > IAmAliveTime ? heartbeat : IAmAliveTime,
            SuspectTimes = [.. Votes.Select(static vote => Tuple.Create(SiloAddress.FromParsableString(vote.Voter), vote.Time))],
        };

    /// <summary>A vote of another silo that suspects this one of being dead.</summary>
    internal sealed record Vote(string Voter, DateTime Time);
}
