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
    /// <exception cref="CompileException">The schemas have errors.</exception>
    /// <exception cref="RequestException">C# cannot express the schema or the metadata.</exception>
    public (GeneratedFile File, List<CompileError> Warnings) Generate(IEnumerable<ProjectSchema> all, Func<string, byte[]?> read)
    {
        var access = Access.ToLowerInvariant();
        if (access is not ("public" or "internal"))
        {
            throw new RequestException($"the Access of {FullPath} must be public or internal, not '{Access}'");
        }

        var compiler = new SchemaCompiler(ImportFolders, [Path.GetDirectoryName(FullPath)!], read);
        var schema = compiler.Compile([FullPath]);
        var namespaces = compiler.ByName(
            all.DistinctBy(item => item.FullPath).ToDictionary(item => item.FullPath, item => item.CSharpNamespace)
        );
        var file = CodeGenerator.Generate(RequestWriter.Write(schema), new() { Access = access, NamespacesByFile = namespaces })[0];
        var missing =
            from node in schema.Nodes.Values
            where node.Kind == NodeKind.File && !namespaces.ContainsKey(node.DisplayName)
            where node.Annotations.All(annotation => annotation.Id != WellKnownIds.CSharpNamespace)
            let guess = Identifiers.NamespaceOf(node.DisplayName)
            where node.Nested.Any(type => file.Text.Contains($"global::{guess}.{type.Name}", StringComparison.Ordinal))
            select $"it needs the code of {node.DisplayName}; make that a CapnpSchema, or give it a namespace annotation";
        return (file, [.. compiler.Warnings, .. missing.Select(text => new CompileError(FullPath, 1, 1, text) { IsWarning = true })]);
    }
}
