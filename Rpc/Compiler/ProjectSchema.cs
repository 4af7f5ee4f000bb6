using Wetware.Compiler.Emit;
using Wetware.Compiler.Model;
using Wetware.Compiler.Naming;
using Wetware.Compiler.Request;

namespace Wetware.Compiler;

/// <summary>
/// A CapnpSchema item of MSBuild. The build step and the source generator both use this type to generate the item's code.
/// </summary>
/// <param name="FullPath">The file.</param>
/// <param name="Namespace">
/// The item's Namespace metadata, or the root namespace of its project. If it is empty, the namespace is derived from the file's name.
/// </param>
/// <param name="Access">
/// The accessibility of the generated types. Empty for the item of a referenced project, which already contains the generated code.
/// </param>
/// <param name="ImportFolders">Where imports that begin with / are looked for.</param>
internal sealed record ProjectSchema(string FullPath, string Namespace, string Access, IReadOnlyList<string> ImportFolders)
{
    public bool IsOwn => Access.Length > 0;

    /// <summary>The item's CapnpNetNames metadata: true, false or empty.</summary>
    public string NetNames { get; init; } = "";

    private bool HasNetNames =>
        NetNames.ToLowerInvariant() switch
        {
            "true" => true,
            "false" or "" => false,
            _ => throw new RequestException($"the CapnpNetNames of {FullPath} must be true or false, not '{NetNames}'"),
        };

    // A root namespace defaults to the project's name, such as my-app, which may not be a valid identifier. It is converted as the SDK's
    // templates convert it.
    private string CSharpNamespace =>
        Namespace.Length == 0
            ? Identifiers.NamespaceOf(FullPath)
            : string.Join(
                '.',
                Namespace
                    .Split('.')
                    .Select(part => string.Concat(part.Select(c => char.IsLetterOrDigit(c) ? c : '_')))
                    .Select(part => Identifiers.IsNamespace(part) ? part : "_" + part)
            );

    /// <param name="all">The items of the project and of those that it references.</param>
    /// <param name="read">Reads a file by its full path; null if there is none.</param>
    /// <param name="declared">The schema of each type that the project has generated so far. Gets those of this item.</param>
    /// <exception cref="CompileException">The schemas have errors.</exception>
    /// <exception cref="RequestException">C# cannot express the schema or the metadata.</exception>
    public (GeneratedFile File, List<CompileError> Warnings) Generate(
        IEnumerable<ProjectSchema> all,
        Func<string, byte[]?> read,
        Dictionary<string, string>? declared = null
    )
    {
        var access = Access.ToLowerInvariant();
        if (access is not ("public" or "internal"))
        {
            throw new RequestException($"the Access of {FullPath} must be public or internal, not '{Access}'");
        }

        var compiler = new SchemaCompiler(ImportFolders, [Path.GetDirectoryName(FullPath)!], read);
        var schema = compiler.Compile([FullPath]);
        var items = compiler.ByName(all.DistinctBy(item => item.FullPath).ToDictionary(item => item.FullPath));
        var options = new Options
        {
            Access = access,
            NamespacesByFile = items.ToDictionary(item => item.Key, item => item.Value.CSharpNamespace),
            HasCapnpNetNames = HasNetNames,
            CapnpNetNamesByFile = items.ToDictionary(item => item.Key, item => item.Value.HasNetNames),
        };
        var file = CodeGenerator.Generate(RequestWriter.Write(schema), options)[0];
        Declare(file, declared ?? []);
        var missing =
            from node in schema.Nodes.Values
            where node.Kind == NodeKind.File && !items.ContainsKey(node.DisplayName)
            where node.Annotations.All(annotation => annotation.Id != WellKnownIds.CSharpNamespace)
            let guess = Identifiers.NamespaceOf(node.DisplayName)
            where node.Nested.Any(type => file.Text.Contains($"global::{guess}.{type.Name}", StringComparison.Ordinal))
            select $"it needs the code of {node.DisplayName}; make that a CapnpSchema, or give it a namespace annotation";
        return (file, [.. compiler.Warnings, .. missing.Select(text => new CompileError(FullPath, 1, 1, text) { IsWarning = true })]);
    }

    // The C# compiler would report each member of both types, and not the remedy.
    private void Declare(GeneratedFile file, Dictionary<string, string> declared)
    {
        foreach (var type in file.Types)
        {
            if (!declared.TryAdd(type, FullPath) && declared[type] != FullPath)
            {
                throw new RequestException(
                    $"{declared[type]} and {FullPath} both declare {type}; give their CapnpSchema items different values of Namespace, "
                        + "or CapnpNetNames=\"true\" to use $Cxx.namespace"
                );
            }
        }
    }
}
