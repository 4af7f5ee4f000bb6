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

        static bool IsDirect(Member member) =>
            member.Field is { } field
            && MethodEffects.FieldReturnedBy(member.Getter) == field
            && (member.Setter is null || MethodEffects.FieldAssignedBy(member.Setter) == field);
    }

    /// <summary>Each computed property that shows a field with <c>[JsonInclude]</c>. Release 0.9 has stored the field under its name.</summary>
    public static (Member View, Member Field)[] ViewsOf(Shape shape) =>
        [
            .. from member in shape.Members
            where member is { IsIncluded: true, Field: not null }
            from view in shape.Members
            where
                view.Role == MemberRole.Computed
                && (shape.Of(view.Type).HasItems || MemberFinder.Fits(shape, member.Field!, view.Property!))
            where new MethodEffects(shape.Type, view.Getter).Reads.Contains(member.Field!)
            select (view, member),
        ];
}
