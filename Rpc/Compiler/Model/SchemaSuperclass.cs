namespace Wetware.Compiler.Model;

/// <summary>An interface that another one extends.</summary>
internal sealed record SchemaSuperclass(ulong Id, SchemaBrand Brand)
{
    public SchemaType Type => new(TypeKind.Interface) { TypeId = Id, Brand = Brand };
}
