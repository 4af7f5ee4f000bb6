using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;

namespace Wetware.Client.Serialization;

/// <summary>
/// What is known about the constructors and accessors of a type: from its declarations, and from the objects that its constructor makes.
/// Safe for concurrent use.
/// </summary>
/// <remarks>
/// No constructor gets an invented argument. So the initial values of <c>record Basket(string Id) { List&lt;Line&gt; Lines = []; }</c> are
/// known only once there is a basket, whose id a second one can get. Below cluster level 11, a subclass answers as release 0.9 does.
/// </remarks>
internal class Behavior(Shape shape)
{
    private readonly ConcurrentDictionary<string, InitialItems> _collections = new(StringComparer.Ordinal);
    private object? _sample;

    /// <summary>Makes an object with its initial values and without a constructor; null if that is not possible.</summary>
    public virtual Func<object>? Initialize => null;

    /// <summary>The members whose fields a snapshot has beside what their hand-written accessors show.</summary>
    public Member[] Shadowed =>
        field ??= Array.FindAll(shape.Stored, one =>
            one is { Property.IsExtensionData: false, Field: { } own, HasConverter: false }
            && shape.Of(own.FieldType).IsReadable
            && IsShadowed(one)
        );

    /// <summary>Each computed property that may show the data of a member, and that member.</summary>
    public (Member View, Member Shown)[] Views =>
        field ??= [
            .. from member in shape.Sent
            where member is { IsOneWay: false, Field: not null, Property.IsExtensionData: false }
            from view in shape.Members
            where view.Role == MemberRole.Computed && MayShow(view, member)
            select (view, member),
        ];

    protected Shape Shape => shape;

    /// <summary>Tells a constant from an initial value such as a new id.</summary>
    private object? SecondSample => field ??= CreateEmpty();

    /// <summary>Runs the constructor with the members of an object. The first result serves as the sample.</summary>
    public object Remake(object owner, bool keepsIdentity = true)
    {
        var made = shape.Construction.Remake(owner, keepsIdentity);
        _sample ??= made;
        return made;
    }

    /// <summary>Returns the value that a member has if JSON lacks it, which must not be changed; null if it is unknown.</summary>
    /// <param name="member">The member.</param>
    /// <param name="owner">An object of the type, if there is one.</param>
    public virtual object? InitialOf(Member member, object? owner = null) =>
        shape.Construction.ParameterOf(member) is { } parameter
            ? Declarations.DefaultOf(shape.Construction.IsBlankStruct ? null : parameter)
            : ValueOf(member, SampleLike(owner));

    /// <summary>The initial collection of a member, with its comparer.</summary>
    public InitialItems InitialItemsOf(Member member, object owner)
    {
        if (_collections.TryGetValue(member.Name, out var known))
        {
            return known;
        }

        var items = InitialOf(member, owner);
        var found = new InitialItems(items, Comparers.Of(shape.Of(member.StoredType), items));

        // If the constructor has refused this object, the next one may still give a sample.
        var isOpen =
            _sample is null && Initialize is null && shape.Construction.CanRemake && shape.Construction.ParameterOf(member) is null;
        return isOpen ? found : _collections.GetOrAdd(member.Name, found);
    }

    /// <summary>Returns the initial value if a second object would start with an equal one; otherwise null.</summary>
    public object? ConstantOf(Member member, Func<object?, object?, bool> areEqual) =>
        (shape.Construction.CreateEmpty is null ? DeclaredInitialOf(member) : InitialOf(member)) is { } value
        && !value.Equals(Declarations.DefaultOf(member.Type))
        && areEqual(value, SecondInitialOf(member))
            ? value
            : null;

    /// <summary>Whether a member may start with anything but null or zero.</summary>
    /// <param name="member">The member.</param>
    /// <param name="owner">An object whose arguments the constructor gets; null to ask for any arguments.</param>
    public virtual bool HasInitial(Member member, object? owner = null)
    {
        var construction = shape.Construction;
        if (construction.CreateEmpty is not null || construction.IsBlankStruct)
        {
            return IsSet(InitialOf(member));
        }

        if (construction.ParameterOf(member) is null)
        {
            return owner is null || IsMade(owner);
        }

        // Note = note ?? "none" gives a value too.
        return IsSet(InitialOf(member)) || (owner is not null && IsMade(owner));

        bool IsMade(object like) =>
            construction is { CanRemake: true, IsPlain: false }
            && (Declarations.Try(() => Remake(like)) is not { } made || IsSet(ValueOf(member, made)));

        bool IsSet(object? value) => value is not null && !value.Equals(Declarations.DefaultOf(member.Type));
    }

    /// <summary>Whether the declaration of a member may allow JSON to leave it out. An initial <c>""</c> only satisfies the compiler.</summary>
    public bool IsOptional(Member member) =>
        member.Property is { IsGetNullable: true } or { ShouldSerialize: not null }
        || shape.Info!.Options.DefaultIgnoreCondition == JsonIgnoreCondition.WhenWritingDefault
        || MayThrow(member)
        || (
            member.Property!.AssociatedParameter is { IsMemberInitializer: false } parameter
                ? parameter.HasDefaultValue
                : HasInitial(member) && InitialOf(member) is not "" && !IsComputed(member)
        );

    /// <summary>Whether a getter of a collection may hand out one from within a field that JSON does not have, as in <c>_helper.Items</c>.</summary>
    /// <param name="member">The getter.</param>
    /// <param name="unpaired">The fields that are neither ignored nor have a property.</param>
    public virtual bool MayKeep(Member member, List<FieldInfo> unpaired) =>
        RuntimeFeature.IsDynamicCodeSupported
            ? Declarations
                .FieldsOf(shape.Type)
                .Any(one => (unpaired.Contains(one) || Declarations.IsIgnored(one)) && shape.Of(one.FieldType).Kind != ShapeKind.Leaf)
            : member.Type is { Namespace: "System.Collections.Generic", IsClass: true };

    /// <summary>Whether a snapshot has the field of a <see cref="Shadowed"/> member. An object that its getter returns is stored once.</summary>
    public virtual bool StoresField(Member member, object owner) =>
        shape.Of(member.Field!.FieldType).Kind == ShapeKind.Leaf || !ReferenceEquals(member.Field.GetValue(owner), member.GetKept(owner));

    /// <summary>Whether a field belongs to an auto-property that the type overrides with another.</summary>
    public virtual bool IsUnused(FieldInfo field) =>
        Declarations.OverrideOf(field, shape.Type) is { } getter && Declarations.IsGenerated(getter);

    /// <summary>The field behind a hand-written property; null if it is unknown.</summary>
    public virtual FieldInfo? FieldBehind(Member member) => member.Field;

    /// <summary>Whether a member is a constant for which JSON may have anything.</summary>
    public virtual bool IsFixed(Member member) => false;

    /// <summary>Whether the objects of a message get their stored values after their constructor has run.</summary>
    public virtual bool RestoresArguments() => true;

    /// <summary>Whether the constructor gets the members of a snapshot in any case, so that its check refuses what an older reader would misread.</summary>
    public virtual bool ConstructsStates(bool hasIds) => false;

    protected virtual object? DeclaredInitialOf(Member member) => shape.Construction.ParameterOf(member) is null ? null : InitialOf(member);

    protected virtual object? SecondInitialOf(Member member) =>
        shape.Construction.CreateEmpty is null ? DeclaredInitialOf(member) : ValueOf(member, SecondSample);

    protected virtual bool IsShadowed(Member member) => member is { Role: MemberRole.Settable, IsAutomatic: false };

    protected virtual bool MayShow(Member view, Member member) =>
        view.Type == member.Type
            ? member.IsIncluded || !member.Property!.IsGetNullable
            : member.IsIncluded && shape.Of(view.Type).HasItems && shape.Of(member.Type).Kind != ShapeKind.Leaf;

    protected virtual bool MayThrow(Member member) => false;

    protected virtual bool IsComputed(Member member) => false;

    private static object? ValueOf(Member member, object? sample) =>
        sample is null ? null : Declarations.Try(() => member.GetStored(sample));

    private object? CreateEmpty() => shape.Construction.CreateEmpty is { } create ? Declarations.Try(create) : null;

    private object? SampleLike(object? owner) =>
        _sample ??= owner is not null && shape.Construction.CanRemake ? Declarations.Try(() => Remake(owner)) : CreateEmpty();

    /// <param name="Items">The collection; null if there is none, or if it is unknown.</param>
    /// <param name="Comparer">Its comparer; null for the default.</param>
    internal sealed record InitialItems(object? Items, object? Comparer);
}
