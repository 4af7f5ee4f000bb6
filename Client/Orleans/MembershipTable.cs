using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Wetware.Client;

namespace Wetware.Orleans;

/// <summary>
/// The Orleans membership table. It has one key for the table's version, and two for each silo. The silo's row changes in one transaction
/// with the version. The silo's heartbeat is a separate key, whose updates change neither the row nor the version.
/// </summary>
internal sealed class MembershipTable(KeyStore store, IOptions<ClusterOptions> options) : IMembershipTable
{
    private const int ReadAttemptsMax = 20;

    private string Table => TableOf(options.Value.ClusterId);

    /// <summary>The key of the table's version. It sorts before the other keys, so a listing reads it first.</summary>
    private string VersionKey => Table + "_version";

    private string Rows => Table + "silo/";

    private string Heartbeats => Table + "heartbeat/";

    /// <remarks>Writes nothing, because a table without keys reads as version 0.</remarks>
    public Task InitializeMembershipTableAsync(bool tryInitTableVersion, CancellationToken cancellationToken = default) =>
        store.AwaitQuorumAsync(cancellationToken);

    public Task DeleteMembershipTableEntriesAsync(string clusterId, CancellationToken cancellationToken = default) =>
        store.DeleteAllAsync(TableOf(clusterId), cancellationToken);

    public async Task<MembershipTableData> ReadAllAsync(CancellationToken cancellationToken = default)
    {
        for (var attempt = 0; attempt < ReadAttemptsMax; attempt++)
        {
            var listed = await store.ListAsync(Table, cancellationToken).ConfigureAwait(false);
            if (TryRead(listed, await store.GetLineageAsync(cancellationToken).ConfigureAwait(false)) is { } table)
            {
                return table;
            }
        }

        throw new OrleansException(
            $"the membership table changed during each of {ReadAttemptsMax} reads, or Wetware key '{VersionKey}' was deleted"
        );
    }

    public async Task<MembershipTableData> ReadRowAsync(SiloAddress key, CancellationToken cancellationToken = default)
    {
        var table = await ReadAllAsync(cancellationToken).ConfigureAwait(false);
        return new([.. table.Members.Where(member => member.Item1.SiloAddress.Equals(key))], table.Version);
    }

    public Task<bool> InsertRowAsync(MembershipEntry entry, TableVersion tableVersion, CancellationToken cancellationToken = default) =>
        TryWriteAsync(entry, 0, tableVersion, cancellationToken);

    public Task<bool> UpdateRowAsync(
        MembershipEntry entry,
        string etag,
        TableVersion tableVersion,
        CancellationToken cancellationToken = default
    ) =>
        ETag.ToRevision(etag) is > 0 and var revision
            ? TryWriteAsync(entry, revision, tableVersion, cancellationToken)
            : Task.FromResult(false);

    /// <remarks>
    /// The heartbeat is written only if the silo's row still exists unchanged, so a removed silo leaves no heartbeat behind. If the row has
    /// just changed, this heartbeat is skipped.
    /// </remarks>
    public async Task UpdateIAmAliveAsync(MembershipEntry entry, CancellationToken cancellationToken = default)
    {
        if (await store.GetAsync(Rows + NameOf(entry), cancellationToken).ConfigureAwait(false) is { } row)
        {
            await store.TryCommitAsync(row.Key, row.Revision, Beat, cancellationToken).ConfigureAwait(false);
        }

        void Beat(QueueTransaction change) => change.Put(Heartbeats + NameOf(entry), RowJson.Write(entry.IAmAliveTime));
    }

    public async Task CleanupDefunctSiloEntriesAsync(DateTimeOffset beforeDate, CancellationToken cancellationToken = default)
    {
        foreach (var (entry, etag) in (await ReadAllAsync(cancellationToken).ConfigureAwait(false)).Members)
        {
            DateTime[] updates = [entry.StartTime, entry.IAmAliveTime, .. entry.SuspectTimes!.Select(static vote => vote.Item2)];
            if (entry.Status == SiloStatus.Dead && updates.Max() < beforeDate.UtcDateTime)
            {
                await store.TryCommitAsync(Rows + NameOf(entry), ETag.ToRevision(etag), Remove, cancellationToken).ConfigureAwait(false);
            }

            void Remove(QueueTransaction change) => change.Delete(Rows + NameOf(entry)).Delete(Heartbeats + NameOf(entry));
        }
    }

    public Task InitializeMembershipTable(bool tryInitTableVersion) =>
        InitializeMembershipTableAsync(tryInitTableVersion, CancellationToken.None);

    public Task DeleteMembershipTableEntries(string clusterId) => DeleteMembershipTableEntriesAsync(clusterId, CancellationToken.None);

    public Task<MembershipTableData> ReadAll() => ReadAllAsync(CancellationToken.None);

    public Task<MembershipTableData> ReadRow(SiloAddress key) => ReadRowAsync(key, CancellationToken.None);

    public Task<bool> InsertRow(MembershipEntry entry, TableVersion tableVersion) =>
        InsertRowAsync(entry, tableVersion, CancellationToken.None);

    public Task<bool> UpdateRow(MembershipEntry entry, string etag, TableVersion tableVersion) =>
        UpdateRowAsync(entry, etag, tableVersion, CancellationToken.None);

    public Task UpdateIAmAlive(MembershipEntry entry) => UpdateIAmAliveAsync(entry, CancellationToken.None);

    public Task CleanupDefunctSiloEntries(DateTimeOffset beforeDate) => CleanupDefunctSiloEntriesAsync(beforeDate, CancellationToken.None);

    private static string NameOf(MembershipEntry entry) => KeySegment.Of(entry.SiloAddress.ToParsableString());

    private string TableOf(string clusterId) => $"{store.Root}members/{KeySegment.Of(clusterId)}/";

    /// <summary>
    /// Builds the table from its listed keys. Returns null if a row is newer than the version key, which happens when the table changes
    /// between two pages of the listing.
    /// </summary>
    private MembershipTableData? TryRead(List<KeyEntry> listed, IReadOnlyList<ulong> lineage)
    {
        var keys = listed.ToDictionary(static entry => entry.Key, StringComparer.Ordinal);
        var version = keys.GetValueOrDefault(VersionKey);
        var revision = version?.Revision ?? 0;
        var rows = listed.FindAll(entry => entry.Key.StartsWith(Rows, StringComparison.Ordinal));
        return rows.Exists(row => row.Revision > revision)
            ? null
            : new(rows.ConvertAll(ToMember), new TableVersion(version is null ? 0 : RowJson.Read<int>(version), ETag.Of(revision)));

        Tuple<MembershipEntry, string> ToMember(KeyEntry row)
        {
            var heartbeat = keys.TryGetValue(Heartbeats + row.Key[Rows.Length..], out var found) ? RowJson.Read<DateTime>(found) : default;
            return new(RowJson.Read<SiloRow>(row).SeenFrom(lineage).ToEntry(heartbeat), ETag.Of(row.Revision));
        }
    }

    private async Task<bool> TryWriteAsync(MembershipEntry entry, ulong expected, TableVersion next, CancellationToken stop)
    {
        var key = Rows + NameOf(entry);
        var lineage = await store.GetLineageAsync(stop).ConfigureAwait(false);
        var row = SiloRow.Of(entry) with { Incarnation = lineage is [var own, ..] ? own : 0 };
        return await store.TryCommitAsync(key, expected, Write, stop).ConfigureAwait(false);

        void Write(QueueTransaction change) =>
            change
                .Expect(VersionKey, ETag.ToRevision(next.VersionEtag))
                .Put(VersionKey, RowJson.Write(next.Version))
                .Put(key, RowJson.Write(row));
    }
}
