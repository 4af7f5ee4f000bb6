using FsCheck;

namespace Wetware.Linearizability.Sequential;

/// <summary>An operation of a test without a model.</summary>
/// <param name="Source">The user's function.</param>
/// <param name="Name">Shows its calls.</param>
/// <param name="Arguments">Generates and shrinks its arguments.</param>
/// <param name="Execute">Calls it on an instance, and waits for the result.</param>
/// <param name="HasGenerator">Whether the user has given the generator, so that no other arguments are allowed.</param>
internal sealed record OperationSpec(
    Delegate Source,
    OperationName Name,
    Arbitrary<object?[]> Arguments,
    Func<object?, object?[], object?> Execute,
    bool HasGenerator
);
