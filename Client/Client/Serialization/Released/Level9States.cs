using System.Text.Json.Serialization;

namespace Wetware.Client.Serialization.Released;

/// <summary>Chooses what a snapshot of cluster level 9 has, so that a replica of release 0.8 loads it as it would load its own.</summary>
/// <remarks>
/// That release pairs <c>Lines =&gt; _all</c> with its field only if a sample object has the collection, and otherwise looks for "_all".
/// It skips a further number or text. But a further object could be a second reference, and the ids that the snapshot then needs change
/// how that release calls constructors.
/// </remarks>
internal static class Level9States
{
    public static StoredMembers MembersOf(Level9Shape earlier)
    {
        var shape = earlier.Base;
        var members =
            from member in shape.Stored
            let name = NameOf(earlier, member) ?? (IsLeaf(member.StoredType) ? member.StoredName : null)
            where name is not null
            select (member, name);
        return new([.. members], Array.FindAll(shape.Shadowed, one => IsLeaf(one.Field!.FieldType)));

        bool IsLeaf(Type type) => shape.Of(type).Kind == ShapeKind.Leaf;
    }

    /// <summary>Returns null if that release does not store the member.</summary>
    private static string? NameOf(Level9Shape earlier, Member member)
    {
        if (
            Array.Exists(earlier.Members, one =>
                one is { Property: not null, Role: not MemberRole.Computed } && one.Property == member.Property
            )
        )
        {
            return member.Name;
        }

        var hidden = earlier.Base.Type.IsAssignableTo(typeof(IJsonOnDeserialized))
            ? null
            : Array.Find(earlier.Members, one => one.Role == MemberRole.Hidden && one.Field == member.Field);
        if (hidden is null)
        {
            return null;
        }

        return member.Role == MemberRole.Hidden || member.StoredName != member.Name ? member.StoredName : hidden.Name;
    }
}
