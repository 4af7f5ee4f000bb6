using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Wetware.Client.Serialization.Rule;

/// <summary>
/// The walk over declared types that checks the rule: each field is stored or marked as ignored, and each type is closed. It runs no code
/// of the application, and reads no IL.
/// </summary>
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = Declarations.Unchecked)]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = Declarations.Unchecked)]
internal sealed class TypeRule
{
    private readonly bool _isState;
    private readonly HashSet<Shape> _seen = [];
    private readonly List<string> _findings = [];

    private TypeRule(bool isState) => _isState = isState;

    /// <summary>Returns each breach of the rule, with its member and its remedy.</summary>
    /// <param name="root">The declared type.</param>
    /// <param name="isState">Whether it is a machine's state, whose dictionaries can also have objects as keys.</param>
    public static string[] Check(Shape root, bool isState)
    {
        var walk = new TypeRule(isState);
        walk.Visit(root, root.Spelling, isMember: false);
        return [.. walk._findings.Distinct(StringComparer.Ordinal)];
    }

    /// <exception cref="InvalidOperationException">There are findings. It lists them all.</exception>
    public static void Require(IEnumerable<string> findings)
    {
        if (findings.Distinct(StringComparer.Ordinal).ToArray() is [_, ..] all)
        {
            throw new InvalidOperationException($"values of these types would not arrive whole:\n- {string.Join("\n- ", all)}");
        }
    }

    private static string ExplainMissingContract(Shape shape) =>
        shape.ContractFailure is { } failure
            ? $"which System.Text.Json refuses ({failure})"
            : "which has no JSON metadata; list it with [JsonSerializable] in the JsonSerializerContext";

    /// <summary>Whether a converter has the methods that a dictionary needs for its keys.</summary>
    private static bool ConvertsNames(JsonConverter converter) =>
        converter.GetType().GetMethod(nameof(JsonConverter<>.WriteAsPropertyName))?.DeclaringType?.Assembly
        != typeof(JsonConverter).Assembly;

    /// <summary>Whether a class is an enumeration like <c>Roles.Admin</c>: only it can make its objects, and it compares references.</summary>
    private static bool HasOnlyStaticInstances(Type type) =>
        type is { IsClass: true, IsAbstract: false }
        && type.GetConstructors() is []
        && Array.Exists(type.GetFields(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic), one => one.FieldType == type)
        && !Declarations.MethodsOf(type).Any(static one => one.Name == nameof(Equals));

    private void Refuse(string place, Shape shape, string why) =>
        _findings.Add(place == shape.Spelling ? $"{place} is a type {why}" : $"{place} has the type {shape.Spelling}, {why}");

    /// <param name="shape">A declared type.</param>
    /// <param name="place">The member that has it, such as <c>Order.Lines[]</c>.</param>
    /// <param name="isMember">Whether it is the type of that member itself, and not that of an item or a case.</param>
    private void Visit(Shape shape, string place, bool isMember)
    {
        if (shape.Info is null)
        {
            Refuse(place, shape, ExplainMissingContract(shape));
        }
        else if (shape.Kind == ShapeKind.Any)
        {
            Refuse(
                place,
                shape,
                "which would come back as a JsonElement; declare the real type, or JsonElement, or mark the member with [JsonIgnore]. "
                    + $"If you cannot edit the class, {Loss.AddConverter} for it"
            );
        }
        else if (shape.HasItems)
        {
            VisitCollection(shape, place, isMember);
        }
        else if (shape.Kind == ShapeKind.Object)
        {
            VisitObject(shape, place);
        }
        else if (!shape.HasConverter)
        {
            VisitValue(shape, place);
        }
    }

    private void VisitValue(Shape shape, string place)
    {
        var isMemory = Declarations.Is(shape.Type, typeof(Memory<>), typeof(ReadOnlyMemory<>));
        if (shape.IsUnion && shape.Cases.FindAlike() is [var first, _, ..] alike)
        {
            var remedy = Array.TrueForAll(alike, static one => one.Kind == ShapeKind.Object)
                ? "mark it with [JsonUnion(TypeClassifier = typeof(JsonUnionTypeStructuralClassifier))], and give each a member of its own"
                : $"wrap {(first.Kind == ShapeKind.Object ? alike[^1] : first).Spelling} in a record";
            var names = string.Join(" and ", alike.Select(static one => one.Spelling));
            Refuse(place, shape, $"whose cases JSON cannot tell apart ({names}); {remedy}, or {Loss.AddConverter} for it");
        }
        else if (shape.IsUnion || shape.IsOption)
        {
            foreach (var part in _seen.Add(shape) ? shape.Cases.Parts : [])
            {
                Visit(part.Shape, place + part.Step, isMember: false);
            }
        }
        else if (isMemory)
        {
            Visit(shape.Of(shape.Type.GenericTypeArguments[0]), $"{place}[]", isMember: false);
        }
        else if (shape is { Type.IsValueType: true, Info.Kind: JsonTypeInfoKind.Object } && FieldRule.AreAllPublic(shape, shape.Type))
        {
            // A struct of .NET, such as a Vector2 or a Point.
            foreach (var property in _seen.Add(shape) ? shape.Info.Properties.Where(MemberFinder.IsSettable) : [])
            {
                Visit(shape.Of(property.PropertyType), $"{place}.{property.Name}", isMember: false);
            }
        }
        else if (shape is not { Kind: ShapeKind.Leaf, Info.Kind: JsonTypeInfoKind.None })
        {
            Refuse(place, shape, $"which JSON cannot read; {Loss.AddConverter} for it, or mark the member with [JsonIgnore]");
        }
    }

    private void VisitCollection(Shape shape, string place, bool isMember)
    {
        var surrogate = _isState ? Items.StoredSurrogateOf(shape) : Items.SurrogateOf(shape);
        if (!CollectionTypes.Contains(shape.Type) || !(shape.IsCreatable || (isMember && surrogate is not null)))
        {
            var plain = shape.Key is null ? $"List<{shape.Item.Spelling}>" : $"Dictionary<{shape.Key.Spelling}, {shape.Item.Spelling}>";
            Refuse(place, shape, $"which is not among the supported collections; declare it as a {plain}, or {Loss.AddConverter} for it");
            return;
        }

        if (shape.Key is { } key)
        {
            VisitKey(key, place, isInPairs: isMember && surrogate is not null && shape.Of(surrogate).Key is null);
        }

        Visit(shape.Item, $"{place}[]", isMember: false);
    }

    private void VisitKey(Shape key, string place, bool isInPairs)
    {
        var needsNames = key.HasConverter && !key.Type.IsEnum && Declarations.IsOfApplication(key.Type);
        if (isInPairs)
        {
            Visit(key, $"{place}[]", isMember: false);
        }
        else if (key.Kind != ShapeKind.Leaf || (needsNames && RuntimeFeature.IsDynamicCodeSupported && !ConvertsNames(key.Info!.Converter)))
        {
            _findings.Add(
                $"{place} has keys of the type {key.Spelling}, which JSON cannot write; "
                    + $"{Loss.AddConverter} that overrides WriteAsPropertyName and ReadAsPropertyName"
            );
        }
    }

    private void VisitObject(Shape shape, string place)
    {
        var subclasses = shape.Subclasses.Listed;
        if (shape.Type.IsAbstract && subclasses.Length == 0)
        {
            Refuse(place, shape, $"which has no known subclass; list each with AddJsonSubclass<{shape.Spelling}, T>(name)");
            return;
        }

        foreach (var subclass in subclasses.Where(one => one.DerivedType != shape.Type))
        {
            var derived = shape.Of(subclass.DerivedType);
            if (subclass.TypeDiscriminator is null && shape.Info!.TypeClassifier is null && !derived.Type.IsAbstract)
            {
                _findings.Add(
                    $"{derived.Spelling} has no name, so it would come back as a {shape.Spelling}; "
                        + $"list it with [JsonDerivedType(typeof({derived.Spelling}), \"{derived.Name}\")]"
                );
            }

            if (derived.Kind == ShapeKind.Object)
            {
                VisitMembers(derived);
            }
            else
            {
                Visit(derived, derived.Spelling, isMember: false);
            }
        }

        VisitMembers(shape);
    }

    private void VisitMembers(Shape shape)
    {
        if (shape.Type.IsAbstract || !_seen.Add(shape))
        {
            return;
        }

        if (shape.IsApplicationObject && shape.Info!.ConstructorAttributeProvider is null && HasOnlyStaticInstances(shape.Type))
        {
            _findings.Add(
                $"{shape.Spelling} has static instances, which would come back as unequal copies; "
                    + $"make it a record, or {Loss.AddConverter} that returns the instance"
            );
        }

        if (
            shape.Type.IsDefined(typeof(InlineArrayAttribute), inherit: false)
            || shape.Type.IsDefined(typeof(UnsafeValueTypeAttribute), inherit: false)
        )
        {
            _findings.Add(
                $"{shape.Spelling} is a buffer, of which JSON has only the first item; declare an array, or {Loss.AddConverter} for it"
            );
            return;
        }

        var fields = new FieldRule(shape);
        _findings.AddRange(fields.Findings);
        foreach (var (name, type) in fields.Stored)
        {
            Visit(shape.Of(type), $"{shape.Name}.{name}", shape.IsApplicationObject);
        }
    }
}
