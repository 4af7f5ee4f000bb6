namespace Wetware.Linearizability.Sequential;

/// <summary>A test without a model, as the user has declared it.</summary>
/// <param name="Create">Creates an instance.</param>
/// <param name="Operations">Its operations.</param>
/// <param name="Invariants">What must hold after all calls. Each takes the instance and no arguments.</param>
internal sealed record ClassSpec(Func<object?> Create, OperationSpec[] Operations, OperationSpec[] Invariants);
