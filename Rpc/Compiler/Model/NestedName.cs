namespace Wetware.Compiler.Model;

/// <summary>The name and id of a declaration in its scope.</summary>
internal sealed record NestedName(string Name, ulong Id);
