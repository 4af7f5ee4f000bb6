namespace Wetware.Wasm.Binary;

/// <summary>
/// An import that a module declares. <c>Kind</c> determines which of <c>TypeIndex</c>, <c>Table</c>, <c>Memory</c> and <c>Global</c> is
/// set.
/// </summary>
internal sealed record ModuleImport(
    string Module,
    string Name,
    ExternKind Kind,
    uint TypeIndex,
    TableType Table,
    SizeRange Memory,
    GlobalType Global,
    int Offset
);
