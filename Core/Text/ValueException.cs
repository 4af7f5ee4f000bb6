namespace Wetware.Core.Text;

/// <summary>A text is not a value of its kind, or can mean several. The message is meant to follow the name of an option.</summary>
/// <param name="expected">The kind with a correct form, such as "a size such as 64MiB".</param>
/// <param name="text">The text from the user.</param>
/// <param name="advice">What to write instead, if the text shows the intention.</param>
internal sealed class ValueException(string expected, string text, string? advice = null)
    : FormatException($"must be {expected}, not '{text}'{(advice is null ? "" : "; " + advice)}")
{
    /// <summary>The advice behind a semicolon, for callers that name the kind themselves; empty if there is none.</summary>
    public string Advice { get; } = advice is null ? "" : "; " + advice;
}
