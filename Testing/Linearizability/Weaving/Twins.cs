namespace Wetware.Linearizability.Weaving;

/// <summary>The objects that are compared by reference, each with its copy on the other side of a sandbox.</summary>
/// <param name="outer">Those that live longer.</param>
internal sealed class Twins(Twins? outer = null)
{
    private readonly Dictionary<object, object> _others = new(ReferenceEqualityComparer.Instance);

    public object? Of(object one) => _others.GetValueOrDefault(one) ?? outer?.Of(one);

    public void Add(object one, object other)
    {
        _others[one] = other;
        _others[other] = one;
    }
}
