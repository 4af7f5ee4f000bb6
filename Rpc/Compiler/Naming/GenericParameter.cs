namespace Wetware.Compiler.Naming;

/// <summary>A type parameter of a declaration or of its enclosing declarations.</summary>
/// <param name="ScopeId">The id of the declaration that introduces it.</param>
/// <param name="Index">Its position among that declaration's type parameters.</param>
/// <param name="Name">Its C# name, without the suffixes for reader and builder.</param>
/// <param name="OfInterface">
/// Whether an interface or a method introduces it. Such a type parameter is a pair of C# type parameters everywhere, because a call writes
/// builders and returns readers. A struct's type parameter is a single one, because a reader contains readers and a builder contains
/// builders.
/// </param>
internal sealed record GenericParameter(ulong ScopeId, int Index, string Name, bool OfInterface);
