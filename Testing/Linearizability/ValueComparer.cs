namespace Wetware.Linearizability;

/// <summary>Compares values of one type by their content. See <see cref="Structure"/>.</summary>
internal sealed class ValueComparer<T> : IEqualityComparer<T>
{
    private readonly Structure? _structure = Structure.IsScalar(typeof(T)) ? null : new();

    public bool Equals(T? x, T? y) => _structure?.AreEqual(x, y) ?? EqualityComparer<T>.Default.Equals(x, y);

    public int GetHashCode(T obj) => _structure?.Hash(obj) ?? (obj is null ? 0 : EqualityComparer<T>.Default.GetHashCode(obj));
}
