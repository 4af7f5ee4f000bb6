using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Wetware.Client.Serialization;

/// <summary>
/// What is known about a type: its JSON contract, its fields and its subclasses. The contracts, the comparison and the digests all read
/// this one description. Safe for concurrent use: its parts are computed on demand, because types refer to one another.
/// </summary>
internal sealed class Shape
{
    private readonly Shapes _all;
    private readonly Lazy<Member[]> _members;
    private bool? _isCreatable;

    public Shape(Type type, Shapes all)
    {
        _all = all;
        Type = type;
        Info = Declarations.Try(() => all.Options.TryGetTypeInfo(type, out var info) ? info : null);
        Kind = FindKind();
        ComparerProperty = HasItems ? Items.ComparerPropertyOf(type) : null;
        _members = new(() => HasMembers ? new MemberFinder(this).Find() : [], LazyThreadSafetyMode.PublicationOnly);
    }

    public Type Type { get; }

    public string Name => Type.Name.Split('`')[0];

    /// <summary>Its unchanged contract; null if System.Text.Json has none.</summary>
    public JsonTypeInfo? Info { get; }

    public ShapeKind Kind { get; }

    public bool HasItems => Kind is ShapeKind.Collection or ShapeKind.Dictionary;

    /// <summary>The shape of a collection's items, or of a dictionary's values.</summary>
    public Shape Item => field ??= Of(Info!.ElementType!);

    public Shape? Key => Info?.KeyType is { } key ? Of(key) : null;

    public PropertyInfo? ComparerProperty { get; }

    public Member[] Members => _members.Value;

    /// <summary>The members that a message restores.</summary>
    public Member[] Sent => field ??= Array.FindAll(Members, one => one.Role != MemberRole.Hidden && CanRestore(one, one.Type));

    /// <summary>The members that a snapshot restores.</summary>
    public Member[] Stored => field ??= Array.FindAll(Members, one => Kind == ShapeKind.Object && CanRestore(one, one.StoredType));

    /// <summary>Its subclasses, with the discriminators that the application has declared, or else with their names.</summary>
    public JsonDerivedType[] Derived => field ??= FindDerived();

    /// <summary>Makes an object with its initial values.</summary>
    public Func<object> Create => field ??= Info!.CreateObject ?? Declarations.FactoryOf(Type);

    /// <summary>An object with its initial values, which must not be changed; null if none can be made.</summary>
    public object? Sample => field ??= Type.IsAbstract ? null : Declarations.Try(Create);

    /// <summary>Whether the application's callback rebuilds the hidden fields after JSON was read.</summary>
    public bool RebuildsItself => Type.IsAssignableTo(typeof(IJsonOnDeserialized));

    /// <summary>Whether code of the application sets hidden fields while JSON is read.</summary>
    public bool SetsHiddenFields =>
        RebuildsItself || Array.Exists(Members, static one => one is { Role: MemberRole.Settable, IsAutomatic: false, Field: null });

    /// <summary>Whether System.Text.Json can make an object of this type without help.</summary>
    public bool IsCreatable => _isCreatable ??= FindCreatable();

    /// <summary>Whether values of this type can be read from JSON at all.</summary>
    public bool IsReadable =>
        Kind switch
        {
            ShapeKind.Object => !Type.IsAbstract || Derived.Length > 0,
            ShapeKind.Collection or ShapeKind.Dictionary => IsCreatable || Items.SurrogateOf(this, isState: false) is not null,
            ShapeKind.Opaque => Type.IsValueType && Info?.Kind == JsonTypeInfoKind.Object,
            _ => Kind == ShapeKind.Leaf,
        };

    /// <summary>Whether System.Text.Json skips an unknown member of this type and of its subclasses.</summary>
    public bool SkipsUnknownMembers =>
        Kind == ShapeKind.Object
        && Derived
            .Select(one => Of(one.DerivedType).Info)
            .Append(Info)
            .All(static type =>
                type is not null
                && (type.UnmappedMemberHandling ?? type.Options.UnmappedMemberHandling) == JsonUnmappedMemberHandling.Skip
                && !type.Properties.Any(static one => one.IsExtensionData)
            );

    /// <summary>The properties of an object in a message.</summary>
    public Layout Layout => field ??= new(this);

    private bool HasMembers => Info?.Kind == JsonTypeInfoKind.Object || (HasItems && Type.Name[0] != '<');

    public Shape Of(Type type) => type == Type ? this : _all.Of(type);

    /// <summary>The shapes that the JSON of this type can contain, this one first.</summary>
    public List<Shape> Reachable(bool isState)
    {
        List<Shape> found = [this];
        HashSet<Shape> seen = [this];
        for (var i = 0; i < found.Count; i++)
        {
            found.AddRange(found[i].Parts(isState).Where(seen.Add));
        }

        return found;
    }

    public IEnumerable<Shape> Parts(bool isState) =>
        Kind switch
        {
            ShapeKind.Collection => [Item],
            ShapeKind.Dictionary => [Key!, Item],
            ShapeKind.Object => (isState ? Stored : Sent)
                .Where(static one => !one.HasConverter)
                .Select(one => isState ? one.StoredType : one.Type)
                .Concat(Derived.Select(static one => one.DerivedType))
                .Select(Of),
            _ => [],
        };

    /// <summary>Whether it is a dictionary whose keys can be neither the names of JSON properties, nor the first halves of pairs.</summary>
    public bool HasUnwritableKeys(bool isState) =>
        Key?.Kind is ShapeKind.Object or ShapeKind.Opaque && Items.SurrogateOf(this, isState) is null;

    /// <summary>The value of a member in a new object.</summary>
    public object? InitialValueOf(Member member) => Sample is { } sample ? Declarations.Try(() => member.GetStored(sample)) : null;

    public bool HasInitialValue(Member member) =>
        InitialValueOf(member) is { } initial && !initial.Equals(Declarations.DefaultOf(member.Type));

    /// <summary>Whether the type has other fields than those of some members, such as ignored ones.</summary>
    public bool HasFieldsBeside(Member[] members) => Declarations.FieldsOf(Type).Except(members.Select(static one => one.Field)).Any();

    /// <summary>Whether a hidden field is of a kind that a snapshot can store, all the way down to the items of its collections.</summary>
    private bool IsStorable() => IsReadable && Kind != ShapeKind.Opaque && (!HasItems || Item == this || Item.IsStorable());

    private bool CanRestore(Member member, Type type) =>
        member.Role switch
        {
            MemberRole.Computed => false,
            MemberRole.Hidden => !RebuildsItself && Of(type).IsStorable(),
            MemberRole.Settable when member.Property is { Set: not null } or { AssociatedParameter: not null } => true,
            _ => member.HasConverter || Of(type).IsReadable,
        };

    private ShapeKind FindKind() =>
        Info?.Kind switch
        {
            _ when Type == typeof(object) => ShapeKind.Any,
            JsonTypeInfoKind.Object when Declarations.IsOfApplication(Type) || IsTuple() => ShapeKind.Object,
            JsonTypeInfoKind.Enumerable => Type.IsAssignableTo(typeof(IEnumerable)) ? ShapeKind.Collection : ShapeKind.Leaf,
            JsonTypeInfoKind.Dictionary => ShapeKind.Dictionary,
            JsonTypeInfoKind.None when !Info.Converter.GetType().Name.StartsWith("Unsupported", StringComparison.Ordinal) => ShapeKind.Leaf,
            _ => ShapeKind.Opaque,
        };

    private bool IsTuple() => Type.IsAssignableTo(typeof(ITuple)) || Declarations.Is(Type, typeof(KeyValuePair<,>));

    private bool FindCreatable()
    {
        if (HasItems)
        {
            return Declarations.Try(() => JsonSerializer.Deserialize(Kind == ShapeKind.Dictionary ? "{}" : "[]", Info!)) is not null;
        }

        var bound = Info!.Properties.Count(static one => one.AssociatedParameter is { IsMemberInitializer: false });
        return Info.CreateObject is not null
            || (Info.ConstructorAttributeProvider is ConstructorInfo constructor ? constructor.GetParameters().Length == bound : bound > 0);
    }

    private JsonDerivedType[] FindDerived()
    {
        if (Info?.PolymorphismOptions is { } declared)
        {
            return [.. declared.DerivedTypes];
        }

        if (Type.IsSealed || !Declarations.IsOfApplication(Type) || !TakesDiscriminator(this))
        {
            return [];
        }

        var named = _all.DerivedFrom(Type).Where(TakesDiscriminator).ToLookup(static one => one.Type.Name, static one => one.Type);
        return
        [
            .. named.SelectMany(static same => same.Select(one => new JsonDerivedType(one, same.Skip(1).Any() ? one.FullName! : one.Name))),
        ];

        // In a polymorphic type, System.Text.Json reserves the names that start with a dollar sign.
        static bool TakesDiscriminator(Shape shape) =>
            shape.Kind == ShapeKind.Object && !shape.Info!.Properties.Any(static one => one.Name.StartsWith('$'));
    }
}
