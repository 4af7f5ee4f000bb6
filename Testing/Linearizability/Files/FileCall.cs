namespace Wetware.Linearizability.Files;

/// <summary>An operation of a file, before a model gives it a meaning.</summary>
/// <param name="Line">The line of its invocation.</param>
/// <param name="Function">The name of the call.</param>
/// <param name="Key">The key, if any.</param>
/// <param name="Argument">The value of its invocation.</param>
internal readonly record struct FileCall(int Line, string Function, object? Key, object? Argument)
{
    /// <summary>The line of its completion.</summary>
    public int EndLine { get; init; }

    /// <summary>The value of its completion.</summary>
    public object? Value { get; init; }

    /// <summary>The result of its completion.</summary>
    public object? Result { get; init; }

    /// <summary>Whether its completion names an error.</summary>
    public bool HasError { get; init; }
}
