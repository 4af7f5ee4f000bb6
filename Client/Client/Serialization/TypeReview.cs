using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using Wetware.Client.Serialization.Code;

namespace Wetware.Client.Serialization;

/// <summary>What the declarations alone say about a type, before any value is known.</summary>
internal static class TypeReview
{
    public const string Exemption = "If it holds no state, mark it with [JsonIgnore]";

    /// <summary>
    /// Whether a type is plain data: a message has each of its fields, and no code of the application stands between the two. Its members
    /// have shapes of their own.
    /// </summary>
    public static bool IsPlain(Shape shape) =>
        shape.Kind switch
        {
            ShapeKind.Leaf => Array.TrueForAll(shape.Cases.Parts, static one => one.Shape.Kind == ShapeKind.Leaf),
            ShapeKind.Any => true,
            ShapeKind.Opaque => false,
            ShapeKind.Object when shape.Type.IsAbstract => shape.IsReadable,
            ShapeKind.Object => shape.IsCreatable
                && Array.TrueForAll(shape.Derived, static one => one.TypeDiscriminator is not null)
                && Array.TrueForAll(shape.Members, one => IsPlain(shape, one)),
            _ => shape.IsCreatable && !Declarations.IsOfApplication(shape.Type) && !Items.IsOrderFragile(shape.Type),
        };

    /// <summary>Whether a converter, or a constructor without IL, takes part in a type's JSON.</summary>
    public static bool HasUnseenCode(Shape shape) =>
        shape.HasConverter
        || Array.Exists(shape.Members, static one => one.HasConverter && !EnumNames.TakesNames(one.Property!.CustomConverter!))
        || (!RuntimeFeature.IsDynamicCodeSupported && shape.IsApplicationObject && shape.Construction.Arguments.Length > 0);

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

    /// <summary>Describes the members of a message whose types JSON does not bring back.</summary>
    public static IEnumerable<string> FindMessageRisks(List<Shape> parts) =>
        FindRisks(parts, static (owner, member) =>
            member.Property is null || member.IsOneWay ? null : FindRisk(owner, member, Items.SurrogateOf)
        );

    /// <summary>Describes the members of a state whose types JSON does not bring back.</summary>
    public static IEnumerable<string> FindStateRisks(List<Shape> parts) =>
        FindRisks(parts, static (owner, member) => member.Property is null ? null : FindRisk(owner, member, Items.StoredSurrogateOf));

    /// <summary>Describes the subclasses whose stored names depend on one another.</summary>
    public static IEnumerable<string> FindNamesakes(IEnumerable<Shape> all) =>
        from shape in all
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

    private static IEnumerable<string> FindRisks(List<Shape> all, Func<Shape, Member, string?> find)
    {
        var risks =
            from shape in all
            where shape.Kind == ShapeKind.Object && !shape.Type.IsAbstract
            from member in shape.Members
            let risk = find(shape, member)
            where risk is not null
            select $"{shape.Name}.{member.SourceName} {risk}";
        return risks.Concat(RuntimeFeature.IsDynamicCodeSupported ? [] : UnseenFields.Find(all));
    }

    private static string? FindRisk(Shape owner, Member member, Func<Shape, Type?> surrogateOf)
    {
        var isToolWithoutData = member.Role != MemberRole.Settable && Declarations.IsTool(member.Type);
        if (
            member.Role is MemberRole.Computed or MemberRole.Filled
            || member.HasConverter
            || member.Property!.IsExtensionData
            || isToolWithoutData
        )
        {
            return null;
        }

        // A getter over a field with another name may only show a cache.
        var shape = owner.Of(member.Type);
        if (
            member.StoredName != member.Name
            || (Declarations.IsTool(member.Type) && member.Property is { Set: null, AssociatedParameter: null })
        )
        {
            return null;
        }

        if (UnsupportedMembers.OfKeys(shape, surrogateOf(shape)) is { } keys)
        {
            return $"{keys.Problem}; {keys.Remedy}";
        }

        return (shape.HasItems ? shape.Item : shape) switch
        {
            { Kind: ShapeKind.Any } => "has the type object, so it comes back as a JsonElement; declare its real type, or JsonElement",
            { IsReadable: false, IsApplicationObject: true } item =>
                $"has the type {item.Spelling}, which has no known subclass; register one with AddJsonSubclass",
            { IsReadable: false } item =>
                $"has the type {(shape.IsReadable ? item : shape).Spelling}, which JSON cannot read; {Loss.AddConverter} for it",
            _ => null,
        };
    }

    private static bool IsPlain(Shape owner, Member member) =>
        member switch
        {
            // Without metadata, or in a base class of .NET, any getter can hide a field.
            { Role: MemberRole.Computed } => RuntimeFeature.IsDynamicCodeSupported
                && Declarations.IsOfApplication(member.Getter?.DeclaringType ?? owner.Type),
            { IsOneWay: true } => true,
            { Property.ObjectCreationHandling: JsonObjectCreationHandling.Populate } => false,
            { Property.AssociatedParameter: not null } when !owner.IsApplicationObject => true,
            _ => member.IsAutomatic && owner.Sent.Contains(member) && !owner.Construction.MayChange(member),
        };
}
