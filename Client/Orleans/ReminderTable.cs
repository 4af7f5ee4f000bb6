using Wetware.Client;

namespace Wetware.Orleans;

/// <summary>
/// Stores each reminder in one replicated key. The key's name starts with the grain's hash, so a silo can list by prefix, and gets little
/// more than the reminders in its range of the hash ring.
/// </summary>
internal sealed class ReminderTable(KeyStore store) : IReminderTable
{
    private string Table => store.Root + "reminders/";

    public async Task<ReminderEntry?> ReadRow(GrainId grainId, string reminderName, CancellationToken cancellationToken) =>
        await store.GetAsync(KeyOf(grainId, reminderName), cancellationToken).ConfigureAwait(false) is { } entry ? Read(entry) : null;

    public async Task<ReminderTableData> ReadRows(GrainId grainId, CancellationToken cancellationToken) =>
        new((await store.ListAsync(KeyOf(grainId, ""), cancellationToken).ConfigureAwait(false)).ConvertAll(Read));

    public async Task<ReminderTableData> ReadRows(uint begin, uint end, CancellationToken cancellationToken)
    {
        var range = new HashRange(begin, end);
        var rows = new List<ReminderEntry>();
        foreach (var prefix in range.Prefixes())
        {
            var listed = await store.ListAsync(Table + prefix, cancellationToken).ConfigureAwait(false);
            rows.AddRange(listed.Select(Read).Where(row => range.Contains(row.GrainId.GetUniformHashCode())));
        }

        return new(rows);
    }

    public async Task<string?> UpsertRow(ReminderEntry entry, CancellationToken cancellationToken)
    {
        var grain = entry.GrainId;
        var row = RowJson.Write(
            new Row([.. grain.Type.AsSpan()], [.. grain.Key.AsSpan()], entry.ReminderName, entry.StartAt, entry.Period)
        );
        return ETag.Of(
            await store.TryPutAsync(KeyOf(grain, entry.ReminderName), row, expected: null, cancellationToken).ConfigureAwait(false)
        );
    }

    public Task<bool> RemoveRow(GrainId grainId, string reminderName, string eTag, CancellationToken cancellationToken) =>
        ETag.ToRevision(eTag) is > 0 and var revision
            ? store.TryDeleteAsync(KeyOf(grainId, reminderName), revision, cancellationToken)
            : Task.FromResult(false);

    public Task TestOnlyClearTable(CancellationToken cancellationToken) => store.DeleteAllAsync(Table, cancellationToken);

    public Task<ReminderEntry?> ReadRow(GrainId grainId, string reminderName) => ReadRow(grainId, reminderName, CancellationToken.None);

    public Task<ReminderTableData> ReadRows(GrainId grainId) => ReadRows(grainId, CancellationToken.None);

    public Task<ReminderTableData> ReadRows(uint begin, uint end) => ReadRows(begin, end, CancellationToken.None);

    public Task<string?> UpsertRow(ReminderEntry entry) => UpsertRow(entry, CancellationToken.None);

    public Task<bool> RemoveRow(GrainId grainId, string reminderName, string eTag) =>
        RemoveRow(grainId, reminderName, eTag, CancellationToken.None);

    public Task TestOnlyClearTable() => TestOnlyClearTable(CancellationToken.None);

    private static ReminderEntry Read(KeyEntry entry)
    {
        var row = RowJson.Read<Row>(entry);
        return new()
        {
            GrainId = new GrainId(new GrainType(row.GrainType), new IdSpan(row.GrainKey)),
            ReminderName = row.Name,
            StartAt = row.StartAt,
            Period = row.Period,
            ETag = ETag.Of(entry.Revision),
        };
    }

    private string KeyOf(GrainId grain, string name) =>
        $"{Table}{grain.GetUniformHashCode():X8}/{KeySegment.Of(grain)}/{KeySegment.Of(name)}";

    /// <summary>The stored form of a reminder. The grain's type and key are bytes, because a key need not be text.</summary>
    private sealed record Row(byte[] GrainType, byte[] GrainKey, string Name, DateTime StartAt, TimeSpan Period);
}
