namespace Wetware.Compiler.Model;

/// <summary>
/// The type arguments for one generic declaration. A brand (all type arguments of a reference to a type) has one such entry for each
/// generic declaration that a reference passes through.
/// </summary>
/// <param name="ScopeId">The id of the generic declaration.</param>
/// <param name="Inherit">Whether the arguments are the type parameters themselves, because the reference is inside the declaration.</param>
/// <param name="Bindings">
/// The type arguments, if <c>Inherit</c> is false. Null means that an argument is not bound, so it is AnyPointer.
/// </param>
internal sealed record BrandScope(ulong ScopeId, bool Inherit, IReadOnlyList<SchemaType?> Bindings);
