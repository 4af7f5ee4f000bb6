using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Wetware.Client.Serialization.Released;

/// <summary>Changes the contract of one type as release 0.8 does for a message. This must never change.</summary>
internal sealed class Level9Contract(JsonTypeInfo type, Level9Shape shape)
{
    private readonly ContractEditor _editor = new(type, shape.Base, mayBeObserved: false, Conversions.Separate);
    private readonly Member[] _arguments = Array.FindAll(shape.Members, static one => one.Property?.AssociatedParameter is not null);

    private Member[] Restored => shape.Sent;

    private bool HasOtherFields => shape.Base.HasFieldsBeside(Restored);

    public void Apply()
    {
        ContractEditor.KeepOrder(type);
        if (type.Kind == JsonTypeInfoKind.Object && shape.Base.IsApplicationObject)
        {
            AddSubclasses();
            if (!type.Type.IsAbstract)
            {
                AddFactory();
                Array.ForEach(Restored, Restore);
            }
        }

        if (shape.Base is { Kind: ShapeKind.Object, Type.IsSealed: false, Info.PolymorphismOptions: null })
        {
            type.OnSerializing = RefuseSubclass + type.OnSerializing;
        }
    }

    private void RefuseSubclass(object value)
    {
        if (value.GetType() != type.Type && !value.GetType().Assembly.IsDynamic)
        {
            throw new LossException(Loss.OfSubclass(value.GetType(), shape.Base));
        }
    }

    private void AddSubclasses()
    {
        foreach (var derived in shape.Derived.Except(type.PolymorphismOptions?.DerivedTypes ?? []).ToArray())
        {
            type.PolymorphismOptions ??= new() { UnknownDerivedTypeHandling = JsonUnknownDerivedTypeHandling.FallBackToBaseType };
            type.PolymorphismOptions.DerivedTypes.Add(derived);
        }
    }

    private void AddFactory()
    {
        if (type.CreateObject is not null || !NeedsFactory())
        {
            return;
        }

        type.CreateObject = shape.Create;
        if (shape.Base.IsCreatable && HasOtherFields && shape.Base.Info!.ConstructorAttributeProvider is ConstructorInfo constructor)
        {
            type.OnDeserialized = (value => RunAgain(constructor, value)) + type.OnDeserialized;
        }
    }

    private bool NeedsFactory()
    {
        if (!shape.Base.IsCreatable)
        {
            return true;
        }

        var hidesIgnored = !RuntimeFeature.IsDynamicCodeSupported && type.Properties.Any(static one => one.Get is null);
        return !hidesIgnored
            && Array.TrueForAll(_arguments, static one => one.FindSetter() is not null)
            && (Array.Exists(_arguments, one => SurrogateOf(one) is not null) || (!HasOtherFields && Array.Exists(_arguments, MayChange)));

        bool MayChange(Member argument) => argument.Property!.AssociatedParameter!.IsMemberInitializer && shape.HasInitialValue(argument);
    }

    private void RunAgain(ConstructorInfo constructor, object value)
    {
        var read = Restored.Select(static one => one.Field).OfType<FieldInfo>().Select(field => (field, field.GetValue(value))).ToArray();
        var arguments =
            from member in _arguments
            let parameter = member.Property!.AssociatedParameter!
            where !parameter.IsMemberInitializer
            orderby parameter.Position
            select member.Get(value);
        constructor.Invoke(value, BindingFlags.DoNotWrapExceptions, null, [.. arguments], null);
        foreach (var (field, stored) in read)
        {
            field.SetValue(value, stored);
        }
    }

    private Type? SurrogateOf(Member member) => member.HasConverter ? null : Items.SurrogateOf(shape.Base.Of(member.Type));

    private void Restore(Member member)
    {
        var property = _editor.Find(member);
        var isArgument = _editor.IsArgument(member);
        var written = SurrogateOf(member) ?? member.Type;
        if (property is null || (!isArgument && written != property.PropertyType))
        {
            property = _editor.Replace(property, written, member.Name);
            property.Get = member.Get;
        }

        if (property.IsExtensionData)
        {
            return;
        }

        if (shape.HasInitialValue(member))
        {
            _editor.AlwaysWrite(property);
        }

        if (!isArgument)
        {
            AddSetter(member, property);
        }

        AddComparerName(member);
    }

    private void AddSetter(Member member, JsonPropertyInfo property)
    {
        var stored = shape.Base.Of(member.StoredType);
        var hasItems = stored.HasItems && !member.HasConverter;
        var set = member.FindSetter();
        if (hasItems && CanPopulate(member, property))
        {
            property.ObjectCreationHandling = JsonObjectCreationHandling.Populate;
            return;
        }

        if (hasItems && (member.Role != MemberRole.Settable || Comparers.CanHave(stored) || property.PropertyType != member.Type))
        {
            var mayBeObserved =
                HasOtherFields || shape.Members.Length > shape.Sent.Length || stored.Type.Namespace != "System.Collections.Generic";
            var keepsInitial = set is null || (member.Field is { IsInitOnly: true } && member.Setter is null && mayBeObserved);
            property.Set = (owner, items) => SetItems(member, owner, items, set, keepsInitial);
        }
        else if (set != member.Property?.Set)
        {
            property.Set = set;
        }
    }

    private bool CanPopulate(Member member, JsonPropertyInfo property) =>
        member is { Role: MemberRole.Filled } or { Role: MemberRole.Backed, IsAutomatic: true }
        && property.PropertyType is { Namespace: "System.Collections.Generic", IsClass: true }
        && type.Options.ReferenceHandler is null
        && shape.Base.Info!.CreateObject is not null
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
        else if (
            keepsInitial
            && initial is not null
            && Items.IsFillable(initial)
            && !ReferenceEquals(initial, shape.InitialValueOf(member))
        )
        {
            Items.Clear(initial);
            Items.Fill(initial, items);
        }
        else
        {
            var target = member.Setter is null ? member.Field?.FieldType ?? member.Type : member.Type;
            items = Comparers.Adopt(shape.Base, items, initial, Conversions.Separate);
            set?.Invoke(owner, target.IsInstanceOfType(items) ? items : Items.Convert(items, target));
        }
    }

    private void AddComparerName(Member member)
    {
        var stored = shape.Base.Of(member.StoredType);
        if (
            member.HasConverter
            || !shape.SkipsUnknownMembers
            || !(Comparers.CanHave(stored) || (stored.HasItems && Comparers.CanHave(stored.Item)))
            || shape.Base.Of(typeof(string)).Info is null
            || member.FindSetter() is not { } set
        )
        {
            return;
        }

        var initial = Comparers.Of(stored, shape.InitialValueOf(member));
        var name = _editor.Replace(null, typeof(string), member.Name + Comparers.Suffix);
        name.Order = int.MaxValue;
        name.Get = owner => Comparers.Describe(stored, member.GetStored(owner), initial);
        name.Set = (owner, names) =>
            set(owner, Comparers.Apply(stored, member.GetStored(owner), (string?)names ?? "", Conversions.Separate));
        name.ShouldSerialize = static (_, names) => names is not null;
    }
}
