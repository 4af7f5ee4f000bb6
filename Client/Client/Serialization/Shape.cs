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
    private bool? _holdsComparers;
    private bool? _canChange;

    public Shape(Type type, Shapes all)
    {
        _all = all;
        Type = type;
        try
        {
            Info = all.Options.TryGetTypeInfo(type, out var info) ? info : null;
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            ContractFailure = failure.Message;
        }

        Kind = FindKind();
        HasOnlyItems = CollectionTypes.HasOnlyItems(type);
        ComparerProperty = HasItems ? Items.ComparerPropertyOf(type) : null;
        _members = new(() => HasMembers ? new MemberFinder(this).Find() : [], LazyThreadSafetyMode.PublicationOnly);
    }

    public Type Type { get; }

    public string Name => Type.Name.Split('`')[0];

    /// <inheritdoc cref="Declarations.SpellingOf"/>
    public string Spelling => Declarations.SpellingOf(Type);

    /// <summary>Its unchanged contract; null if System.Text.Json has none.</summary>
    public JsonTypeInfo? Info { get; }

    /// <summary>Why System.Text.Json refuses the type or one of its parts; null if it does not.</summary>
    public string? ContractFailure { get; }

    public ShapeKind Kind { get; }

    /// <inheritdoc cref="CollectionTypes.HasOnlyItems"/>
    public bool HasOnlyItems { get; }

    /// <summary>Whether it is a collection that can have a comparer, or whose items are such collections.</summary>
    public bool HoldsComparers =>
        _holdsComparers ??= Reach(static shape => shape.HasItems ? [shape.Item] : [])
            .Exists(static one =>
                one.HasItems
                && (one.ComparerProperty is not null || one.Type.IsInterface || one.Name.StartsWith("ReadOnly", StringComparison.Ordinal))
            );

    /// <inheritdoc cref="Shapes.IsLevel10"/>
    public bool IsLevel10 => _all.IsLevel10;

    /// <summary>Whether code that gets one of its values can change that, or any of its parts.</summary>
    public bool CanChange => _canChange ??= InSnapshots().Exists(ArgumentCopy.IsMutable);

    public bool HasItems => Kind is ShapeKind.Collection or ShapeKind.Dictionary;

    /// <summary>Whether a converter of the application writes it.</summary>
    public bool HasConverter => Kind == ShapeKind.Leaf && Info!.Converter.GetType().Assembly != typeof(JsonConverter).Assembly;

    public bool HasRegisteredConverter => _all.Registered.Converts(Type);

    /// <summary>The shape of a collection's items, or of a dictionary's values.</summary>
    public Shape Item => field ??= Of(Info!.ElementType!);

    public Shape? Key => field ??= Info?.KeyType is { } key ? Of(key) : null;

    /// <summary>The shape as which a message reads a member of this type.</summary>
    public Shape InMessage => field ??= Of(Items.SurrogateOf(this) ?? Type);

    /// <summary>The shape as which a snapshot reads a member of this type.</summary>
    public Shape InSnapshot => field ??= Of(Items.StoredSurrogateOf(this) ?? Type);

    public Cases Cases => field ??= new(this);

    /// <summary>Whether it is an option of F#, in whose place JSON has its value.</summary>
    public bool IsOption => Type is { Namespace: "Microsoft.FSharp.Core", Name: "FSharpOption`1" or "FSharpValueOption`1" };

    /// <summary>Its contract lists properties, but its converter does not follow that contract.</summary>
    public bool IsFSharpUnion => Info?.Converter.GetType().Name == "FSharpUnionConverter`1";

    /// <summary>Whether it is a union of C# or F#, which System.Text.Json writes by rules of its own.</summary>
    public bool IsUnion => Info?.Kind == JsonTypeInfoKind.Union || IsFSharpUnion;

    public PropertyInfo? ComparerProperty { get; }

    /// <summary>The last comparer of such a collection that acted like the default, so that the next one is judged by its reference.</summary>
    public object? DefaultComparer { get; set; }

    public Member[] Members => _members.Value;

    /// <inheritdoc cref="Declarations.FieldsOf"/>
    public FieldInfo[] Fields => field ??= [.. Declarations.FieldsOf(Type)];

    /// <summary>Whether it is a collection that keeps its items in the order of a comparer.</summary>
    public bool IsSorted => ComparerProperty?.PropertyType.Name == typeof(IComparer<>).Name;

    /// <summary>The members that a message restores.</summary>
    public Member[] Sent =>
        field ??= Array.FindAll(Members, one => one is { Property: not null, WasOneWay: false } && CanRestore(one, one.Type));

    /// <summary>The members that a snapshot has.</summary>
    public Member[] Stored => field ??= Array.FindAll(Members, one => Kind == ShapeKind.Object && CanRestore(one, one.StoredType));

    public Subclasses Subclasses => field ??= new(this, _all);

    public JsonDerivedType[] Derived => Subclasses.All;

    public Construction Construction => field ??= new(this);

    public Behavior Behavior => field ??= _all.BehaviorOf(this);

    /// <summary>The properties of an object in a message.</summary>
    public Layout Layout => field ??= new(this);

    /// <summary>Whether System.Text.Json can make an object of this type without help.</summary>
    public bool IsCreatable => _isCreatable ??= FindCreatable();

    /// <summary>Whether values of this type can be read from JSON at all.</summary>
    public bool IsReadable =>
        Kind switch
        {
            ShapeKind.Object => !Type.IsAbstract || Derived.Length > 0,
            ShapeKind.Collection or ShapeKind.Dictionary => IsCreatable || Items.SurrogateOf(this) is not null,
            ShapeKind.Opaque when IsUnion => !Cases.AreAmbiguous,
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

    /// <summary>Whether it is a class or a struct of the application, whose members JSON has one by one.</summary>
    public bool IsApplicationObject => Kind == ShapeKind.Object && Declarations.IsOfApplication(Type);

    /// <summary>The member that takes all unknown names; null if there is none.</summary>
    public Member? ExtensionData => Array.Find(Members, static one => one.Property is { IsExtensionData: true });

    /// <summary>Whether its values can have a time. Two readings of a clock can be equal, so such a value is never taken for a constant.</summary>
    public bool HasTimes =>
        InMessages().Exists(static one => one.Name is nameof(DateTime) or nameof(DateTimeOffset) or nameof(DateOnly) or nameof(TimeOnly));

    /// <summary>Whether a snapshot with shared references can give one of its parts an id.</summary>
    public bool CanHaveIdsWithin => SnapshotParts().Any(static one => one.Kind != ShapeKind.Leaf || one.CanHaveIdsWithin);

    private bool HasMembers => (Info?.Kind == JsonTypeInfoKind.Object && !IsOption && !IsFSharpUnion) || (HasItems && Type.Name[0] != '<');

    private HashSet<string> IgnoredNames =>
        field ??= Declarations
            .FieldsOf(Type)
            .Where(static one => Declarations.IsIgnored(Declarations.DeclarationOf(one)))
            .Select(Declarations.NameOf)
            .Concat(Info!.Properties.Where(static one => one.Get is null).Select(static one => one.Name))
            .ToHashSet(StringComparer.OrdinalIgnoreCase);

    private IEnumerable<Type> SentTypes => Sent.Where(static one => !one.HasConverter).Select(static one => one.Type);

    public Shape Of(Type type) => type == Type ? this : _all.Of(type);

    /// <summary>The JSON of a value under its unchanged contract; null if that cannot write it.</summary>
    public string? TextOf(object? value) => Declarations.Try(() => JsonSerializer.Serialize(value, Info!));

    /// <summary>The collection that its unchanged contract makes without items; null if that can make none.</summary>
    public object? ReadEmpty() => Declarations.Try(() => JsonSerializer.Deserialize(Kind == ShapeKind.Dictionary ? "{}" : "[]", Info!));

    /// <summary>The shapes that a message of this type can contain, this one first.</summary>
    public List<Shape> InMessages() => Reach(static shape => shape.MessageParts());

    /// <summary>Like <see cref="InMessages"/>, without the unlisted subclasses that only earlier releases have written.</summary>
    public List<Shape> InNewMessages() => Reach(static shape => shape.PartsOf(shape.SentTypes, isClosed: true));

    /// <summary>The shapes that a snapshot of this type can contain, this one first.</summary>
    public List<Shape> InSnapshots() => Reach(static shape => shape.SnapshotParts());

    public IEnumerable<Shape> MessageParts() => PartsOf(SentTypes);

    public IEnumerable<Shape> SnapshotParts() =>
        PartsOf(Stored.Where(static one => !one.HasConverter).Select(static one => one.StoredType));

    public List<Shape> Reach(Func<Shape, IEnumerable<Shape>> partsOf)
    {
        List<Shape> found = [this];
        HashSet<Shape> seen = [this];
        for (var i = 0; i < found.Count; i++)
        {
            found.AddRange(partsOf(found[i]).Where(seen.Add));
        }

        return found;
    }

    /// <summary>Whether the type has other fields than those of some members, such as ignored ones.</summary>
    public bool HasFieldsBeside(Member[] members) => Fields.Except(members.Select(static one => one.Field)).Any();

    /// <summary>Whether the application has asked System.Text.Json to fill the initial value of a member.</summary>
    public bool Populates(Member member) =>
        (
            member.Property?.ObjectCreationHandling
            ?? Info!.PreferredPropertyObjectCreationHandling
            ?? Info.Options.PreferredObjectCreationHandling
        ) == JsonObjectCreationHandling.Populate;

    /// <summary>Whether the type knows a name in JSON, if only as a computed or ignored member.</summary>
    public bool Declares(string name) =>
        Ignores(name) || Array.Exists(Members, one => name.Equals(one.Name, StringComparison.OrdinalIgnoreCase));

    /// <summary>Whether the application drops the JSON of a name on purpose, or takes each name as extension data.</summary>
    public bool Ignores(string name) => ExtensionData is not null || HasIgnored(name);

    /// <summary>Whether a member of that name is marked as ignored.</summary>
    public bool HasIgnored(string name) => IgnoredNames.Contains(name);

    private IEnumerable<Shape> PartsOf(IEnumerable<Type> members, bool isClosed = false) =>
        Kind switch
        {
            ShapeKind.Collection => [Item],
            ShapeKind.Dictionary => [Key!, Item],
            ShapeKind.Object => members.Concat((isClosed ? Subclasses.Listed : Derived).Select(static one => one.DerivedType)).Select(Of),
            _ => Cases.Parts.Select(static one => one.Shape),
        };

    /// <summary>Whether a hidden field is of a kind that a snapshot can store, all the way down to the items of its collections.</summary>
    private bool IsStorable() => IsReadable && (Kind != ShapeKind.Opaque || IsUnion) && (!HasItems || Item == this || Item.IsStorable());

    private bool CanRestore(Member member, Type type) =>
        member.Role switch
        {
            MemberRole.Computed or MemberRole.Transient => false,
            MemberRole.Hidden => Of(type).IsStorable(),
            MemberRole.Settable when member.Property is { Set: not null } or { AssociatedParameter: not null } => true,
            _ => member.HasConverter || Of(type).IsReadable,
        };

    private ShapeKind FindKind() =>
        Info?.Kind switch
        {
            _ when Type == typeof(object) => ShapeKind.Any,
            not null when IsOption => ShapeKind.Leaf,
            JsonTypeInfoKind.Object when IsFSharpUnion => ShapeKind.Opaque,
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
            return Info!.CreateObject is not null || ReadEmpty() is not null;
        }

        var bound = Info!.Properties.Count(static one => one.AssociatedParameter is { IsMemberInitializer: false });
        return Info.CreateObject is not null
            || (Info.ConstructorAttributeProvider is ConstructorInfo constructor ? constructor.GetParameters().Length == bound : bound > 0);
    }
}
