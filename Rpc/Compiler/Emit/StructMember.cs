using Wetware.Compiler.Model;

namespace Wetware.Compiler.Emit;

/// <summary>A field with the names of its generated members.</summary>
internal sealed record StructMember
{
    public required SchemaField Field { get; init; }

    /// <summary>The name of the property in the reader and the builder.</summary>
    public required string Name { get; init; }

    /// <summary>The name of the field's value in the generated enum <c>Which</c>; empty if the field is not in a union.</summary>
    public required string Tag { get; init; }

    /// <summary>The name of the property that tells whether the pointer is set.</summary>
    public required string Has { get; init; }

    public required string Init { get; init; }

    public required string Set { get; init; }

    public required string Adopt { get; init; }

    public required string Disown { get; init; }
}
