using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Wetware.Client.Serialization.Messages;

/// <summary>Returns the member under whose former name an object seems to have data; null if there is none.</summary>
/// <param name="json">JSON that starts with the object.</param>
/// <param name="shape">Its type.</param>
internal delegate Rename? RenameRule(ReadOnlySpan<byte> json, Shape shape);

/// <summary>The rule by which a message looks renamed.</summary>
/// <param name="contracts">Read an object that lacks a member, which then shows its initial value.</param>
internal sealed class Renames(MessageContracts contracts)
{
    /// <summary>Whether a computed property has data, although a member that it may show is missing.</summary>
    public static bool HasOnlyView(ReadOnlySpan<byte> json, Member view, Member shown) =>
        ValueOf(json, shown.Name).IsEmpty && !IsDefault(ValueOf(json, view.Name));

    /// <summary>
    /// An object looks renamed if it has an unknown member, and lacks one that is neither nullable nor has a declared default. A computed
    /// property counts as unknown if it would show another value than the stored one, as <c>Amount =&gt; Total</c> does after a rename.
    /// </summary>
    public Rename? Find(ReadOnlySpan<byte> json, Shape shape)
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
                if (found < 0 && (shape.ExtensionData is not null || !layout.HandlesUnknown) && !shape.HasIgnored(name))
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

        for (var i = 0; i < slots.Length; i++)
        {
            if (!isPresent[i] && (gone is not null && IsNeeded(json, shape, slots[i]) ? gone : FindView(json, shape, slots[i])) is { } old)
            {
                return new(shape, old, slots[i].Member);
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
        var reader = Layout.Open(json);
        var names = JsonElement.ParseValue(ref reader).EnumerateObject().Select(static one => one.Name).ToArray();
        var gone = Array.Find(names, name => !union.IsMetadata(name) && name != "ww:enums" && FSharpUnion.Find(fields, name) is null);
        var added = Array.Find(fields, one => !names.Contains(one.Name, StringComparer.OrdinalIgnoreCase) && !one.Shape.IsOption);
        return gone is null || added is null ? null : new(shape, gone, new(added.Name, added.Name, added.Shape.Type, MemberRole.Settable));
    }

    /// <summary>An initial <c>""</c>, <c>[]</c> or <c>new()</c> only satisfies the compiler, and a new id or the time is no default either.</summary>
    private bool IsNeeded(ReadOnlySpan<byte> json, Shape shape, Layout.Slot slot)
    {
        var (member, type) = (slot.Member, shape.Of(slot.Member.StoredType));
        if (shape.ExtensionData is not null && (member.IsOmittedIfEmpty || !member.IsAutomatic))
        {
            // This very type writes extension data without such a member.
            return false;
        }

        if (!slot.MayBeNeeded || shape.Construction.ParameterOf(member) is not null || type.Kind == ShapeKind.Object || type.HasTimes)
        {
            return slot.MayBeNeeded;
        }

        var (first, second) = (Read(json, shape), Read(json, shape));
        var initial = Declarations.Try(() => type.TextOf(member.GetStored(first!)));
        return initial is null or "null" or "\"\"" or "[]" or "{}"
            || initial == type.TextOf(Declarations.DefaultOf(member.StoredType))
            || initial != Declarations.Try(() => type.TextOf(member.GetStored(second!)));
    }

    /// <summary>
    /// Release 0.9 has sent <c>Items =&gt; _list</c> as "Items". If the field has got <c>[JsonInclude]</c> since, but not that name, its
    /// data would be skipped as that of a computed property.
    /// </summary>
    private string? FindView(ReadOnlySpan<byte> json, Shape shape, Layout.Slot slot)
    {
        foreach (var (view, shown) in shape.Behavior.Views)
        {
            if (
                !ReferenceEquals(shown, slot.Member)
                || !HasOnlyView(json, view, shown)
                || !(shown.IsIncluded || IsNeeded(json, shape, slot))
            )
            {
                continue;
            }

            var read = Read(json, shape);
            var again = Declarations.Try(() => JsonSerializer.SerializeToUtf8Bytes(read!, contracts.Tolerant.GetTypeInfo(shape.Type)));
            if (
                again is null
                || ValueOf(again, view.Name) is not [_, ..] now
                || !JsonElement.DeepEquals(JsonElement.Parse(now), JsonElement.Parse(ValueOf(json, view.Name)))
            )
            {
                return view.Name;
            }
        }

        return null;
    }

    /// <summary>Returns null if the object cannot be read.</summary>
    private object? Read(ReadOnlySpan<byte> json, Shape shape)
    {
        var reader = Layout.Open(json);
        var members = JsonObject.Create(JsonElement.ParseValue(ref reader))!;
        return Declarations.Try(() =>
        {
            members.Remove(shape.Subclasses.Discriminator);
            return members.Deserialize(contracts.Tolerant.GetTypeInfo(shape.Type));
        });
    }
}
