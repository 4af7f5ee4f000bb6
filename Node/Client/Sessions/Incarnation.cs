using Wetware.Core;

namespace Wetware.Client;

/// <summary>
/// The time that a client spends with one incarnation of its cluster. A restore or a recovery starts another incarnation, in which the
/// same numbers and offsets can stand for other objects. Safe for concurrent use.
/// </summary>
internal sealed class Incarnation
{
    private ulong _id;

    /// <summary>The <see cref="Lineage.Id"/> of the cluster; zero until a node has named it. Invariant: it is set once.</summary>
    public ulong Id => Volatile.Read(ref _id);

    /// <summary>Learns what a node says about its cluster.</summary>
    /// <param name="id">The id of the cluster; zero if the node has not joined one.</param>
    /// <returns>This incarnation, or a new one if the id is another.</returns>
    public Incarnation Learn(ulong id) =>
        id == 0 || (Interlocked.CompareExchange(ref _id, id, 0) is var known && (known == 0 || known == id)) ? this : new() { _id = id };
}
