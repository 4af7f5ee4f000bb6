using System.Globalization;

namespace Wetware.Core;

/// <summary>
/// Identifies one run of a peer's process. Of two runs with the same key, the one that started in a later second has the higher number, if
/// the clock is right.
/// </summary>
/// <param name="Value">The numeric id.</param>
public readonly record struct ServerId(ulong Value) : IComparable<ServerId>
{
    private const int RandomBits = 30;

    /// <summary>Creates the id of a run. Its high bits are the start in seconds since 1970, and its low 30 bits are random.</summary>
    /// <param name="start">When the run started.</param>
    /// <param name="random">A random number.</param>
    public static ServerId Create(DateTimeOffset start, ulong random) =>
        new(((ulong)start.ToUnixTimeSeconds() << RandomBits) | (random & ((1UL << RandomBits) - 1)));

    /// <inheritdoc/>
    public int CompareTo(ServerId other) => Value.CompareTo(other.Value);

    /// <summary>Sixteen lower-case hexadecimal digits, most significant first.</summary>
    public override string ToString() => Value.ToString("x16", CultureInfo.InvariantCulture);

    /// <summary>Orders by number.</summary>
    public static bool operator <(ServerId left, ServerId right) => left.Value < right.Value;

    /// <summary>Orders by number.</summary>
    public static bool operator >(ServerId left, ServerId right) => left.Value > right.Value;

    /// <summary>Orders by number.</summary>
    public static bool operator <=(ServerId left, ServerId right) => left.Value <= right.Value;

    /// <summary>Orders by number.</summary>
    public static bool operator >=(ServerId left, ServerId right) => left.Value >= right.Value;
}
