using System.Buffers.Binary;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Services.Queues;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Names;

/// <summary>
/// The names of processes in the replicated keys. A node with named processes renews one lease for all of them. A name is valid only while
/// that lease exists. A path is an environment (a namespace), a slash and a name. Safe for concurrent use.
/// </summary>
internal sealed class NameBook(ReservedKeys keys)
{
    private const string Entries = "name/";
    private const string Leases = "lease/";

    // The last instance of a detached program that took a name. It has its own key, because nodes of 0.7.0 refuse a longer entry.
    private const string Instances = "instance/";

    /// <summary>
    /// Whether a node id belongs to a runtime other than Wetware. The ids of Wetware nodes start with a time, so they need more than 32
    /// bits.
    /// </summary>
    public static bool IsForeign(ServerId node) => node.Value <= uint.MaxValue;

    public async Task<ProcessAddress?> GetAsync(string path) =>
        await LiveAsync(await keys.GetAsync(Entries + path).ConfigureAwait(false)).ConfigureAwait(false);

    /// <summary>Returns the process that has a name, unless it took the name as an instance of a detached program.</summary>
    public async Task<ProcessAddress?> GetUnlessInstanceAsync(string path)
    {
        if (await GetAsync(path).ConfigureAwait(false) is not { } holder)
        {
            return null;
        }

        // The name is read again, because an instance that ends between the first two reads takes both keys with it.
        var isInstance = await keys.GetAsync(Instances + path).ConfigureAwait(false) is { } instance && Read(instance) == holder;
        return isInstance || await GetAsync(path).ConfigureAwait(false) != holder ? null : holder;
    }

    /// <summary>
    /// Gives a name to a process, which must run on this node or in another runtime. If another live process has the name, it is replaced
    /// only if <paramref name="mayReplace"/> returns true. That function is called after the current holder has been read.
    /// Only the instances of detached programs have one.
    /// </summary>
    /// <exception cref="WetwareException">Another process has the name.</exception>
    public async Task PutAsync(string path, ProcessAddress process, Func<bool>? mayReplace, CancellationToken cancellationToken)
    {
        Invariant.Check(process.Node.Value != 0);
        var (key, value) = (keys.Key(Entries + path), new byte[2 * sizeof(ulong)]);
        BinaryPrimitives.WriteUInt128LittleEndian(value, new UInt128(process.Node.Value, process.Process));
        QueueOperation[] put;
        do
        {
            var old = await keys.GetAsync(Entries + path).ConfigureAwait(false);
            var holder = await LiveAsync(old).ConfigureAwait(false);
            if (holder is { } other && other != process && mayReplace?.Invoke() != true)
            {
                throw new WetwareException(FailureReason.Conflict, $"process {other.Process} on node {other.Node} has the name '{path}'");
            }

            QueueOperation[] stillDead =
                old is not null && holder is null ? [QueueOperation.Expect(keys.Key(Leases + Read(old).Node), 0)] : [];
            QueueOperation[] lease = IsForeign(process.Node) ? [] : [Lease(process.Node)];
            QueueOperation[] instance = mayReplace is null ? [] : [QueueOperation.Put(keys.Key(Instances + path), value)];
            put = [QueueOperation.Expect(key, old?.Revision ?? 0), .. stillDead, QueueOperation.Put(key, value), .. lease, .. instance];
        } while (!await keys.CommitAsync(put, cancellationToken).ConfigureAwait(false));
    }

    public async Task<ProcessAddress?> RemoveAsync(string path, CancellationToken cancellationToken)
    {
        while (await keys.GetAsync(Entries + path).ConfigureAwait(false) is { } old)
        {
            var holder = await LiveAsync(old).ConfigureAwait(false);
            if (await keys.CommitAsync(Removal(path, old.Revision), cancellationToken).ConfigureAwait(false))
            {
                return holder;
            }
        }

        return null;
    }

    /// <summary>The stored names with a prefix, including those whose node's lease has expired.</summary>
    public async Task<List<Entry>> ListAsync(string prefix)
    {
        var entries = await keys.ListAsync(Entries + prefix).ConfigureAwait(false);
        var leases = (await keys.ListAsync(Leases).ConfigureAwait(false)).Select(static lease => lease.Key).ToHashSet();
        return
        [
            .. from entry in entries
            let process = Read(entry)
            select new Entry(
                entry.Key[Entries.Length..],
                process,
                entry.Revision,
                IsForeign(process.Node) || leases.Contains(Leases + process.Node)
            ),
        ];
    }

    /// <summary>Removes names atomically. Returns false, and removes none, if one of them has changed since it was read.</summary>
    public Task<bool> RemoveAsync(Entry[] entries, CancellationToken cancellationToken) =>
        keys.CommitAsync([.. entries.SelectMany(entry => Removal(entry.Path, entry.Revision))], cancellationToken);

    public Task RenewAsync(ServerId node, CancellationToken cancellationToken) => keys.CommitAsync([Lease(node)], cancellationToken);

    private static ProcessAddress Read(KeyEntry entry)
    {
        Invariant.Check(entry.Value.Length == 2 * sizeof(ulong));
        var both = BinaryPrimitives.ReadUInt128LittleEndian(entry.Value.Span);
        return new ProcessAddress(new ServerId((ulong)(both >> 64)), (ulong)both);
    }

    private async Task<ProcessAddress?> LiveAsync(KeyEntry? entry) =>
        entry is not null
        && Read(entry) is var process
        && (IsForeign(process.Node) || await keys.GetAsync(Leases + process.Node).ConfigureAwait(false) is not null)
            ? process
            : null;

    private QueueOperation Lease(ServerId node) => QueueOperation.Put(keys.Key(Leases + node), default, Limits.LeaseMilliseconds);

    private QueueOperation[] Removal(string path, ulong revision) =>
        [
            QueueOperation.Expect(keys.Key(Entries + path), revision),
            QueueOperation.Delete(keys.Key(Entries + path)),
            QueueOperation.Delete(keys.Key(Instances + path)),
        ];

    public sealed record Entry(string Path, ProcessAddress Process, ulong Revision, bool Counts);
}
