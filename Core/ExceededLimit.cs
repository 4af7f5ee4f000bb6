using System.Globalization;
using System.Runtime.CompilerServices;

namespace Wetware.Core;

/// <summary>A limit that a request exceeded.</summary>
/// <param name="Name">The name in the code and the documentation, such as "PayloadBytesMax".</param>
/// <param name="Value">The value, in the unit that the name states.</param>
public readonly record struct ExceededLimit(string Name, long Value)
{
    // The name, or a C# expression such as "Limits.BytesMax" in which the name begins at _start. Limits are checked on hot paths, so the
    // substring is only created when the name is read.
    private readonly string _text = Name;
    private readonly int _start;

    private ExceededLimit(string expression, int start, long value)
        : this(expression, value) => _start = start;

    /// <summary>The name in the code and the documentation, such as "PayloadBytesMax".</summary>
    public string Name
    {
        get => _start == 0 ? _text : _text[_start..];
        init => (_text, _start) = (value, 0);
    }

    /// <summary>
    /// Creates a limit that is named after the argument in the caller's source code: <c>Of(Limits.BytesMax)</c> has the name "BytesMax".
    /// </summary>
    /// <param name="value">The constant or the option itself, whose name is taken.</param>
    /// <param name="expression">Filled in by the compiler.</param>
    public static ExceededLimit Of(long value, [CallerArgumentExpression(nameof(value))] string expression = "") =>
        new(expression, expression.LastIndexOf('.') + 1, value);

    /// <summary>Whether both have the same name and value.</summary>
    public bool Equals(ExceededLimit other) => Value == other.Value && string.Equals(Name, other.Name, StringComparison.Ordinal);

    /// <inheritdoc/>
    public override int GetHashCode() => Value.GetHashCode();

    /// <summary>The name and the value: "PayloadBytesMax = 262144".</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Name} = {Value}");
}
