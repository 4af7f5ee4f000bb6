namespace Wetware.Linearizability.Files;

/// <summary>
/// An operation as a history file records it in an invocation event and a completion event, before a model interprets it.
/// </summary>
/// <param name="Line">The line of its invocation.</param>
/// <param name="Function">The name of the call.</param>
/// <param name="Key">The key of the map entry or independent object that the call uses; null for none.</param>
/// <param name="Argument">The field "value" of its invocation event.</param>
internal readonly record struct FileCall(int Line, string Function, object? Key, object? Argument)
{
    /// <summary>The line of its completion.</summary>
    public int EndLine { get; init; }

    /// <summary>The field "value" of its completion event: an output, or a repeat of the argument.</summary>
    public object? Value { get; init; }

    /// <summary>The field "result" of its completion event: an output that is recorded apart from "value"; null for none.</summary>
    public object? Result { get; init; }

    /// <summary>Whether its completion names an error.</summary>
    public bool HasError { get; init; }
}
