using System.Collections;
using System.Collections.Specialized;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;

namespace Wetware.Client.Serialization;

/// <summary>What the declarations alone say about a type, before any value is known.</summary>
internal static class TypeReview
{
    public const string Exemption = "If it holds no state, mark it with [JsonIgnore]";

    /// <summary>
    /// Whether only a copy can show that the values of a type arrive whole, because hand-written code stands between its fields and its
    /// JSON, or because its JSON chooses among cases. Its members have shapes of their own.
    /// </summary>
    public static bool NeedsReadBack(Shape shape) =>
        shape.Kind switch
        {
            ShapeKind.Any => false,
            ShapeKind.Opaque => true,
            ShapeKind.Leaf => Array.Exists(shape.Cases.Parts, static one => one.Shape.Kind != ShapeKind.Leaf),
            // Two items of a set may differ only in an ignored field.
            ShapeKind.Collection => !shape.IsLevel10
                && Narrowing.Merges(shape)
                && (shape.Item.Type.IsValueType || Declarations.HashCodeOf(shape.Item.Type) is not null)
                && shape.Item.InMessages().Exists(static one => one.IsApplicationObject && one.HasFieldsBeside(one.Sent)),
            ShapeKind.Dictionary => shape.Info!.Options.DictionaryKeyPolicy is not null,
            _ when shape.Info!.TypeClassifier is not null => true,
            _ => shape is { IsApplicationObject: true, Type.IsAbstract: false }
                && (
                    shape.Type.IsAssignableTo(typeof(IJsonOnDeserialized))
                    || shape.Construction.IsInDoubt
                    || HasEvents(shape)
                    || (shape.Construction is { CanRemake: true, IsChosen: false } && shape.HasFieldsBeside(shape.Sent))
                    || shape.Info.Options is { IgnoreReadOnlyFields: true } or { IgnoreReadOnlyProperties: true }
                    || Array.Exists(shape.Members, one => NeedsReadBack(shape, one))
                ),
        };

    /// <summary>Whether a member tells of each item that a reader adds, so that a handler could change another member.</summary>
    public static bool HasEvents(Shape shape) =>
        !shape.IsLevel10 && Array.Exists(shape.Sent, static one => one.StoredType.IsAssignableTo(typeof(INotifyCollectionChanged)));

    /// <summary>
    /// Whether a write can show that a member arrives, without reading it back. That holds for an auto-property, for a getter that shows its
    /// field, and for a single value that the constructor takes. A list, an array, a set or a dictionary can be shown through an interface,
    /// because those are filled in the order in which they are enumerated.
    /// </summary>
    public static bool IsGuarded(Shape owner, Member member) =>
        member switch
        {
            { IsAutomatic: true } => true,
            { Role: MemberRole.Backed, Field.FieldType: var type } => type == member.Type
                || (
                    !member.HasConverter
                    && (type.IsSZArray || Declarations.Is(type, typeof(List<>), typeof(HashSet<>), typeof(Dictionary<,>)))
                ),
            { Role: MemberRole.Settable, Setter: null, Field: { } field } => owner.Construction is { CanRemake: true, IsPositional: false }
                && owner.Of(field.FieldType).Kind == ShapeKind.Leaf,
            _ => false,
        };

    /// <summary>Whether a message could have NaN, an infinity, or the JSON of an application's converter.</summary>
    public static bool HasFloatsOrConverters(Shape root)
    {
        // Computed members are written too.
        var written = root.Reach(static shape =>
            shape.MessageParts().Concat(shape.Members.Where(static one => one.Property is not null).Select(one => shape.Of(one.Type)))
        );
        return root.Info!.Options.Converters.Count > 0
            || written.Exists(static shape =>
                !(shape.HasItems || shape.Kind == ShapeKind.Object || IsSafeLeaf(shape))
                || Array.Exists(shape.Members, static one => one.HasConverter)
            );

        static bool IsSafeLeaf(Shape shape) =>
            shape.Kind == ShapeKind.Leaf
            && (
                shape.Type.IsEnum
                || (
                    shape.Type is { Namespace: "System", IsGenericType: false }
                    && shape.Name is not (nameof(Double) or nameof(Single) or nameof(Half))
                )
            );
    }

    /// <summary>A hash that changes with the names and types of some members, and with the numbers of the enums.</summary>
    public static ulong SchemaOf(List<Shape> all, Func<Shape, IEnumerable<(string Name, Type Type)>> membersOf)
    {
        var members =
            from shape in all
            let cases = shape.IsUnion ? shape.Cases.Parts : []
            from member in membersOf(shape).Concat(cases.Select(static one => (Name: one.Case + one.Step, one.Shape.Type)))
            select $"{shape.Name}.{member.Name}:{member.Type}";
        return JsonDigest.Hash(string.Join(' ', members.Order(StringComparer.Ordinal).Append(EnumNames.Describe(EnumNames.Among(all)))));
    }

    /// <summary>Describes the subclasses whose stored names depend on one another.</summary>
    public static IEnumerable<string> FindNamesakes(IEnumerable<Shape> all) =>
        from shape in all
        where shape.Type.IsAbstract
        from same in shape.Subclasses.Namesakes.GroupBy(static one => one.Name)
        select $"{string.Join(" and ", same.Select(static one => one.FullName))} are stored with their full names, because both are called {same.Key}; "
            + $"give each a stable name with AddJsonSubclass<{shape.Spelling}, T>, and the older one the name \"{same.Key}\"";

    /// <exception cref="InvalidOperationException">A JSON machine has a field beside its state that can change.</exception>
    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = Declarations.Unchecked)]
    public static void RefuseOutsideState(Type machine, Type state)
    {
        var injected = machine
            .GetConstructors(Declarations.Declared)
            .SelectMany(static one => one.GetParameters())
            .Select(static one => one.ParameterType);
        var outside = Declarations
            .StateFieldsOf(machine, Declarations.Declared | BindingFlags.Static)
            .FirstOrDefault(field => CanChange(field) && (field.IsStatic || !injected.Contains(field.FieldType)));
        if (outside is not null)
        {
            throw new InvalidOperationException(
                $"{Declarations.PathOf(outside)} is outside the machine's State, so a snapshot would lose it; "
                    + $"move it into {state.Name}. {Exemption}"
            );
        }
    }

    /// <summary>Whether a field can hold changing state. A static read-only array counts as a table of constants.</summary>
    private static bool CanChange(FieldInfo field) =>
        !(field.IsInitOnly || field.IsLiteral)
        || (
            field.FieldType.IsAssignableTo(typeof(IEnumerable))
            && field.FieldType != typeof(string)
            && !(field.IsStatic && field.FieldType.IsArray)
            && field.FieldType.Namespace is not ("System.Collections.Immutable" or "System.Collections.Frozen")
            && !field.FieldType.Name.Contains("ReadOnly", StringComparison.Ordinal)
        );

    private static bool NeedsReadBack(Shape owner, Member member)
    {
        if (member.IsOneWay)
        {
            return false;
        }

        if (
            !RuntimeFeature.IsDynamicCodeSupported
            && (member.Role == MemberRole.Computed || member is { Property.AssociatedParameter: not null, Setter: null })
        )
        {
            // Under Native AOT, any getter can hide a field.
            return true;
        }

        return member.Role != MemberRole.Computed && (!IsGuarded(owner, member) || owner.Populates(member) || !owner.Sent.Contains(member));
    }
}
