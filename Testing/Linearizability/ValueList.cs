using System.Collections.ObjectModel;

namespace Wetware.Linearizability;

/// <summary>
/// A list that is compared by its items, so that a record which holds it equals the same record from a replay of the test.
/// </summary>
internal sealed class ValueList<T>(IEnumerable<T> items) : ReadOnlyCollection<T>([.. items])
{
    public static ValueList<T> None { get; } = new([]);

    public override bool Equals(object? obj) => obj is ValueList<T> other && this.SequenceEqual(other);

    public override int GetHashCode() => Count;

    public override string ToString() => $"[{string.Join(", ", this)}]";
}
