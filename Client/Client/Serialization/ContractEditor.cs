using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Wetware.Client.Serialization;

/// <summary>The changes of a contract with which both messages and snapshots put a value back into its member.</summary>
/// <param name="type">The contract.</param>
/// <param name="shape">Its type.</param>
/// <param name="mayBeObserved">Whether the type has members that JSON does not restore, which could refer to a member's collection.</param>
/// <param name="conversions">Converts the collections that were read.</param>
internal sealed class ContractEditor(JsonTypeInfo type, Shape shape, bool mayBeObserved, Conversions conversions)
{
    /// <summary>Stacks are the only collections whose contracts change.</summary>
    public static void KeepOrder(JsonTypeInfo type)
    {
        if (type.Kind == JsonTypeInfoKind.Enumerable && Items.IsStack(type.Type))
        {
            type.OnDeserialized = Items.TurnOver;
        }
    }

    /// <summary>Lets a contract read the numbers that it writes as strings.</summary>
    public static void ReadQuotedNumbers(JsonTypeInfo type, Shapes shapes)
    {
        if (shapes.IsLevel10 || type.Kind != JsonTypeInfoKind.Object)
        {
            return;
        }

        if (Readable(type.NumberHandling ?? type.Options.NumberHandling) is { } all)
        {
            type.NumberHandling = all;
        }

        foreach (var property in type.Properties)
        {
            property.NumberHandling = Readable(property.NumberHandling) ?? property.NumberHandling;
        }

        static JsonNumberHandling? Readable(JsonNumberHandling? numbers) =>
            (numbers & JsonNumberHandling.WriteAsString) > 0 ? numbers | JsonNumberHandling.AllowReadingFromString : null;
    }

    /// <summary>Makes a tuple or a pair without its constructor, whose arguments can have no ids.</summary>
    public static void SetFieldsOfTuple(JsonTypeInfo type)
    {
        var fields = Declarations.OwnFieldsOf(type.Type);
        if (type.CreateObject is null && fields.Length > 0)
        {
            type.CreateObject = () => Declarations.Blank(type.Type);
            foreach (var property in type.Properties)
            {
                property.Set = fields.Single(field => Declarations.IsNamedAfter(field, property.Name)).SetValue;
            }
        }
    }

    /// <summary>Leaves a property out of the JSON if its getter throws, as that of a failed result's value does.</summary>
    public static void OmitIfThrows(JsonPropertyInfo property)
    {
        var get = property.Get!;
        var should = property.ShouldSerialize;
        var none = Declarations.DefaultOf(property.PropertyType);
        property.Get = owner => Declarations.Try(() => get(owner)) ?? none;
        property.IsGetNullable |= !property.PropertyType.IsValueType;
        property.ShouldSerialize = (owner, value) =>
            (!Equals(value, none) || Declarations.Try(() => get(owner) ?? owner) is not null) && should?.Invoke(owner, value) != false;
    }

    /// <summary>
    /// Whether a member starts with an empty collection of its own, which a reader keeps. With a setter, it does so only under a comparer
    /// that tells apart whatever another one does. It may run a constructor.
    /// </summary>
    public static bool IsFilledInPlace(Shape owner, Member member) =>
        member is { IsAutomatic: true }
        && (
            member.Role == MemberRole.Backed
            || (member.Role == MemberRole.Settable && Comparers.CanHave(owner.Of(member.Type)) && !owner.IsLevel10)
        )
        && owner is { Info.CreateObject: not null, Type.IsValueType: false }
        && owner.Behavior.InitialOf(member) is { } initial
        && Items.Count(initial) == 0
        && owner.Behavior.ConstantOf(member, ReferenceEquals) is null
        && (
            member.Role == MemberRole.Backed
            || (
                Comparers.Of(owner, initial) is { } comparer
                && (comparer is ReferenceEqualityComparer || comparer.Equals(StringComparer.Ordinal))
                && owner.Stored.Count(one => ReferenceEquals(Items.Unwrap(owner.Behavior.InitialOf(one)), initial)) == 1
            )
        );

    /// <summary>Writes a zero too. One that is left out would be read as the initial value.</summary>
    public void AlwaysWrite(JsonPropertyInfo property)
    {
        if (property.ShouldSerialize is not null || type.Options.DefaultIgnoreCondition != JsonIgnoreCondition.Never)
        {
            property.ShouldSerialize = static (_, _) => true;
        }
    }

    public JsonPropertyInfo? Find(Member member) =>
        member.Property is null ? null : type.Properties.FirstOrDefault(one => one.Name == member.Name);

    public bool IsArgument(Member member) => type.CreateObject is null && member.Property?.AssociatedParameter is not null;

    /// <param name="member">The member.</param>
    /// <param name="property">Its contract.</param>
    /// <param name="mayPopulate">Whether a constructor may run now, to find out if the member starts with an empty collection.</param>
    public void AddSetter(Member member, JsonPropertyInfo property, bool mayPopulate = false)
    {
        var stored = shape.Of(member.StoredType);
        var hasItems = stored.HasItems && !member.HasConverter;
        if (hasItems && mayPopulate && CanPopulate(member, property))
        {
            property.ObjectCreationHandling = JsonObjectCreationHandling.Populate;
            return;
        }

        var set = member.FindSetter();
        var hasSetter = member.Role == MemberRole.Settable && (member.IsAutomatic || member.Setter is not null);
        if (hasItems && (!hasSetter || Comparers.CanHave(stored) || property.PropertyType != member.Type))
        {
            // A view or an event handler that the constructor has made refers to the initial collection, so that one must stay.
            var isObserved = mayBeObserved || stored.Type.Namespace != "System.Collections.Generic";
            var keepsInitial = set is null || (member.Field is { IsInitOnly: true } && member.Setter is null && isObserved);
            property.Set = (owner, items) => SetItems(member, owner, items, set, keepsInitial);
        }
        else if (set != member.Property?.Set || property.Set is null)
        {
            property.Set = set;
        }

        if (member is { Role: MemberRole.Settable, IsAutomatic: false } && property.Set is { } own)
        {
            property.Set = UnsupportedMembers.Naming($"{shape.Name}.{member.SourceName}", own);
            if (hasItems)
            {
                property.Set += (owner, items) => Narrowing.RequireKept(shape, member, owner, items);
            }
        }
    }

    /// <summary>Adds the property that names the comparers of a member's collection, if they are not those of its initial value.</summary>
    public void AddComparerName(Member member)
    {
        var stored = shape.Of(member.StoredType);
        if (
            member.HasConverter
            || !(Comparers.CanHave(stored) || (stored.HasItems && Comparers.CanHave(stored.Item)))
            || shape.Of(typeof(string)).Info is null
            || member.FindSetter() is not { } set
        )
        {
            return;
        }

        Func<object, object?> get = member.GetStored;

        // A hand-written setter has had the items already, and must not run twice.
        var field = member.IsAutomatic ? null : shape.Behavior.FieldBehind(member);
        if (field?.FieldType == member.StoredType)
        {
            (get, set) = (field.GetValue, field.SetValue);
        }

        var names = Replace(null, typeof(string), member.Name + Comparers.Suffix);
        names.Order = int.MaxValue;
        names.Get = owner => Comparers.Describe(stored, get(owner), shape.Behavior.InitialItemsOf(member, owner).Comparer);
        names.Set = (owner, text) => set(owner, Comparers.Apply(stored, get(owner), (string?)text ?? "", conversions));
        names.ShouldSerialize = static (_, text) => text is not null;
    }

    /// <summary>Adds a property, in the place of an old one unless that is null.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "The type has a contract, which makes the property.")]
    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = "The type has a contract, which makes the property.")]
    public JsonPropertyInfo Replace(JsonPropertyInfo? old, Type written, string name)
    {
        if (shape.Of(written).Kind == ShapeKind.Leaf)
        {
            // System.Text.Json needs no generated code for a property whose type is already resolved.
            _ = type.Options.GetTypeInfo(written);
        }

        var property = type.CreateJsonPropertyInfo(written, name);
        if (old is null)
        {
            type.Properties.Add(property);
        }
        else
        {
            property.Order = old.Order;
            type.Properties[type.Properties.IndexOf(old)] = property;
        }

        return property;
    }

    private bool CanPopulate(Member member, JsonPropertyInfo property) =>
        property.PropertyType is { Namespace: "System.Collections.Generic", IsClass: true }
        && type.Options.ReferenceHandler is null
        && IsFilledInPlace(shape, member);

    /// <summary>Whether other objects start with the very same collection, so that it must not be filled.</summary>
    private bool IsShared(Member member, object owner, object items) =>
        ReferenceEquals(items, Items.Unwrap(shape.Behavior.InitialItemsOf(member, owner).Items));

    private void SetItems(Member member, object owner, object? items, Action<object, object?>? set, bool keepsInitial)
    {
        var initial = member switch
        {
            { Field: { } field } => field.GetValue(owner),
            _ when set is null => member.GetKept(owner),
            _ => member.IsAutomatic ? member.Get(owner) : null,
        };
        if (items is null || ReferenceEquals(items, initial))
        {
            set?.Invoke(owner, items);
        }
        else if (keepsInitial && initial is not null && Items.IsFillable(initial) && !IsShared(member, owner, initial))
        {
            var filled = (set is null ? Conversions.Separate : conversions).Fill(initial, Comparers.Of(shape, initial), items);
            if (!ReferenceEquals(Narrowing.RequireAll(shape, member, items, filled), initial))
            {
                set!(owner, filled);
            }
        }
        else if (set is not null)
        {
            var target = member.Setter is null ? member.Field?.FieldType ?? member.Type : member.Type;
            items = Comparers.Adopt(shape, items, initial, conversions);
            set(
                owner,
                target.IsInstanceOfType(items) ? items : Narrowing.RequireAll(shape, member, items, conversions.Convert(items, target))
            );
        }
    }
}
