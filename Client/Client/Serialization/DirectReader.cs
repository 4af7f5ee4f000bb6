using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Wetware.Client.Serialization;

/// <summary>
/// The fast way to the result of an <see cref="ObjectReader"/>, for a type of auto-properties. The values go
/// straight into a blank object, and a constructor that is not plain runs on another.
/// </summary>
internal static class DirectReader
{
    /// <summary>Whether a type has no other fields than its arguments, which then need nothing but their defaults.</summary>
    public static bool HasOnlyArguments(Shape shape) =>
        !shape.HasFieldsBeside([.. shape.Construction.Arguments.OfType<Member>()])
        && Array.TrueForAll(shape.Construction.Arguments, static one => one is null or { Field: not null });

    /// <summary>Whether a message of a type can be read directly and checked afterwards.</summary>
    public static bool CanCheck(JsonTypeInfo type, Shape shape) =>
        shape.Construction is { IsChosen: true, IsPlain: false, IsInDoubt: false, TakesFields: true, Computed: not null }
        && type.OnDeserializing is null
        && !shape.Type.IsAssignableTo(typeof(IJsonOnDeserialized))
        && shape.ExtensionData is null
        && Array.TrueForAll(shape.Sent, one =>
            one is { IsOneWay: false, Field: not null }
            && (one.IsAutomatic || one.Setter is null)
            && (shape.Construction.ParameterOf(one) is not null || !(one.IsOmittedIfEmpty || Items.MayBeObserved(shape.Of(one.StoredType))))
        );

    /// <summary>Lets the objects of a contract start with the defaults of some arguments.</summary>
    public static void GiveDefaults(JsonTypeInfo type, Shape shape, IEnumerable<Member> members)
    {
        var defaults =
            from member in members
            let value = Declarations.DefaultOf(shape.Construction.ParameterOf(member))
            where member.Field!.FieldType.IsInstanceOfType(value)
            select (member.Field!, value);
        if (defaults.ToArray() is [_, ..] all)
        {
            type.CreateObject = Emitted.Blank(shape.Type, all);
        }
    }

    /// <summary>
    /// Makes a contract fail wherever an <see cref="ObjectReader"/> could have another result: if a member needs its initial value, if the
    /// constructor changes an argument, or if a collection starts with a comparer. The tolerant contract then reads that message.
    /// </summary>
    public static void AddChecks(JsonTypeInfo type, Shape shape)
    {
        var construction = shape.Construction;
        var further = Array.FindAll(shape.Sent, one => construction.ParameterOf(one) is null);
        foreach (var property in type.Properties.Where(one => Array.Exists(further, member => member.Name == one.Name)))
        {
            property.IsRequired = true;
        }

        var keepsArguments = Emitted.KeepsArguments(shape, construction.Computed!);
        var sets = Array.FindAll(further, one => Comparers.MayHave(shape.Of(one.StoredType)));
        type.OnDeserialized = Check + type.OnDeserialized;

        void Check(object owner)
        {
            var isRight = keepsArguments(owner);
            foreach (var member in sets)
            {
                var (items, comparer) = shape.Behavior.InitialItemsOf(member, owner);
                isRight &=
                    comparer is null
                    && (
                        items is null
                        || items.GetType() == member.Field!.GetValue(owner)?.GetType()
                        || !Comparers.CanHave(shape.Of(member.StoredType))
                    );
            }

            if (!isRight)
            {
                throw new JsonException($"{shape.Name} needs its constructor");
            }
        }
    }
}
