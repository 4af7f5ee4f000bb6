namespace Wetware.Wasm.Binary;

/// <summary>An import that a module declares. The kind determines which other field is used.</summary>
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
