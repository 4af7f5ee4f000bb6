using System.Reflection;
using System.Text.Json.Serialization;
using Wetware.Client.Serialization.Code;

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

        var isStored =
            !earlier.Base.Type.IsAssignableTo(typeof(IJsonOnDeserialized))
            && Array.Exists(earlier.Members, one => one.Role == MemberRole.Hidden && one.Field == member.Field);
        if (!isStored || member.Role == MemberRole.Hidden || member.StoredName != member.Name)
        {
            return isStored ? member.StoredName : null;
        }

        return Declarations.DeclarationOf(member.Field!)?.GetCustomAttribute<JsonPropertyNameAttribute>()?.Name
            ?? Declarations.NameOf(member.Field!);
    }
}
