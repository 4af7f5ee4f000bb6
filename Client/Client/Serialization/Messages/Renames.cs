using System.Text;
using System.Text.Json;

namespace Wetware.Client.Serialization.Messages;

/// <summary>Returns the member under whose former name an object seems to have data; null if there is none.</summary>
/// <param name="json">JSON that starts with the object.</param>
/// <param name="shape">Its type.</param>
internal delegate Rename? RenameRule(ReadOnlySpan<byte> json, Shape shape);

/// <summary>The rules by which a message looks renamed.</summary>
internal static class Renames
{
    /// <summary>An object looks renamed if it has an unknown member, and lacks one that is neither nullable nor has a declared default.</summary>
    public static Rename? Find(ReadOnlySpan<byte> json, Shape shape)
    {
        if (shape.Cases.Union is { } union)
        {
            return FindInCase(json, shape, union);
        }

        var layout = shape.Layout;
        var slots = layout.Slots;
        var isPresent = slots.Length <= 256 ? stackalloc bool[slots.Length] : new bool[slots.Length];
        var reader = Layout.Open(json);
        string? gone = null;
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var found = layout.Find(ref reader, expected: 0);
            if (found < 0 && !layout.IsMetadata(ref reader))
            {
                var name = reader.GetString()!;
                found = Array.IndexOf(slots, layout.FindInAnyCase(name));
                if (found < 0 && !layout.HandlesUnknown && !shape.Ignores(name))
                {
                    gone ??= name;
                }
            }

            if (found >= 0)
            {
                isPresent[found] = true;
            }

            reader.Skip();
        }

        for (var i = 0; gone is not null && i < slots.Length; i++)
        {
            if (!isPresent[i] && slots[i].IsNeeded)
            {
                return new(shape, gone, slots[i].Member);
            }
        }

        return FindMovedView(json, shape) ?? FindShown(json, shape, layout.Aliases);
    }

    /// <summary>
    /// Release 0.9 has sent <c>Items =&gt; _list</c> as "Items". If the field has got <c>[JsonInclude]</c> since, but not that name, its
    /// data would be skipped as that of a computed property.
    /// </summary>
    public static Rename? FindMovedView(ReadOnlySpan<byte> json, Shape shape) =>
        shape.Kind == ShapeKind.Object ? FindShown(json, shape, shape.Layout.Views) : null;

    /// <summary>Finds a computed property that has data, although the member that it shows is missing.</summary>
    private static Rename? FindShown(ReadOnlySpan<byte> json, Shape shape, (Member View, Member Field)[] pairs)
    {
        foreach (var (view, field) in pairs)
        {
            if (ValueOf(json, field.Name).IsEmpty && !IsDefault(ValueOf(json, view.Name)))
            {
                return new(shape, view.Name, field);
            }
        }

        return null;
    }

    /// <summary>The JSON of an object's member; empty if it has none of that name.</summary>
    private static ReadOnlySpan<byte> ValueOf(ReadOnlySpan<byte> json, string name)
    {
        var reader = Layout.Open(json);
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var isFound = name.Equals(reader.GetString(), StringComparison.OrdinalIgnoreCase);
            reader.Read();
            var start = (int)reader.TokenStartIndex;
            reader.Skip();
            if (isFound)
            {
                return json[start..(int)reader.BytesConsumed];
            }
        }

        return [];
    }

    /// <summary>Whether a getter may show this for a member that its writer has left out because it was empty.</summary>
    private static bool IsDefault(ReadOnlySpan<byte> json) =>
        json.IsEmpty || Encoding.UTF8.GetString(json) is "null" or "false" or "0" or "[]" or "{}";

    private static Rename? FindInCase(ReadOnlySpan<byte> json, Shape shape, FSharpUnion union)
    {
        var fields = union.FieldsOf(Layout.Open(json)) ?? [];
        var names = NamesOf(json);
        var gone = names.FirstOrDefault(name => !union.IsMetadata(name) && name != "ww:enums" && FSharpUnion.Find(fields, name) is null);
        var added = Array.Find(fields, one => !names.Contains(one.Name) && !one.Shape.IsOption);
        return gone is null || added is null ? null : new(shape, gone, new(added.Name, added.Name, added.Shape.Type, MemberRole.Settable));
    }

    private static HashSet<string> NamesOf(ReadOnlySpan<byte> json)
    {
        HashSet<string> names = [with(StringComparer.OrdinalIgnoreCase)];
        var reader = Layout.Open(json);
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            names.Add(reader.GetString()!);
            reader.Skip();
        }

        return names;
    }
}
