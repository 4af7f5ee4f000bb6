using System.Runtime.CompilerServices;

namespace Wetware.Compiler.Model;

/// <summary>The type arguments of a reference, for a declaration and its enclosing declarations.</summary>
internal sealed record SchemaBrand(IReadOnlyList<BrandScope> Scopes)
{
    /// <summary>No type arguments: all type parameters are AnyPointer.</summary>
    public static SchemaBrand None { get; } = new([]);

    /// <summary>
    /// The number of scopes plus the sizes of their type arguments. It is capped at <c>int.MaxValue</c>, so that sums cannot overflow.
    /// </summary>
    public long Size { get; } = Math.Min(int.MaxValue, Scopes.Sum(scope => 1 + scope.Bindings.Sum(type => type?.Size ?? 0)));

    public int Depth { get; } = Scopes.SelectMany(scope => scope.Bindings).Max(type => type?.Depth) ?? 0;

    /// <summary>The arguments for one declaration; null if the reference does not contain any.</summary>
    public BrandScope? Find(ulong scopeId)
    {
        foreach (var scope in Scopes)
        {
            if (scope.ScopeId == scopeId)
            {
                return scope;
            }
        }

        return null;
    }

    /// <summary>Replaces the type parameters in a type by these type arguments.</summary>
    public SchemaType Substitute(SchemaType type)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        switch (type.Kind)
        {
            case TypeKind.List when type.Element is not null:
                return type with { Element = Substitute(type.Element) };
            case TypeKind.Enum or TypeKind.Struct or TypeKind.Interface:
                return type with { Brand = Substitute(type.Brand) };
            case TypeKind.AnyPointer when type.Any == AnyKind.Parameter:
                var scope = Find(type.ParameterScope);
                return scope is null ? new SchemaType(TypeKind.AnyPointer)
                    : scope.Inherit ? type
                    : (type.ParameterIndex < scope.Bindings.Count ? scope.Bindings[type.ParameterIndex] : null)
                        ?? new SchemaType(TypeKind.AnyPointer);
            default:
                return type;
        }
    }

    /// <summary>Replaces the type parameters in another list of type arguments by these type arguments.</summary>
    public SchemaBrand Substitute(SchemaBrand inner)
    {
        var scopes = new List<BrandScope>();
        foreach (var scope in inner.Scopes)
        {
            if (!scope.Inherit)
            {
                scopes.Add(scope with { Bindings = [.. scope.Bindings.Select(b => b is null ? null : Substitute(b))] });
            }
            else if (Find(scope.ScopeId) is { } bound)
            {
                scopes.Add(bound);
            }
        }

        return new SchemaBrand(scopes);
    }
}
