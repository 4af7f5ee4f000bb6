namespace Wetware.Linearizability.Exploring;

/// <summary>
/// The code under test as untyped delegates, because the rewritten copy of the code has different types than the original.
/// </summary>
/// <param name="Entry">
/// The user's original function. Its assembly is where rewriting starts, and its method counts as the test's own code.
/// </param>
/// <param name="Create">Creates the object.</param>
/// <param name="Execute">Makes a call on that object, and waits for the output.</param>
internal sealed record Subject(Delegate Entry, Func<object?> Create, Func<object?, object?, object?> Execute)
{
    /// <summary>Checks the object after all calls, and throws if it is wrong.</summary>
    public Action<object?>? Check { get; init; }
}
