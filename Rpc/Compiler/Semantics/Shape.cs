using Wetware.Compiler.Layout;
using Wetware.Compiler.Model;
using Wetware.Compiler.Syntax;

namespace Wetware.Compiler.Semantics;

/// <summary>
/// A struct, a group or a field with its layout. It contains no default values, so computing a default or a constant can use the layout
/// without a circular dependency.
/// </summary>
internal sealed class Shape(Declaration syntax, Shape? parent, ISpace space)
{
    public Declaration Syntax => syntax;

    public Shape? Parent => parent;

    public ISpace Space => space;

    public StructSpace Sections => parent?.Sections ?? (StructSpace)space;

    public int CodeOrder { get; init; }

    public bool InUnion { get; init; }

    public ushort Discriminant { get; private set; } = SchemaField.NoDiscriminant;

    public int DiscriminantCount { get; private set; }

    public UnionSpace? Union { get; set; }

    /// <summary>The type of a field; null for a struct or a group.</summary>
    public SchemaType? Type { get; set; }

    public int Offset { get; set; }

    /// <summary>The fields and groups, in the order of their lowest ordinals.</summary>
    public OrderedDictionary<string, Shape> Fields { get; } = [];

    /// <summary>
    /// Adds this shape to its parent's fields, and likewise the parent to its own parent. Stops at a shape that was already added.
    /// </summary>
    public void Enlist()
    {
        if (parent is not null && parent.Fields.TryAdd(syntax.Name, this))
        {
            Discriminant = InUnion ? (ushort)parent.DiscriminantCount++ : Discriminant;
            parent.Enlist();
        }
    }
}
