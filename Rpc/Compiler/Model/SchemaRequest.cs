namespace Wetware.Compiler.Model;

/// <summary>A whole CodeGeneratorRequest.</summary>
/// <param name="Nodes">All declarations by id, including those of imported files that the requested ones use.</param>
/// <param name="Files">The files to generate, in the order they were given.</param>
internal sealed record SchemaRequest(IReadOnlyDictionary<ulong, SchemaNode> Nodes, IReadOnlyList<SchemaFile> Files);
