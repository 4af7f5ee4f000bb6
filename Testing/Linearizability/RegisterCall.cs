namespace Wetware.Linearizability;

/// <summary>A call of <see cref="Model.CasRegister{T}"/> or of a plain register.</summary>
/// <param name="Verb">The kind of call.</param>
/// <param name="Value">The value to write.</param>
/// <param name="Expected">The value that a swap expects.</param>
public readonly record struct RegisterCall<T>(Verb Verb, T? Value = default, T? Expected = default)
{
    /// <summary>Reads the register. The call's output is the value.</summary>
    public static RegisterCall<T> Read() => new(Verb.Read);

    /// <summary>Writes the register. The call's output is ignored.</summary>
    public static RegisterCall<T> Write(T value) => new(Verb.Write, value);

    /// <summary>Writes the register if it has the expected value. The call's output is true if it swapped, and otherwise false.</summary>
    public static RegisterCall<T> CompareAndSwap(T? expected, T value) => new(Verb.CompareAndSwap, value, expected);

    /// <inheritdoc/>
    public override string ToString() =>
        Verb switch
        {
            Verb.Read => "read",
            Verb.Write => $"write {ValueText.Of(Value)}",
            _ => $"cas {ValueText.Of(Expected)} to {ValueText.Of(Value)}",
        };
}
