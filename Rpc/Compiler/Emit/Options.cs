namespace Wetware.Compiler.Emit;

/// <summary>The options from the command line.</summary>
internal sealed record Options
{
    public static Options Default { get; } = new();

    /// <summary>The folder for the output. <c>capnp</c> starts its plugins in the requested folder.</summary>
    public string Output { get; init; } = ".";

    /// <summary>The namespace of files that do not set their own; null for none.</summary>
    public string? Namespace { get; init; }

    /// <summary>Namespaces for individual files. Each key is a suffix of a file's path.</summary>
    public IReadOnlyDictionary<string, string> NamespacesByFile { get; init; } = new Dictionary<string, string>(StringComparer.Ordinal);

    /// <summary>Whether the annotations that Capnp.Net.Runtime honours choose the names.</summary>
    public bool HasCapnpNetNames { get; init; }

    /// <summary>Overrides <see cref="HasCapnpNetNames"/> for individual files, by their names in the request.</summary>
    public IReadOnlyDictionary<string, bool> CapnpNetNamesByFile { get; init; } = new Dictionary<string, bool>(StringComparer.Ordinal);

    /// <summary>The accessibility of the types: public or internal.</summary>
    public string Access { get; init; } = "public";

    /// <summary>Where imports that begin with / are looked for.</summary>
    public IReadOnlyList<string> ImportFolders { get; init; } = [];

    /// <summary>Folder prefixes that are removed from the paths of the schemas.</summary>
    public IReadOnlyList<string> SourcePrefixes { get; init; } = [];

    /// <summary>The schemas to compile. If there are none, a CodeGeneratorRequest is read from standard input.</summary>
    public IReadOnlyList<string> Schemas { get; init; } = [];
}
