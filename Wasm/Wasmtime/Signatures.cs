using Wetware.Wasm;
using Wetware.Wasmtime.Interop;

namespace Wetware.Wasmtime;

/// <summary>
/// The imports and exports of a module. A function's type is recorded only if all its parameters and results are numbers or vectors.
/// </summary>
internal sealed unsafe class Signatures
{
    private static readonly ExternKind[] s_kinds =
    [
        ExternKind.Function,
        ExternKind.Global,
        ExternKind.Table,
        ExternKind.Memory,
        ExternKind.Tag,
    ];
    private static readonly ValType[] s_types = [ValType.I32, ValType.I64, ValType.F32, ValType.F64, ValType.V128];

    // A native type is identified by comparing it with these. Asking Wasmtime for the kind of a type aborts the process if the type is a
    // vector or a typed reference.
    private static readonly nint[] s_native =
    [
        ModuleApi.NewValueType(0),
        ModuleApi.NewValueType(1),
        ModuleApi.NewValueType(2),
        ModuleApi.NewValueType(3),
        ModuleApi.NewVectorType(),
    ];

    public Signatures(nint module)
    {
        ModuleApi.Imports(module, out var imports);
        foreach (var import in imports.Items)
        {
            var type = ModuleApi.ImportType(import);
            Imports.Add(
                new Import(
                    ModuleApi.ImportModule(import)->Text,
                    ModuleApi.ImportName(import)->Text,
                    s_kinds[ModuleApi.Kind(type)],
                    Function(type)
                )
            );
        }

        ModuleApi.DeleteImports(ref imports);
        ModuleApi.Exports(module, out var exports);
        foreach (var export in exports.Items)
        {
            var (name, type) = (ModuleApi.ExportName(export)->Text, ModuleApi.ExportType(export));
            if (Function(type) is { } function)
            {
                Functions[name] = function;
            }
            else if (s_kinds[ModuleApi.Kind(type)] == ExternKind.Memory && (Memory is null || name == "memory"))
            {
                Memory = name;
            }
        }

        ModuleApi.DeleteExports(ref exports);
    }

    public List<Import> Imports { get; } = [];

    public Dictionary<string, FunctionType> Functions { get; } = [with(StringComparer.Ordinal)];

    /// <summary>The name of the memory that the host sees; null if none is exported.</summary>
    public string? Memory { get; }

    private static FunctionType? Function(nint external) =>
        ModuleApi.AsFunction(external) is var type and not 0
        && Values(ModuleApi.Parameters(type)->Items) is { } parameters
        && Values(ModuleApi.Results(type)->Items) is { } results
            ? new FunctionType(parameters, results)
            : null;

    private static ValType[]? Values(ReadOnlySpan<nint> native)
    {
        var types = new ValType[native.Length];
        for (var i = 0; i < types.Length; i++)
        {
            var type = native[i];
            var known = Array.FindIndex(s_native, other => ModuleApi.AreEqual(type, other));
            if (known < 0)
            {
                return null;
            }

            types[i] = s_types[known];
        }

        return types;
    }

    public sealed record Import(string Module, string Name, ExternKind Kind, FunctionType? Type);
}
