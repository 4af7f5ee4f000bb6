using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Wetware.Client.Serialization;

/// <summary>
/// The subclasses of a declared type, and their names in JSON. Only these are ever read, so a name in the JSON cannot load any other type.
/// </summary>
/// <remarks>
/// A subclass has the name that the application has given it, or else that of its class. If Orders.Created and Bills.Created would both be
/// "Created", they are written with their full names. Release 0.8 reads them under no other name.
/// Each is read under all its names. So a "Created" from before Bills.Created was added is the class that its snapshot lists, or else the
/// one that has its members. If both have them, it is the one that needs no further member. An optional member decides nothing, because
/// the older class may have gained it since.
/// </remarks>
internal sealed class Subclasses
{
    private readonly Shape _base;

    public Subclasses(Shape shape, Shapes all)
    {
        _base = shape;
        var declared = shape.Info?.PolymorphismOptions;
        Discriminator = declared?.TypeDiscriminatorPropertyName ?? "$type";
        var registered = shape.Kind == ShapeKind.Object ? all.Registered.DerivedFrom(shape.Type) : [];
        JsonDerivedType[] named = [.. (declared?.DerivedTypes ?? []).Concat(registered).DistinctBy(static one => one.DerivedType)];

        // An application that has chosen a fallback for unlisted subclasses has said how they are written.
        var isOpen =
            declared is null or { UnknownDerivedTypeHandling: JsonUnknownDerivedTypeHandling.FailSerialization }
            && !shape.Type.IsSealed
            && Declarations.IsOfApplication(shape.Type)
            && TakesDiscriminator(shape);
        var found = (isOpen ? all.DerivedFrom(shape.Type) : [])
            .Where(one => TakesDiscriminator(one) && !Array.Exists(named, known => known.DerivedType == one.Type))
            .ToLookup(static one => one.Type.Name, static one => one.Type);
        Namesakes = [.. found.Where(static same => same.Skip(1).Any()).SelectMany(static same => same)];
        All =
        [
            .. named,
            .. from type in found.SelectMany(static same => same)
            let isTaken = Namesakes.Contains(type) || Array.Exists(named, one => type.Name.Equals(one.TypeDiscriminator))
            select new JsonDerivedType(type, isTaken ? type.FullName! : type.Name),
        ];
        Listed = shape.Type.IsAbstract ? All : named;
    }

    /// <summary>Those that are read. Release 0.9 has also written the unlisted subclasses of a concrete class in its own assembly.</summary>
    public JsonDerivedType[] All { get; }

    /// <summary>Those that may be written: the listed ones, and those of an abstract class or an interface in its own assembly.</summary>
    public JsonDerivedType[] Listed { get; }

    /// <summary>Whether the application has said, on this type or on a base, that an unlisted subclass is written as its base.</summary>
    public bool HasFallback => Fallback is not null;

    /// <summary>The type on which it has said so.</summary>
    public Shape? Fallback =>
        Declarations
            .LineageOf(_base.Type)
            .Select(_base.Of)
            .FirstOrDefault(static one =>
                one.Info?.PolymorphismOptions is { UnknownDerivedTypeHandling: not JsonUnknownDerivedTypeHandling.FailSerialization }
            );

    /// <summary>The subclasses whose class names are not unique.</summary>
    public Type[] Namesakes { get; }

    /// <summary>The JSON property that has the name.</summary>
    public string Discriminator { get; }

    /// <param name="type">The contract.</param>
    /// <param name="isClosed">Whether it gets only the listed subclasses, and gives any other to the base, whose guard refuses it.</param>
    public void AddTo(JsonTypeInfo type, bool isClosed)
    {
        var subclasses = isClosed ? Listed : All;
        if (subclasses.Length == 0)
        {
            return;
        }

        var options = type.PolymorphismOptions ??= new();
        if (options.UnknownDerivedTypeHandling == JsonUnknownDerivedTypeHandling.FailSerialization)
        {
            // The nearest ancestor is ambiguous among interfaces.
            options.UnknownDerivedTypeHandling =
                isClosed || Array.Exists(All, static one => one.DerivedType.IsInterface)
                    ? JsonUnknownDerivedTypeHandling.FallBackToBaseType
                    : JsonUnknownDerivedTypeHandling.FallBackToNearestAncestor;
        }

        options.DerivedTypes.Clear();
        Array.ForEach(subclasses, options.DerivedTypes.Add);
    }

    /// <summary>Returns the type that the application's classifier gives the object at a reader; null if it has no classifier.</summary>
    public Shape? Classify(Utf8JsonReader reader) => _base.Info!.TypeClassifier?.Invoke(ref reader) is { } type ? _base.Of(type) : null;

    /// <summary>Returns the subclass that an object's JSON names by any of its names; null if there is none.</summary>
    /// <param name="name">The name.</param>
    /// <param name="json">The object.</param>
    /// <param name="wasKnown">Whether the writer had a class, if it has listed its classes.</param>
    /// <exception cref="JsonException">Several have that name, and neither the writer's list nor the members tell them apart.</exception>
    public JsonDerivedType? Find(string name, JsonElement json, Predicate<Type>? wasKnown = null)
    {
        if (Array.Find(All, one => $"{one.TypeDiscriminator}" == name) is { DerivedType: not null } exact)
        {
            return exact;
        }

        // Newtonsoft.Json adds the assembly after a comma.
        var same = Array.FindAll(All, one => one.TypeDiscriminator is not null && IsNameOf(one.DerivedType, name));
        if (same.Length > 1 && wasKnown is not null && Array.FindAll(same, one => wasKnown(one.DerivedType)) is [var known])
        {
            return known;
        }

        var fitting = same.Length > 1 ? Array.FindAll(same, one => HasMembersOf(json, _base.Of(one.DerivedType))) : same;
        if (fitting.Length > 1)
        {
            fitting = Array.FindAll(fitting, one => !LacksMemberOf(json, _base.Of(one.DerivedType)));
        }

        if (same.Length > 1 && fitting.Length != 1)
        {
            throw new JsonException(
                $"'{name}' could be {string.Join(" or ", same.Select(static one => one.DerivedType.FullName))}; "
                    + $"register the older one with AddJsonSubclass<{_base.Spelling}, T>(\"{name}\")"
            );
        }

        return fitting.Length == 1 ? fitting[0] : null;
    }

    /// <summary>Whether JSON names a class by its name, by its full name, or like Newtonsoft.Json with its assembly too.</summary>
    public static bool IsNameOf(Type type, string name) =>
        name == type.Name || name == type.FullName || name.StartsWith($"{type.FullName},", StringComparison.Ordinal);

    private static bool HasMembersOf(JsonElement json, Shape shape) =>
        json.EnumerateObject().All(one => one.Name.AsSpan().ContainsAny('$', ':') || shape.Declares(one.Name));

    private static bool LacksMemberOf(JsonElement json, Shape shape) =>
        Array.Exists(shape.Layout.Slots, slot =>
            slot is { Needs: not JsonTokenType.None, Member.Property.IsExtensionData: false }
            && !json.EnumerateObject().Any(one => one.Name.Equals(slot.Member.Name, StringComparison.OrdinalIgnoreCase))
        );

    /// <summary>In a polymorphic type, System.Text.Json reserves the discriminator, and the names that start with a dollar sign.</summary>
    private bool TakesDiscriminator(Shape shape) =>
        shape.Kind == ShapeKind.Object && !shape.Info!.Properties.Any(one => one.Name.StartsWith('$') || one.Name == Discriminator);
}
