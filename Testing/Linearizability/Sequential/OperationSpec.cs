using FsCheck;

namespace Wetware.Linearizability.Sequential;

/// <summary>An operation of a test without a model.</summary>
/// <param name="Source">The user's function.</param>
/// <param name="Name">Shows its calls.</param>
/// <param name="Arguments">Gives the generator of its arguments.</param>
/// <param name="Execute">Calls it on an instance, and returns what it has returned.</param>
/// <param name="HasGenerator">Whether the user has given the generator, so that no other arguments are allowed.</param>
internal sealed record OperationSpec(
    Delegate Source,
    OperationName Name,
    Func<Arguments, Arbitrary<object?[]>> Arguments,
    Func<object?, object?[], object?> Execute,
    bool HasGenerator
)
{
    /// <summary>Calls of operations with an equal group never overlap; null if any calls may.</summary>
    public object? Group { get; init; }

    /// <summary>Whether an instance gets at most one call of it.</summary>
    public bool RunsOnce { get; init; }
}
