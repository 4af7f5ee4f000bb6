using Wetware.Linearizability.Values;

namespace Wetware.Linearizability;

/// <summary>Compares values of one type by their content. See <see cref="Structure"/>.</summary>
internal sealed class ValueComparer<T>(Structure? structure = null) : IEqualityComparer<T>
{
    private readonly Structure? _structure = Shape.IsScalar(typeof(T)) ? null : structure ?? new();

    public bool Equals(T? x, T? y) => _structure?.AreEqual(x, y) ?? EqualityComparer<T>.Default.Equals(x, y);

    public int GetHashCode(T obj) => _structure?.Hash(obj) ?? (obj is null ? 0 : EqualityComparer<T>.Default.GetHashCode(obj));
}
