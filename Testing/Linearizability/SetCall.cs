namespace Wetware.Linearizability;

/// <summary>A call of <see cref="Model.Set{T}"/>.</summary>
/// <param name="Verb">The kind of call.</param>
/// <param name="Value">The element.</param>
public readonly record struct SetCall<T>(Verb Verb, T? Value = default)
{
    /// <summary>
    /// Adds an element. The call's output is whether the element was new, or null if the system under test does not return that.
    /// </summary>
    public static SetCall<T> Add(T value) => new(Verb.Add, value);

    /// <summary>
    /// Removes an element. The call's output is whether the element existed, or null if the system under test does not return that.
    /// </summary>
    public static SetCall<T> Remove(T value) => new(Verb.Remove, value);

    /// <summary>Tests for an element. The call's output is true or false.</summary>
    public static SetCall<T> Contains(T value) => new(Verb.Contains, value);

    /// <summary>
    /// Reads the whole set. The call's output is a collection of all elements, in any order. The model needs <c>readsAll</c>.
    /// </summary>
    public static SetCall<T> Read() => new(Verb.Read);

    /// <inheritdoc/>
    public override string ToString() =>
        Verb switch
        {
            Verb.Add => $"add {ValueText.Of(Value)}",
            Verb.Remove => $"remove {ValueText.Of(Value)}",
            Verb.Contains => $"contains {ValueText.Of(Value)}",
            _ => "read",
        };
}
