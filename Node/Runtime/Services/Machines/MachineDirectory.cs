using System.Globalization;
using System.Text;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Services.Queues;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Machines;

/// <summary>
/// The cluster's application state machines, and the members that have registered each (its hosts). Stored as keys in Raft group 1, with
/// numbers as text. Safe for concurrent use.
/// </summary>
/// <param name="keys">The keys, read linearizably or from this node's possibly stale replica.</param>
internal sealed class MachineDirectory(ReservedKeys keys)
{
    private const string Records = "groups/";
    private const string Hosts = "hosts/";
    private const string Pending = "pending/";

    public async Task<MachineRecord?> FindAsync(string name) =>
        await keys.GetAsync(Records + name).ConfigureAwait(false) is { } key
            ? RecordOf(key)
            : (await ListAsync().ConfigureAwait(false)).Find(record => record.Has(name));

    public async Task<List<MachineRecord>> ListAsync() => (await keys.ListAsync(Records).ConfigureAwait(false)).ConvertAll(RecordOf);

    public async Task<List<MachineHost>> ListHostsAsync() => (await keys.ListAsync(Hosts).ConfigureAwait(false)).ConvertAll(HostOf);

    /// <summary>
    /// For the group of each machine, the members that can have a replica: those that have registered the machine at its recorded version
    /// or a higher one.
    /// </summary>
    public async Task<Dictionary<GroupId, IReadOnlySet<NodeId>>> FindEligibleAsync()
    {
        var records = await ListAsync().ConfigureAwait(false);
        var hosts = records.Count == 0 ? [] : await ListHostsAsync().ConfigureAwait(false);
        return records.ToDictionary(
            static record => record.Group,
            IReadOnlySet<NodeId> (record) =>
                hosts.Where(host => record.Has(host.Name) && host.Version >= record.Version).Select(static host => host.Node).ToHashSet()
        );
    }

    /// <summary>
    /// The log entries that still must be appended to the machines' groups, to complete an operator's change such as a rename or a removal.
    /// </summary>
    public async Task<List<(GroupId Group, KeyEntry Entry)>> ListPendingAsync() =>
        (await keys.ListAsync(Pending).ConfigureAwait(false)).ConvertAll(static key =>
            (new GroupId((ulong)Number(key.Key[Pending.Length..])), key)
        );

    /// <summary>Deletes an entry of <see cref="ListPendingAsync"/> once its group has committed it.</summary>
    public Task EndPendingAsync(KeyEntry entry, CancellationToken stop) =>
        keys.CommitAsync([QueueOperation.Expect(keys.Key(entry.Key), entry.Revision), QueueOperation.Delete(keys.Key(entry.Key))], stop);

    /// <summary>The operations that store a machine's record, unless it has changed since it was read.</summary>
    public QueueOperation[] Put(MachineRecord record) => [Expect(record), Store(record)];

    /// <summary>
    /// Replaces or deletes a machine's record, and stores the log entry that must still be appended to the machine's group.
    /// </summary>
    /// <param name="before">The record as it was read.</param>
    /// <param name="after">The new record; null to delete the machine.</param>
    /// <param name="logEntry">The log entry that tells the replicas of the change.</param>
    /// <param name="revision">The revision of <see cref="GroupDirectory.Version"/> before the hosts were read.</param>
    /// <param name="stop">Ends the wait.</param>
    /// <returns>
    /// False if the record or that revision has changed since it was read, or if the log entry of the previous change is still pending.
    /// </returns>
    public Task<bool> ReplaceAsync(MachineRecord before, MachineRecord? after, byte[] logEntry, ulong revision, CancellationToken stop)
    {
        var pending = keys.Key(Pending + before.Group);
        return keys.CommitAsync(
            [
                Expect(before),
                QueueOperation.Expect(pending, 0),
                QueueOperation.Expect(GroupDirectory.Version.ToArray(), revision),
                .. after?.Name == before.Name ? [] : new[] { QueueOperation.Delete(keys.Key(Records + before.Name)) },
                .. after is null ? [] : new[] { Store(after) },
                QueueOperation.Put(pending, logEntry),
                QueueOperation.Put(GroupDirectory.Version.ToArray(), default),
            ],
            stop
        );
    }

    /// <summary>Stores a machine's record, unless it has changed since it was read.</summary>
    public Task WriteAsync(MachineRecord record, CancellationToken stop) => keys.CommitAsync(Put(record), stop);

    /// <summary>
    /// Adds and removes hosts. It also writes the version key of the group directory, which wakes the job that places replicas on members.
    /// </summary>
    public async Task ChangeHostsAsync(IEnumerable<MachineHost> added, IEnumerable<MachineHost> removed, CancellationToken stop)
    {
        var changes = added
            .Select(host => QueueOperation.Put(KeyOf(host), Text($"{host.Version} {host.Replicas}{(host.HoldsUpgrade ? " 1" : "")}")))
            .Concat(removed.Select(host => QueueOperation.Delete(KeyOf(host))));
        foreach (var part in changes.Chunk(QueueLimits.OperationsMax - 1))
        {
            await keys.CommitAsync([.. part, QueueOperation.Put(GroupDirectory.Version.ToArray(), default)], stop).ConfigureAwait(false);
        }
    }

    private static byte[] Text(FormattableString numbers) => Encoding.UTF8.GetBytes(numbers.ToString(CultureInfo.InvariantCulture));

    private static string[] Words(KeyEntry key) => Encoding.UTF8.GetString(key.Value.Span).Split(' ');

    private static int Number(string word) => int.Parse(word, CultureInfo.InvariantCulture);

    private static MachineRecord RecordOf(KeyEntry key)
    {
        var words = Words(key);
        return new(key.Key[Records.Length..], new GroupId((ulong)Number(words[0])), Number(words[1]), Number(words[2]), key.Revision)
        {
            Former = words.ElementAtOrDefault(3),
        };
    }

    private static MachineHost HostOf(KeyEntry key)
    {
        var path = key.Key.Split('/', 3);
        var words = Words(key);
        return new(
            new NodeId(ulong.Parse(path[1], CultureInfo.InvariantCulture)),
            path[2],
            Number(words[0]),
            Number(words[1]),
            words.Length > 2
        );
    }

    private QueueOperation Expect(MachineRecord record) => QueueOperation.Expect(keys.Key(Records + record.Name), record.Revision);

    private QueueOperation Store(MachineRecord record) =>
        QueueOperation.Put(
            keys.Key(Records + record.Name),
            Text($"{record.Group.Value} {record.Version} {record.Switched}{(record.Former is null ? "" : " ")}{record.Former}")
        );

    private byte[] KeyOf(MachineHost host) =>
        keys.Key(string.Create(CultureInfo.InvariantCulture, $"{Hosts}{host.Node.Value}/{host.Name}"));
}
