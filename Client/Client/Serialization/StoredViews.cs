using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Wetware.Client.Serialization;

/// <summary>
/// A stored view is an auto-property that a constructor sets once, as in <c>Lines = _lines.AsReadOnly()</c>. A reader fills only
/// <c>_lines</c>, so the constructor that it calls must make the view too.
/// </summary>
internal static class StoredViews
{
    /// <summary>Returns the member whose view is in a field; null if the field holds none.</summary>
    public static Member? Find(Shape shape, FieldInfo field) =>
        Declarations.IsBacking(field) && !shape.Behavior.IsUnused(field)
            ? Array.Find(shape.Members, one =>
                one is { Role: MemberRole.Backed, IsAutomatic: true, Field: { } data }
                && !Declarations.IsBacking(data)
                && one.SourceName == Declarations.NameOf(field)
            )
            : null;

    /// <summary>Lets a complete contract refuse an object whose view does not show its field.</summary>
    public static void Require(JsonTypeInfo type, Shape shape)
    {
        foreach (var member in Declarations.FieldsOf(shape.Type).Select(field => Find(shape, field)).OfType<Member>())
        {
            type.OnDeserialized += owner =>
            {
                if (member.Field!.GetValue(owner) is { } stored && IsDetached(shape, member.Get(owner), stored))
                {
                    throw new JsonException(
                        $"{shape.Name}.{member.SourceName} would not arrive whole, because it does not show {member.Field.Name}; "
                            + $"make that view in each constructor, or write {member.SourceName} => {member.Field.Name}"
                    );
                }
            };
        }
    }

    /// <summary>A constructor with arguments may make a copy in place of a view. One without any has nothing to copy.</summary>
    private static bool IsDetached(Shape shape, object? shown, object stored)
    {
        if (shown is null || Items.IsUnassigned(shown))
        {
            return true;
        }

        var source = Items.SourceOf(shown);
        var hasOwnItems = source is Array || Items.IsFillable(source) || Items.IsImmutable(source.GetType());
        return hasOwnItems
            && !source.Equals(Items.SourceOf(stored))
            && (shape.Construction.Constructor is null || (Items.Count(source) == 0 && Items.Count(stored) > 0));
    }
}
