using System.Collections;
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
    /// Whether each value of exactly these types comes back from a message, so that none needs a round trip as its proof.
    /// </summary>
    public static bool IsPlain(Shape root) => root.Reachable(isState: false).TrueForAll(IsPlainPart);

    /// <summary>Whether a message could have NaN, an infinity, or the JSON of an application's converter.</summary>
    public static bool HasFloatsOrConverters(Shape root)
    {
        // Computed members are written too.
        List<Shape> found = [root];
        for (var i = 0; i < found.Count; i++)
        {
            var shape = found[i];
            var isSafeLeaf =
                shape.Type.IsEnum
                || (
                    shape.Type is { Namespace: "System", IsGenericType: false }
                    && shape.Name is not (nameof(Double) or nameof(Single) or nameof(Half))
                );
            if (
                !(shape.HasItems || shape.Kind == ShapeKind.Object || (shape.Kind == ShapeKind.Leaf && isSafeLeaf))
                || Array.Exists(shape.Members, static one => one.HasConverter)
            )
            {
                return true;
            }

            var written = shape.Members.Where(static one => one.Property is not null).Select(one => shape.Of(one.Type));
            found = [.. found.Union(shape.Parts(isState: false)).Union(written)];
        }

        return root.Info!.Options.Converters.Count > 0;
    }

    /// <summary>A hash that changes with the names and types of the members, and with the numbers of the enums.</summary>
    public static ulong SchemaOf(Shape root, bool isState)
    {
        var all = root.Reachable(isState);
        var members =
            from shape in all
            from member in isState ? shape.Stored : shape.Members
            select $"{shape.Name}.{member.Name}:{member.StoredType}";
        return JsonDigest.Hash(string.Join(' ', members.Order(StringComparer.Ordinal).Append(EnumNames.Describe(EnumNames.Among(all)))));
    }

    /// <summary>Describes the members that may lose data, depending on their values and on what they are for.</summary>
    public static IEnumerable<string> FindRisks(Shape root, bool isState) =>
        FindRiskyMembers(root, isState).Concat(RuntimeFeature.IsDynamicCodeSupported ? [] : UnseenFields.Find(root, isState));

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

    private static IEnumerable<string> FindRiskyMembers(Shape root, bool isState) =>
        from shape in root.Reachable(isState)
        where shape.Kind == ShapeKind.Object && !shape.Type.IsAbstract
        from member in shape.Members
        let risk = FindRisk(shape, member, isState)
        where risk is not null
        select $"{shape.Name}.{member.SourceName} {risk}. If it holds no data, mark it with [JsonIgnore]";

    private static string? FindRisk(Shape owner, Member member, bool isState)
    {
        if (member.Role == MemberRole.Computed || member.HasConverter || member.Property is { IsExtensionData: true })
        {
            return null;
        }

        var isRestored = (isState ? owner.Stored : owner.Sent).Contains(member);
        if (member.Role == MemberRole.Hidden)
        {
            return isRestored || MayBeRebuilt(owner, member)
                ? null
                : "is not in the JSON; give it a public property of a type that JSON supports";
        }

        var shape = owner.Of(member.Type);
        return (shape.HasItems ? shape.Item : shape) switch
        {
            _ when !isRestored && Declarations.IsTool(member.Type) => null,
            _ when shape.HasUnwritableKeys(isState) =>
                $"has keys of the type {shape.Key!.Name}, which JSON cannot write; use another type, or add a JsonConverter",
            { Kind: ShapeKind.Any } => "has the type object, so it comes back as a JsonElement; declare its real type, or JsonElement",
            { IsReadable: false } item => $"has the type {item.Name}, which JSON cannot read; use another type, or add a JsonConverter",
            _ => null,
        };
    }

    private static bool MayBeRebuilt(Shape owner, Member hidden) =>
        hidden.IsNamedAsCache
        || owner.SetsHiddenFields
        || (!hidden.Field!.IsInitOnly && Declarations.DefaultOf(hidden.Type) is null && owner.InitialValueOf(hidden) is null);

    private static bool IsPlainPart(Shape shape) =>
        shape.Kind switch
        {
            ShapeKind.Leaf or ShapeKind.Any => true,
            ShapeKind.Opaque => false,
            ShapeKind.Object => Array.TrueForAll(shape.Derived, static one => one.TypeDiscriminator is not null)
                && shape.Info!.PolymorphismOptions
                    is null
                        or { UnknownDerivedTypeHandling: JsonUnknownDerivedTypeHandling.FailSerialization }
                && (
                    shape.Type.IsAbstract
                        ? shape.IsReadable
                        : shape.IsCreatable
                            && Array.TrueForAll(shape.Members, one => IsPlain(shape, one))
                            && !Construction.ChangesArguments(shape)
                ),
            _ => shape.IsCreatable && !Declarations.IsOfApplication(shape.Type) && !IsOrderFragile(shape),
        };

    private static bool IsOrderFragile(Shape shape) =>
        shape.Name.Contains("Stack", StringComparison.Ordinal) || shape.Name.Contains("Sorted", StringComparison.Ordinal);

    private static bool IsPlain(Shape owner, Member member) =>
        member switch
        {
            { Role: MemberRole.Computed } => RuntimeFeature.IsDynamicCodeSupported,
            { Property.ObjectCreationHandling: JsonObjectCreationHandling.Populate } => false,

            // A hand-written constructor can change its argument. That of a positional record sets a public init property.
            { Property.AssociatedParameter: not null, Setter: not { IsPublic: true } } => member.Property.AttributeProvider
                is not MemberInfo
                || !Declarations.IsOfApplication(owner.Type),
            _ => member.IsAutomatic && owner.Sent.Contains(member),
        };
}
