using System.Text;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Wetware.Compiler;

namespace Wetware.SourceGenerator;

/// <summary>An additional file of the project, with the metadata of its item. Only a CapnpSchema item has such metadata.</summary>
internal sealed record InputFile(
    AdditionalText Text,
    string Namespace,
    string Access,
    string NetNames,
    string ImportPath,
    string ProjectFolder
)
{
    public string FullPath => Path.GetFullPath(Text.Path);

    public bool IsRequested => Access.Length > 0;

    public ProjectSchema Item => new(FullPath, Namespace, Access, ImportFolders) { NetNames = NetNames };

    /// <summary>
    /// The import folders, resolved against the project's folder. The build separates them by '|', because a semicolon starts a comment in
    /// the .editorconfig file through which MSBuild passes metadata to the C# compiler.
    /// </summary>
    private string[] ImportFolders =>
        [.. ImportPath.Split('|', StringSplitOptions.RemoveEmptyEntries).Select(folder => Path.Combine(ProjectFolder, folder))];

    public static InputFile Of(AdditionalText text, AnalyzerConfigOptions options)
    {
        options.TryGetValue("build_property.ProjectDir", out var project);
        return new(
            text,
            Metadata("CapnpNamespace"),
            Metadata("CapnpAccess"),
            Metadata("CapnpNetNames"),
            Metadata("CapnpImportPath"),
            project ?? ""
        );

        string Metadata(string name) => options.TryGetValue("build_metadata.AdditionalFiles." + name, out var value) ? value : "";
    }

    /// <summary>
    /// The file's content. A schema comes from the editor, with unsaved changes. Any other file is read from the disk, because a schema
    /// embeds it and it need not be text.
    /// </summary>
    public byte[]? Read(CancellationToken cancellationToken) =>
        !IsRequested && !Text.Path.EndsWith(".capnp", StringComparison.Ordinal) ? SchemaCompiler.ReadFile(Text.Path)
        : Text.GetText(cancellationToken) is { } text ? Encoding.UTF8.GetBytes(text.ToString())
        : null;
}
