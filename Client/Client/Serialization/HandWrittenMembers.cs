using System.Reflection;
using Wetware.Client.Serialization.Code;

namespace Wetware.Client.Serialization;

/// <summary>Finds the members whose JSON may differ from their fields, because the application's code stands between the two.</summary>
internal static class HandWrittenMembers
{
    /// <summary>The members whose fields the application's code could change while they are stored or loaded.</summary>
    public static Member[] ShadowedOf(Shape shape)
    {
        var handWritten = Array.FindAll(shape.Stored, static one =>
            one is { Role: MemberRole.Settable, IsAutomatic: false } && !IsDirect(one)
        );
        var written = handWritten.SelectMany(one => new MethodEffects(shape.Type, one.Setter).Writes).ToHashSet();
        var callsConstructor = shape.HasFieldsBeside(shape.Loaded);
        return Array.FindAll(shape.Stored, one =>
            one is { Property.IsExtensionData: false, Field: { } field, HasConverter: false }
            && shape.Of(field.FieldType).IsReadable
            && (handWritten.Contains(one) || written.Contains(field) || (callsConstructor && shape.Construction.MayChange(one)))
        );
    }

    /// <summary>
    /// Whether a member is as good as an auto-property: its accessors only return and assign its field. A getter can show a list, an array,
    /// a set or a dictionary through an interface, because those are filled in the order in which they are enumerated.
    /// </summary>
    public static bool IsPlain(Member member) =>
        member.IsAutomatic
        || (
            member is { Role: MemberRole.Backed or MemberRole.Settable, Field.FieldType: var type }
            && IsDirect(member)
            && (
                type == member.Type
                || (member is { Role: MemberRole.Backed, Type.IsInterface: true, HasConverter: false } && KeepsOrder(type))
            )
        );

    /// <summary>Each computed property that shows a field with <c>[JsonInclude]</c>. Release 0.9 has stored the field under its name.</summary>
    public static (Member View, Member Field)[] ViewsOf(Shape shape) =>
        [
            .. from member in shape.Sent
            where member is { IsIncluded: true, IsOneWay: false, Field: not null, Property.IsExtensionData: false }
            from view in shape.Members
            where view.Role == MemberRole.Computed
            where
                shape.Of(view.Type).HasItems
                    ? new MethodEffects(shape.Type, view.Getter).Reads.Contains(member.Field!)
                    : MethodEffects.FieldReturnedBy(view.Getter) == member.Field
            select (view, member),
        ];

    /// <summary>Whether a computed property only returns another member, as <c>Amount =&gt; Total</c> does after a rename.</summary>
    public static bool IsAliasOf(Member view, Member member) =>
        view.Role == MemberRole.Computed
        && Instruction.EssenceOf(view.Getter) is [{ Argument: 0 }, { Operand: MemberInfo read }]
        && (read == member.Field || (member.Getter is { } getter && read.HasSameMetadataDefinitionAs(getter)));

    private static bool IsDirect(Member member) =>
        member.Field is { } field
        && MethodEffects.FieldReturnedBy(member.Getter) == field
        && (member.Setter is null || MethodEffects.FieldAssignedBy(member.Setter) == field);

    private static bool KeepsOrder(Type type) =>
        type.IsSZArray
        || Declarations.Is(type, typeof(List<>))
        || Declarations.Is(type, typeof(HashSet<>))
        || Declarations.Is(type, typeof(Dictionary<,>));
}
