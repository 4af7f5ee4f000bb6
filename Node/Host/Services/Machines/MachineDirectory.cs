using System.Globalization;
using System.Text;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Services.Groups;
using Wetware.Host.Services.Queues;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Machines;

/// <summary>The machines of the cluster and their hosts: keys in the first group, with numbers as text. Safe for concurrent use.</summary>
/// <param name="keys">The keys, read linearizably or as far as this node has them.</param>
internal sealed class MachineDirectory(ReservedKeys keys)
{
    private const string Records = "groups/";
    private const string Hosts = "hosts/";

    public async Task<MachineRecord?> FindAsync(string name) =>
        await keys.GetAsync(Records + name).ConfigureAwait(false) is { } key ? RecordOf(key) : null;

    public async Task<List<MachineRecord>> ListAsync() => (await keys.ListAsync(Records).ConfigureAwait(false)).ConvertAll(RecordOf);

    public async Task<List<MachineHost>> ListHostsAsync() => (await keys.ListAsync(Hosts).ConfigureAwait(false)).ConvertAll(HostOf);

    /// <summary>For the group of each machine, the members that can have a replica.</summary>
    public async Task<Dictionary<GroupId, IReadOnlySet<NodeId>>> FindEligibleAsync()
    {
        var records = await ListAsync().ConfigureAwait(false);
        var hosts = (records.Count == 0 ? [] : await ListHostsAsync().ConfigureAwait(false)).ToLookup(static host => host.Name);
        return records.ToDictionary(
            static record => record.Group,
            IReadOnlySet<NodeId> (record) =>
                hosts[record.Name].Where(host => host.Version >= record.Version).Select(static host => host.Node).ToHashSet()
        );
    }

    /// <summary>The operations that store an entry, unless it has changed since it was read.</summary>
    public QueueOperation[] Put(MachineRecord record) =>
        [
            QueueOperation.Expect(keys.Key(Records + record.Name), record.Revision),
            QueueOperation.Put(keys.Key(Records + record.Name), Text($"{record.Group.Value} {record.Version} {record.Switched}")),
        ];

    /// <summary>Stores an entry, unless it has changed since it was read.</summary>
    public Task WriteAsync(MachineRecord record, CancellationToken stop) => keys.CommitAsync(Put(record), stop);

    /// <summary>Adds and removes hosts, and wakes the placement.</summary>
    public async Task ChangeHostsAsync(IEnumerable<MachineHost> added, IEnumerable<MachineHost> removed, CancellationToken stop)
    {
        var changes = added
            .Select(host => QueueOperation.Put(KeyOf(host), Text($"{host.Version} {host.Replicas}")))
            .Concat(removed.Select(host => QueueOperation.Delete(KeyOf(host))));
        foreach (var part in changes.Chunk(QueueLimits.OperationsMax - 1))
        {
            await keys.CommitAsync([.. part, QueueOperation.Put(GroupDirectory.Version.ToArray(), default)], stop).ConfigureAwait(false);
        }
    }

    private static byte[] Text(FormattableString numbers) => Encoding.UTF8.GetBytes(numbers.ToString(CultureInfo.InvariantCulture));

    private static int[] Numbers(KeyEntry key) =>
        Array.ConvertAll(Encoding.UTF8.GetString(key.Value.Span).Split(' '), static word => int.Parse(word, CultureInfo.InvariantCulture));

    private static MachineRecord RecordOf(KeyEntry key)
    {
        var numbers = Numbers(key);
        return new(key.Key[Records.Length..], new GroupId((ulong)numbers[0]), numbers[1], numbers[2], key.Revision);
    }

    private static MachineHost HostOf(KeyEntry key)
    {
        var (path, numbers) = (key.Key.Split('/', 3), Numbers(key));
        return new(new NodeId(ulong.Parse(path[1], CultureInfo.InvariantCulture)), path[2], numbers[0], numbers[1]);
    }

    private byte[] KeyOf(MachineHost host) =>
        keys.Key(string.Create(CultureInfo.InvariantCulture, $"{Hosts}{host.Node.Value}/{host.Name}"));
}
