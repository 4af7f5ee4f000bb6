namespace Wetware.Linearizability;

/// <summary>A call of <see cref="Model.Map{TKey, TValue}"/>.</summary>
/// <param name="Verb">The kind of call.</param>
/// <param name="Key">The key.</param>
/// <param name="Value">The value to write or append.</param>
/// <param name="Expected">The value that a swap expects.</param>
public readonly record struct MapCall<TKey, TValue>(Verb Verb, TKey Key, TValue? Value = default, TValue? Expected = default)
{
    /// <summary>Reads a key. The call's output is the value, or the model's value for a missing key.</summary>
    public static MapCall<TKey, TValue> Get(TKey key) => new(Verb.Read, key);

    /// <summary>Writes a key. The call's output is ignored.</summary>
    public static MapCall<TKey, TValue> Put(TKey key, TValue value) => new(Verb.Write, key, value);

    /// <summary>
    /// Removes a key. The call's output is whether the key existed, or null if the system under test does not return that.
    /// </summary>
    public static MapCall<TKey, TValue> Remove(TKey key) => new(Verb.Remove, key);

    /// <summary>Appends a value to the key's current value, both as text. The call's output is ignored.</summary>
    public static MapCall<TKey, TValue> Append(TKey key, TValue value) => new(Verb.Append, key, value);

    /// <summary>Writes a key if it has the expected value. The call's output is true if it swapped, and otherwise false.</summary>
    public static MapCall<TKey, TValue> CompareAndSwap(TKey key, TValue? expected, TValue value) =>
        new(Verb.CompareAndSwap, key, value, expected);

    /// <inheritdoc/>
    public override string ToString() =>
        Verb switch
        {
            Verb.Read => $"get {ValueText.Of(Key)}",
            Verb.Write => $"put {ValueText.Of(Key)} {ValueText.Of(Value)}",
            Verb.Remove => $"remove {ValueText.Of(Key)}",
            Verb.Append => $"append {ValueText.Of(Key)} {ValueText.Of(Value)}",
            _ => $"cas {ValueText.Of(Key)} {ValueText.Of(Expected)} to {ValueText.Of(Value)}",
        };
}
