using System.Runtime.CompilerServices;

namespace Wetware.Linearizability.Barriers;

/// <summary>The value of a <see cref="Location"/>.</summary>
/// <param name="Reference">A reference, or the boxed value of a static field.</param>
/// <param name="Number">Any other value.</param>
internal readonly record struct Bits(object? Reference, UInt128 Number)
{
    /// <summary>It must not call the <c>Equals</c> of rewritten code, where threads can switch.</summary>
    public bool Equals(Bits other) => Number == other.Number && RuntimeHelpers.Equals(Reference, other.Reference);

    public override int GetHashCode() => Number.GetHashCode();
}
