using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json.Nodes;

namespace Wetware.Client.Serialization.Snapshots;

/// <summary>
/// What a walk over all objects of a state must know about a type, computed once. Such a walk reads fields and items, and calls no getter.
/// </summary>
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = Declarations.Trimmed)]
internal sealed class RawType
{
    public RawType(Shape shape)
    {
        var type = shape.Type;
        var isOwn = Declarations.IsOfApplication(type);
        var lineage = BasesOf(type);
        Shape = shape;
        IsTool = Declarations.IsTool(type) || type.IsAssignableTo(typeof(StringComparer));
        IsLeaf = type.IsPrimitive || type.IsEnum || (!isOwn && shape is { Kind: ShapeKind.Leaf, HasConverter: false, IsOption: false });
        HasItems = !IsLeaf && Array.Exists(lineage, static one => !Declarations.IsOfApplication(one) && IsSequence(one));
        IsView = Items.IsView(type);
        HasIdentity = !type.IsValueType && !type.IsArray && !IsLeaf && !IsTool && !Items.IsImmutable(type);
        var fields = HasItems ? Declarations.FieldsOf(type) : lineage.SelectMany(Declarations.OwnFieldsOf);
        Fields = IsLeaf || IsTool ? [] : [.. fields.Where(static one => !Declarations.IsIgnored(Declarations.DeclarationOf(one)))];
        NameBytes = isOwn ? Fields.Sum(static one => Declarations.NameOf(one).Length + "\"\":".Length) : 0;
        IsReadOnly = FindReadOnly(type);
    }

    public Shape Shape { get; }

    /// <summary>Whether it holds no data, like a lock, a delegate or a comparer.</summary>
    public bool IsTool { get; }

    /// <summary>Whether it is a number, an enum or another type of .NET that JSON has as one value.</summary>
    public bool IsLeaf { get; }

    /// <summary>Whether it is, or derives from, a collection of .NET. Its items then stand for the fields that .NET declares.</summary>
    public bool HasItems { get; }

    public bool IsView { get; }

    /// <summary>Whether a snapshot keeps two references to one object of this type.</summary>
    public bool HasIdentity { get; }

    /// <summary>Its fields, except for those that are marked as ignored.</summary>
    public FieldInfo[] Fields { get; }

    /// <summary>About how many bytes the names of those fields take in JSON.</summary>
    public int NameBytes { get; }

    /// <summary>Whether the fields and items of an object can never be replaced. What they refer to may still change.</summary>
    public bool IsReadOnly { get; }

    private static Type[] BasesOf(Type? type) => type is null ? [] : [type, .. BasesOf(type.BaseType)];

    private static bool IsSequence(Type type) => type.IsAssignableTo(typeof(IEnumerable));

    private bool FindReadOnly(Type type)
    {
        if (IsLeaf)
        {
            return !type.IsArray && !type.IsAssignableTo(typeof(JsonNode)) && !Declarations.Is(type, typeof(Memory<>));
        }

        if (HasItems)
        {
            return IsView || (Items.IsImmutable(type) && !type.IsNested);
        }

        // A struct is changed only through the field or the collection that holds it.
        return type.IsValueType || Array.TrueForAll(Fields, static one => one.IsInitOnly);
    }
}
