namespace Wetware.Core.Text;

/// <summary>
/// A text cannot be parsed as the expected kind of value, or is ambiguous. The message is meant to follow the name of an option.
/// </summary>
/// <param name="expected">The expected kind of value with an example, such as "a size such as 64MiB".</param>
/// <param name="text">The text from the user.</param>
/// <param name="advice">What the user should write instead; null unless the text shows what was meant.</param>
internal sealed class ValueException(string expected, string text, string? advice = null)
    : FormatException($"must be {expected}, not '{text}'{(advice is null ? "" : "; " + advice)}")
{
    /// <summary>The advice with a leading "; ", for callers that build their own message; empty if there is none.</summary>
    public string Advice { get; } = advice is null ? "" : "; " + advice;
}
