namespace Wetware.Compiler.Model;

/// <summary>A schema file for which code is to be generated.</summary>
/// <param name="Id">The file's id.</param>
/// <param name="Path">The path that was passed to <c>capnp</c>.</param>
internal sealed record SchemaFile(ulong Id, string Path)
{
    public IReadOnlyList<NestedName> Imports { get; init; } = [];

    public IReadOnlyList<NameUse> Uses { get; init; } = [];
}
