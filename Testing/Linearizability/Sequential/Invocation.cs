using Wetware.Linearizability.Weaving;

namespace Wetware.Linearizability.Sequential;

/// <summary>A generated call of a test without a model.</summary>
/// <param name="Operation">The number of its operation.</param>
/// <param name="Name">Shows it.</param>
/// <param name="Arguments">Its generated arguments.</param>
internal sealed record Invocation(int Operation, OperationName Name, object?[] Arguments) : ICopied
{
    public override string ToString() => Name.With(Arguments);
}
