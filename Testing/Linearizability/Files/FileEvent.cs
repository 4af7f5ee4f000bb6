using System.Globalization;

namespace Wetware.Linearizability.Files;

/// <summary>
/// An invocation or a completion, in the terms of Jepsen. Values are null, booleans, numbers, strings, arrays and dictionaries.
/// </summary>
/// <param name="Line">Where it starts.</param>
/// <param name="Process">The client.</param>
/// <param name="Type">invoke, ok, fail or info.</param>
/// <param name="Function">The name of the call.</param>
/// <param name="Value">The argument, or what was read.</param>
internal sealed record FileEvent(int Line, object? Process, string? Type, string? Function, object? Value)
{
    public object? Key { get; init; }

    /// <summary>The output of a call that has both an argument and an output.</summary>
    public object? Result { get; init; }

    /// <summary>Set if the event is a whole operation with its own times.</summary>
    public object? Start { get; init; }

    public object? End { get; init; }

    public static FileEvent Of(int line, Func<string, object?> field) =>
        new(line, field("process"), field("type") as string, field("f") as string, field("value"))
        {
            Key = field("key"),
            Result = field("result"),
            Start = field("start"),
            End = field("end"),
        };

    /// <summary>A number in the narrowest type that holds it, so that 1 and 1.0 are equal; null for other text.</summary>
    public static object? Number(string text)
    {
        if (long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var whole))
        {
            return whole;
        }

        if (System.Numerics.BigInteger.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var huge))
        {
            return huge;
        }

        if (!double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var real))
        {
            return null;
        }

        return double.IsInteger(real) && Math.Abs(real) < 1L << 53 ? (long)real : (object)real;
    }
}
