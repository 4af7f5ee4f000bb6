namespace Wetware.Linearizability.Weaving;

/// <summary>
/// Pairs each object that is compared by reference with its copy on the other side of the sandbox (the rewritten copy of the code), so that
/// copying preserves identity.
/// </summary>
/// <param name="outer">Longer-lived pairs, which are searched too.</param>
internal sealed class Twins(Twins? outer = null)
{
    private readonly Dictionary<object, object> _others = [with(ReferenceEqualityComparer.Instance)];

    public object? Of(object one) => _others.GetValueOrDefault(one) ?? outer?.Of(one);

    public void Add(object one, object other)
    {
        _others[one] = other;
        _others[other] = one;
    }
}
