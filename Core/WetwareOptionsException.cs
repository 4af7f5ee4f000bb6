namespace Wetware.Core;

/// <summary>An option is invalid. The message is one line that names it and the reason.</summary>
public sealed class WetwareOptionsException(string message) : WetwareException(FailureReason.Invalid, message)
{
    /// <summary>
    /// The names of the node options that the message mentions, if any. A program that reads options from text can use them to say where
    /// each value came from.
    /// </summary>
    public IReadOnlyList<string> Options { get; init; } = [];
}
