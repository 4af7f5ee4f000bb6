namespace Wetware.Linearizability.Exploring;

/// <summary>
/// The code under test as untyped delegates, because the rewritten copy of the code has different types than the original.
/// </summary>
/// <param name="Entry">A function that the user has written.</param>
/// <param name="Create">Creates the object.</param>
/// <param name="Execute">Makes a call on it, and waits for the output.</param>
internal sealed record Subject(Delegate Entry, Func<object?> Create, Func<object?, object?, object?> Execute);
