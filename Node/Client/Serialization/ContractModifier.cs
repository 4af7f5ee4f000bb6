using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Wetware.Client.Serialization;

/// <summary>Changes the contract of one type, so that System.Text.Json reads all that it has written.</summary>
/// <remarks>
/// A message keeps the members that System.Text.Json writes by default, so other programs can read it. A state has its private fields too,
/// no computed properties, and no rule that a value could break.
/// </remarks>
internal sealed class ContractModifier(JsonTypeInfo type, Shape shape, bool isState)
{
    private Member[] Restored => isState ? shape.Stored : shape.Sent;

    public void Apply()
    {
        if (type.Kind == JsonTypeInfoKind.Enumerable && Items.IsStack(type.Type))
        {
            type.OnDeserialized = Items.TurnOver;
        }

        if (type.Kind != JsonTypeInfoKind.Object || shape.Kind != ShapeKind.Object)
        {
            return;
        }

        var construction = new Construction(type, shape, isState);
        if (!Declarations.IsOfApplication(type.Type))
        {
            construction.ApplyToTuple();
            return;
        }

        AddSubclasses();
        if (type.Type.IsAbstract)
        {
            return;
        }

        construction.Apply();
        foreach (var member in shape.Members)
        {
            var property = type.Properties.FirstOrDefault(one => one.Name == member.Name);
            if (Restored.Contains(member))
            {
                Restore(member, property);
            }
            else if (isState && property is not null)
            {
                type.Properties.Remove(property);
            }
        }
    }

    /// <summary>Only the subclasses in this list are ever read, so a name in the JSON cannot load any other type.</summary>
    private void AddSubclasses()
    {
        if (type.Type.IsSealed || type.PolymorphismOptions is not null)
        {
            return;
        }

        foreach (var derived in shape.Derived)
        {
            type.PolymorphismOptions ??= new() { UnknownDerivedTypeHandling = JsonUnknownDerivedTypeHandling.FallBackToBaseType };
            type.PolymorphismOptions.DerivedTypes.Add(derived);
        }
    }

    private Type? SurrogateOf(Member member) =>
        member.HasConverter ? null : Items.SurrogateOf(shape.Of(isState ? member.StoredType : member.Type), isState);

    private void Restore(Member member, JsonPropertyInfo? property)
    {
        var isArgument = type.CreateObject is null && member.Property?.AssociatedParameter is not null;
        var written = SurrogateOf(member) ?? (isState ? member.StoredType : member.Type);
        if (property is null || (!isArgument && written != property.PropertyType))
        {
            property = Replace(property, written, member.Name);
            property.Get = member.Get;
        }

        if (isState && (!member.IsAutomatic || written != member.Type || member.Role == MemberRole.Backed))
        {
            property.Get = member.GetStored;
        }

        if (property.IsExtensionData)
        {
            return;
        }

        property.IsRequired &= !isState;
        var canOmit = property.ShouldSerialize is not null || type.Options.DefaultIgnoreCondition != JsonIgnoreCondition.Never;
        if (canOmit && (isState || shape.HasInitialValue(member)))
        {
            // A zero that is left out would be read as the initial value.
            property.ShouldSerialize = static (_, _) => true;
        }

        if (!isArgument)
        {
            AddSetter(member, property);
        }

        AddComparerName(member);
    }

    private void AddSetter(Member member, JsonPropertyInfo property)
    {
        var stored = shape.Of(member.StoredType);
        var hasItems = stored.HasItems && !member.HasConverter;
        if (hasItems && CanPopulate(member, property))
        {
            property.ObjectCreationHandling = JsonObjectCreationHandling.Populate;
            return;
        }

        if (isState)
        {
            property.ObjectCreationHandling = JsonObjectCreationHandling.Replace;
        }

        var set = member.FindSetter();
        if (hasItems && (member.Role != MemberRole.Settable || Comparers.CanHave(stored) || property.PropertyType != member.Type))
        {
            // A view or an event handler that the constructor has made refers to the initial collection, so that one must stay.
            var keepsInitial = set is null || (member.Field is { IsInitOnly: true } && member.Setter is null && MayBeObserved(stored));
            property.Set = (owner, items) => SetItems(member, owner, items, set, keepsInitial);
        }
        else if (set != member.Property?.Set)
        {
            property.Set = set;
        }
    }

    private bool MayBeObserved(Shape items) =>
        shape.HasFieldsBeside(Restored)
        || (!isState && shape.Members.Length > Restored.Length)
        || items.Type.Namespace != "System.Collections.Generic";

    private bool CanPopulate(Member member, JsonPropertyInfo property) =>
        member is { Role: MemberRole.Filled } or { Role: MemberRole.Backed, IsAutomatic: true }
        && property.PropertyType is { Namespace: "System.Collections.Generic", IsClass: true }
        && type.Options.ReferenceHandler is null
        && shape.Info!.CreateObject is not null
        && !type.Type.IsValueType
        && shape.InitialValueOf(member) is { } initial
        && Items.Count(initial) == 0;

    private void SetItems(Member member, object owner, object? items, Action<object, object?>? set, bool keepsInitial)
    {
        var initial = member.Field is null && (member.IsAutomatic || set is null) ? member.Get(owner) : member.Field?.GetValue(owner);
        if (items is null || ReferenceEquals(items, initial))
        {
            set?.Invoke(owner, items);
        }
        else if (keepsInitial && initial is not null && Items.IsFillable(initial) && !ReferenceEquals(initial, SampleOf(member)))
        {
            Items.Clear(initial);
            Items.Fill(initial, items);
        }
        else
        {
            var target = member.Setter is null ? member.Field?.FieldType ?? member.Type : member.Type;
            items = Comparers.Adopt(shape, items, initial);
            set?.Invoke(owner, target.IsInstanceOfType(items) ? items : Items.Convert(items, target));
        }
    }

    /// <summary>
    /// The collection of another object. If two objects start with the same one, it is a constant, and must not be filled.
    /// </summary>
    private object? SampleOf(Member member) => shape.InitialValueOf(member);

    private void AddComparerName(Member member)
    {
        var stored = shape.Of(member.StoredType);
        if (
            member.HasConverter
            || !(isState || shape.SkipsUnknownMembers)
            || !(Comparers.CanHave(stored) || (stored.HasItems && Comparers.CanHave(stored.Item)))
            || shape.Of(typeof(string)).Info is null
            || member.FindSetter() is not { } set
        )
        {
            return;
        }

        var initial = Comparers.Of(stored, shape.InitialValueOf(member));
        var name = Replace(null, typeof(string), member.Name + Comparers.Suffix);
        name.Order = int.MaxValue;
        name.Get = owner => Comparers.Describe(stored, member.GetStored(owner), initial);
        name.Set = (owner, names) => set(owner, Comparers.Apply(stored, member.GetStored(owner), (string?)names ?? ""));
        name.ShouldSerialize = static (_, names) => names is not null;
    }

    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "The type has a contract, which makes the property.")]
    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = "The type has a contract, which makes the property.")]
    private JsonPropertyInfo Replace(JsonPropertyInfo? old, Type written, string name)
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
}
