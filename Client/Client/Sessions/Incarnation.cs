using Wetware.Core;

namespace Wetware.Client;

/// <summary>
/// A client's record of one incarnation of its cluster, that is, of one continuous history of the data. A restore or a recovery starts
/// another incarnation, in which the same numbers and offsets can stand for other objects. Safe for concurrent use.
/// </summary>
internal sealed class Incarnation
{
    private ulong _id;

    /// <summary>The <see cref="Lineage.Id"/> of the cluster; zero until a node has named it. Invariant: it is set once.</summary>
    public ulong Id => Volatile.Read(ref _id);

    /// <summary>
    /// Compares the cluster id that a node reports with this incarnation's, and adopts it if this incarnation has none yet.
    /// </summary>
    /// <param name="id">The id of the cluster; zero if the node has not joined one.</param>
    /// <returns>This incarnation, or a new one if the id differs.</returns>
    public Incarnation Learn(ulong id) =>
        id == 0 || (Interlocked.CompareExchange(ref _id, id, 0) is var known && (known == 0 || known == id)) ? this : new() { _id = id };
}
