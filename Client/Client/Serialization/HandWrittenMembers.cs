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

    /// <summary>The computed members that read a private field, other than a cache which they fill themselves.</summary>
    public static Member[] ShowingOf(Shape shape) =>
        Array.FindAll(shape.Members, member =>
            member is { Property: not null, IsOneWay: false }
            && !shape.Sent.Contains(member)
            && new MethodEffects(shape.Type, member.Getter) is var effects
            && Array.Exists(shape.Members, one =>
                one.Role == MemberRole.Hidden && effects.Reads.Contains(one.Field!) && !effects.Writes.Contains(one.Field!)
            )
        );
}
