namespace Wetware.Compiler.Model;

/// <summary>A range of bytes in a schema, and the declaration that it names. Editors use it.</summary>
internal readonly record struct NameUse(int Start, int End, ulong Id);
