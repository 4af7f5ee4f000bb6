namespace Wetware.Compiler.Model;

/// <summary>An annotation on a declaration.</summary>
internal sealed record SchemaAnnotation(ulong Id, SchemaValue Value, SchemaBrand Brand);
