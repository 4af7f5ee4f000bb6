namespace Wetware.Wasm;

/// <summary>The parameter and result types of a function. Two function types are equal if all of these are.</summary>
public sealed class FunctionType : IEquatable<FunctionType>
{
    private const int SlotBits = 3;
    private const int SlotsInKey = 20;
    private const ulong Arrow = 7;

    private readonly ValType[] _parameters;
    private readonly ValType[] _results;

    /// <summary>Creates a function type. It takes ownership of the arrays.</summary>
    public FunctionType(ValType[] parameters, ValType[] results)
    {
        ArgumentNullException.ThrowIfNull(parameters);
        ArgumentNullException.ThrowIfNull(results);
        _parameters = parameters;
        _results = results;
        Key = KeyOf(parameters, results);
    }

    /// <summary>The types of the parameters, in order.</summary>
    public ReadOnlySpan<ValType> Parameters => _parameters;

    /// <summary>The types of the results, in order.</summary>
    public ReadOnlySpan<ValType> Results => _results;

    /// <summary>
    /// A number that is equal for equal types. Invariant: only equal types share a key that is not negative, so an indirect call compares
    /// one number. Types with more than 19 parameters and results, or with an exnref, have the key -1 and are compared type by type.
    /// </summary>
    internal long Key { get; }

    /// <inheritdoc/>
    public bool Equals(FunctionType? other) =>
        other is not null
        && (
            ReferenceEquals(this, other)
            || (Key == other.Key && (Key >= 0 || (Parameters.SequenceEqual(other.Parameters) && Results.SequenceEqual(other.Results))))
        );

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as FunctionType);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Key, _parameters.Length, _results.Length);

    /// <inheritdoc/>
    public override string ToString() => $"[{string.Join(' ', _parameters)}] -> [{string.Join(' ', _results)}]";

    private static long KeyOf(ValType[] parameters, ValType[] results)
    {
        if (parameters.Length + results.Length + 1 > SlotsInKey || parameters.Contains(ValType.ExnRef) || results.Contains(ValType.ExnRef))
        {
            return -1;
        }

        // Start with a 1 bit, so that the key also encodes the length. Otherwise leading zeros would be lost.
        ulong key = 1;
        foreach (var type in parameters)
        {
            key = (key << SlotBits) | Slot(type);
        }

        key = (key << SlotBits) | Arrow;
        foreach (var type in results)
        {
            key = (key << SlotBits) | Slot(type);
        }

        return (long)key;
    }

    private static ulong Slot(ValType type) =>
        type switch
        {
            ValType.I32 => 1,
            ValType.I64 => 2,
            ValType.F32 => 3,
            ValType.F64 => 4,
            ValType.V128 => 5,
            ValType.FuncRef => 6,
            _ => 0,
        };
}
