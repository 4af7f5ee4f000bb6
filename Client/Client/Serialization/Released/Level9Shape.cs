using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Wetware.Client.Serialization.Released;

/// <summary>The members of a type as cluster level 9 sees them: from their names, and from a sample object. This must never change.</summary>
internal sealed class Level9Shape(Shape shape, Level9Messages all)
{
    public Shape Base => shape;

    public Member[] Members =>
        field ??= shape.Info?.Kind == JsonTypeInfoKind.Object || (shape.HasItems && shape.Type.Name[0] != '<') ? FindMembers() : [];

    public Member[] Sent => field ??= Array.FindAll(Members, IsSent);

    public JsonDerivedType[] Derived => field ??= FindDerived();

    public Func<object> Create => field ??= shape.Info!.CreateObject ?? EmptyArguments.FactoryOf(shape.Type);

    public bool IsReadable =>
        shape.Kind == ShapeKind.Object ? !shape.Type.IsAbstract || Derived.Length > 0 : shape.IsReadable && !shape.IsUnion;

    public bool SkipsUnknownMembers =>
        Derived
            .Select(one => shape.Of(one.DerivedType).Info)
            .Append(shape.Info)
            .All(static type =>
                type is not null
                && (type.UnmappedMemberHandling ?? type.Options.UnmappedMemberHandling) == JsonUnmappedMemberHandling.Skip
                && !type.Properties.Any(static one => one.IsExtensionData)
            );

    private object? Sample => field ??= shape.Type.IsAbstract ? null : Declarations.Try(Create);

    public Level9Shape Of(Type type) => all.ShapeOf(type);

    public object? InitialValueOf(Member member) => Sample is { } sample ? Declarations.Try(() => member.GetStored(sample)) : null;

    public bool HasInitialValue(Member member) =>
        InitialValueOf(member) is { } initial && !initial.Equals(Declarations.DefaultOf(member.Type));

    /// <summary>Whether its values are not read back.</summary>
    public bool IsPlain() => shape.Reach(one => Of(one.Type).Parts()).TrueForAll(one => Of(one.Type).IsPlainPart());

    public bool ChangesArguments()
    {
        if (shape.Info is not { CreateObject: null, ConstructorAttributeProvider: ConstructorInfo constructor })
        {
            return false;
        }

        var members = Members
            .Where(static one => one.Property?.AssociatedParameter is { IsMemberInitializer: false })
            .OrderBy(static one => one.Property!.AssociatedParameter!.Position)
            .ToArray();
        var samples = Array.ConvertAll(members, one => SampleOf(shape.Of(one.Type).Type));
        return Construct(samples) is { } once
            && Construct(once) is { } twice
            && Enumerable.Range(0, samples.Length).Any(i => samples[i] is not null && !Equals(once[i], twice[i]));

        object?[]? Construct(object?[] arguments) =>
            Declarations.Try(() =>
            {
                var made = constructor.Invoke([.. arguments]);
                return Array.ConvertAll(members, one => one.Get(made));
            });
    }

    /// <summary>Whether the order of its items depends on more than their order in JSON.</summary>
    private static bool IsOrderFragile(Type type) =>
        type.Name.Contains("Stack", StringComparison.Ordinal) || type.Name.Contains("Sorted", StringComparison.Ordinal);

    private static string SourceNameOf(JsonPropertyInfo property) => (property.AttributeProvider as MemberInfo)?.Name ?? property.Name;

    private static bool IsSettable(JsonPropertyInfo property) =>
        property is { Set: not null } or { AssociatedParameter: not null } or { AttributeProvider: PropertyInfo { SetMethod: not null } };

    /// <summary>An override of an auto-property counts too.</summary>
    private static bool IsGenerated(MethodInfo? accessor) =>
        accessor is null || Attribute.IsDefined(accessor, typeof(CompilerGeneratedAttribute));

    private static FieldInfo? Take(List<FieldInfo> unpaired, Predicate<FieldInfo> matches)
    {
        var field = unpaired.Find(matches);
        unpaired.RemoveAll(one => one == field);
        return field;
    }

    private static object? SampleOf(Type type) =>
        Type.GetTypeCode(type) switch
        {
            TypeCode.String => "abc",
            TypeCode.DateTime => DateTime.UnixEpoch,
            >= TypeCode.Boolean and <= TypeCode.Decimal when !type.IsEnum => Convert.ChangeType(
                50,
                type,
                System.Globalization.CultureInfo.InvariantCulture
            ),
            _ => null,
        };

    private IEnumerable<Shape> Parts() =>
        shape.Kind switch
        {
            ShapeKind.Object => Sent.Where(static one => !one.HasConverter)
                .Select(static one => one.Type)
                .Concat(Derived.Select(static one => one.DerivedType))
                .Select(shape.Of),
            ShapeKind.Collection or ShapeKind.Dictionary => shape.MessageParts(),
            _ => [],
        };

    private bool IsSent(Member member) =>
        member.Role switch
        {
            MemberRole.Computed or MemberRole.Hidden => false,
            MemberRole.Settable when member.Property is { Set: not null } or { AssociatedParameter: not null } => true,
            _ => member.HasConverter || Of(member.Type).IsReadable,
        };

    private Member[] FindMembers()
    {
        var unpaired = Declarations
            .FieldsOf(shape.Type)
            .Where(static field => !Declarations.IsIgnored(Declarations.DeclarationOf(field)))
            .ToList();
        var paired = shape.Info!.Properties.Select(property => (Property: property, Field: TakeByName(unpaired, property))).ToArray();
        var members = paired
            .Where(static one => one.Property.Get is not null)
            .Select(one => Describe(unpaired, one.Property, one.Field))
            .ToList();
        var names = paired.Select(static one => one.Property.Name).ToHashSet(StringComparer.OrdinalIgnoreCase);
        foreach (var field in unpaired.Where(static one => !Declarations.IsTool(one.FieldType)))
        {
            var source = Declarations.NameOf(field);
            var name = Declarations.DeclarationOf(field)?.GetCustomAttribute<JsonPropertyNameAttribute>()?.Name ?? source;
            if (!names.Add(name))
            {
                name = $"{field.DeclaringType!.Name}.{name}";
            }

            members.Add(new(name, source, field.FieldType, MemberRole.Hidden) { Field = field });
        }

        return [.. members];
    }

    private FieldInfo? TakeByName(List<FieldInfo> unpaired, JsonPropertyInfo property)
    {
        var name = SourceNameOf(property);
        var own = Take(unpaired, field => Declarations.NameOf(field) == name);
        unpaired.RemoveAll(field => Declarations.IsBacking(field) && Declarations.NameOf(field) == name);
        var canBeView = !IsSettable(property) && shape.Of(property.PropertyType).HasItems;
        return own is null || canBeView
            ? Take(unpaired, field => Declarations.IsNamedAfter(field, name) && Fits(field, property)) ?? own
            : own;
    }

    private bool Fits(FieldInfo field, JsonPropertyInfo property)
    {
        var stored = shape.Of(field.FieldType);
        var shown = shape.Of(property.PropertyType);
        return property.Get is null
            || stored == shown
            || (stored.HasItems && stored.Kind == shown.Kind && stored.Item == shown.Item && stored.Info!.KeyType == shown.Info!.KeyType);
    }

    private Member Describe(List<FieldInfo> unpaired, JsonPropertyInfo property, FieldInfo? field)
    {
        var role = MemberRole.Settable;
        if (!IsSettable(property))
        {
            var items =
                field is null && shape.Of(property.PropertyType).HasItems && Read() is { } kept && ReferenceEquals(kept, Read())
                    ? kept
                    : null;
            if (items is not null)
            {
                field = Take(unpaired, one => Fits(one, property) && ReferenceEquals(one.GetValue(Sample), items));
            }

            // The field that holds the list may have got [JsonIgnore] since the command was logged, as the rule for types asks.
            var isFilled = Array.Exists(shape.Members, one => one.Property == property && one.Role == MemberRole.Filled);
            var canFill =
                items is not null
                && property.PropertyType is { Namespace: "System.Collections.Generic", IsClass: true }
                && (unpaired.Count > 0 || isFilled || !RuntimeFeature.IsDynamicCodeSupported);
            role = canFill ? MemberRole.Filled : MemberRole.Computed;
            if (field is not null)
            {
                role = MemberRole.Backed;
            }
        }

        return new(property.Name, SourceNameOf(property), property.PropertyType, role)
        {
            Property = property,
            Field = field,
            IsAutomatic =
                property.AttributeProvider is not PropertyInfo declared
                || (IsGenerated(declared.GetMethod) && IsGenerated(declared.SetMethod))
                || (!RuntimeFeature.IsDynamicCodeSupported && field is null && role == MemberRole.Settable),
        };

        IEnumerable? Read() => Declarations.Try(() => Items.Unwrap(property.Get!(Sample!)) as IEnumerable);
    }

    /// <summary>A type with <c>[JsonDerivedType]</c> has no other subclasses, except those that the application registers.</summary>
    private JsonDerivedType[] FindDerived() =>
        shape.Info?.PolymorphismOptions is { } declared
            ? [.. declared.DerivedTypes.Concat(all.Registered.DerivedFrom(shape.Type)).DistinctBy(static one => one.DerivedType)]
            : shape.Derived;

    private bool IsPlainPart() =>
        shape.Kind switch
        {
            ShapeKind.Leaf or ShapeKind.Any => true,
            ShapeKind.Opaque => false,
            ShapeKind.Object => Array.TrueForAll(Derived, static one => one.TypeDiscriminator is not null)
                && shape.Info!.PolymorphismOptions
                    is null
                        or { UnknownDerivedTypeHandling: JsonUnknownDerivedTypeHandling.FailSerialization }
                && (shape.Type.IsAbstract ? IsReadable : shape.IsCreatable && Array.TrueForAll(Members, IsPlain) && !ChangesArguments()),
            _ => shape.IsCreatable && !Declarations.IsOfApplication(shape.Type) && !IsOrderFragile(shape.Type),
        };

    private bool IsPlain(Member member) =>
        member switch
        {
            { Role: MemberRole.Computed } => RuntimeFeature.IsDynamicCodeSupported,
            { Property.ObjectCreationHandling: JsonObjectCreationHandling.Populate } => false,
            { Property.AssociatedParameter: not null, Setter: not { IsPublic: true } } => member.Property.AttributeProvider
                is not MemberInfo
                || !Declarations.IsOfApplication(shape.Type),
            _ => member.IsAutomatic && Sent.Contains(member),
        };
}
