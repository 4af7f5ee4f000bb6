using System.Collections.Immutable;
using System.Globalization;

namespace Wetware.Core;

/// <summary>
/// Identifies the cluster from which a node's replicated data comes. A cluster gets a random id when it is founded, and a new one when it
/// is recovered from the data of a surviving node. So when nodes of two clusters meet, their lineages alone decide which cluster continues.
/// Immutable.
/// </summary>
internal sealed class Lineage : IEquatable<Lineage>
{
    /// <summary>
    /// The maximum number of cluster ids in a lineage. A cluster that was recovered more often no longer recognizes its oldest ancestors.
    /// </summary>
    public const int IdsMax = 8;

    /// <param name="ids">The id of the cluster, then those of the clusters from which it was recovered, the latest first.</param>
    /// <param name="isWritten">Whether clients have ever written something to the cluster.</param>
    public Lineage(ImmutableArray<ulong> ids, bool isWritten)
    {
        (Ids, IsWritten) = (ids.Length > IdsMax ? ids[..IdsMax] : ids, isWritten);
        Invariant.Check(!Ids.Contains(0UL) && (!isWritten || Ids.Length > 0));
    }

    /// <summary>The lineage of a node with an empty data folder.</summary>
    public static Lineage None { get; } = new([], isWritten: false);

    /// <summary>The id of the cluster, then those of the clusters from which it was recovered, the latest first.</summary>
    public ImmutableArray<ulong> Ids { get; }

    /// <summary>Whether clients have ever written something to the cluster.</summary>
    public bool IsWritten { get; }

    /// <summary>The id of the cluster; zero for a node without data.</summary>
    public ulong Id => Ids.IsEmpty ? 0 : Ids[0];

    /// <summary>
    /// Decides which of two clusters continues when their nodes meet. The two sides get matching results, such as Successor and
    /// Predecessor.
    /// </summary>
    public Kinship To(Lineage other)
    {
        ArgumentNullException.ThrowIfNull(other);
        return Id == 0 || other.Id == 0 || Id == other.Id ? Kinship.Same
            : Ids.Contains(other.Id) ? Kinship.Successor
            : other.Ids.Contains(Id) ? Kinship.Predecessor
            : IsWritten && other.IsWritten ? Kinship.Rival
            : IsWritten || (!other.IsWritten && Id < other.Id) ? Kinship.Prevails
            : Kinship.Yields;
    }

    /// <inheritdoc/>
    public bool Equals(Lineage? other) => other is not null && IsWritten == other.IsWritten && Ids.SequenceEqual(other.Ids);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as Lineage);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Id, Ids.Length, IsWritten);

    /// <summary>A cluster id as text: 16 hexadecimal digits.</summary>
    public static string Text(ulong id) => id.ToString("x16", CultureInfo.InvariantCulture);

    /// <summary>The id of the cluster as text.</summary>
    public override string ToString() => Text(Id);
}
