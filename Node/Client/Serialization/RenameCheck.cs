using System.Text;
using System.Text.Json;

namespace Wetware.Client.Serialization;

/// <summary>Finds a message that another build has written with another name for a member, which would be read as 0 or null.</summary>
/// <remarks>
/// A message does not say who wrote it, so its form is the evidence. Each build writes all members in their order and spelling, without
/// spaces. For Invoice(string Id, int Total), <c>{"Id":"a","Amount":40}</c> has that form, and a number under another name in the place of
/// Total. <c>{"Id":"a"}</c> is from before Total was added, <c>{"Id":"a","Amount":40,"Total":3}</c> is from before Amount was dropped, and
/// <c>{"id": "a", "weight": 40}</c> is from another program. Only the first is reported. It could also be from
/// before Amount was dropped and Total was added, so it is a suspicion.
/// </remarks>
internal static class RenameCheck
{
    /// <param name="json">JSON that the type has read without an error.</param>
    /// <param name="type">The type.</param>
    /// <param name="report">Gets the error for each member that seems to be renamed.</param>
    public static void Run(ReadOnlySpan<byte> json, Shape type, Action<JsonException> report)
    {
        var reader = Layout.Open(json);
        Visit(ref reader, type, report);
    }

    private static void Visit(ref Utf8JsonReader reader, Shape? shape, Action<JsonException> report)
    {
        switch (reader.TokenType, shape?.Kind)
        {
            case (JsonTokenType.StartObject, ShapeKind.Object):
                VisitObject(ref reader, shape!.Layout.ReadType(ref reader), report);
                break;
            case (JsonTokenType.StartObject, ShapeKind.Dictionary) or (JsonTokenType.StartArray, ShapeKind.Collection):
                while (reader.Read() && reader.TokenType is not (JsonTokenType.EndObject or JsonTokenType.EndArray))
                {
                    if (reader.TokenType != JsonTokenType.PropertyName)
                    {
                        Visit(ref reader, shape!.Item, report);
                    }
                }

                break;
            default:
                reader.Skip();
                break;
        }
    }

    private static void VisitObject(ref Utf8JsonReader reader, Shape shape, Action<JsonException> report)
    {
        var slots = shape.Layout.Slots;
        var hasOwnForm = !shape.Layout.HandlesUnknown;
        var next = 0;
        Layout.Slot? renamed = null;
        ReadOnlySpan<byte> former = default;
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var name = reader.ValueSpan;
            var found = shape.Layout.Find(ref reader, next);
            var nameEnd = reader.BytesConsumed;
            reader.Read();
            hasOwnForm &= reader.TokenStartIndex == nameEnd;
            if (found >= 0)
            {
                hasOwnForm &= found >= next && AreOptional(slots.AsSpan(next..found));
                next = found + 1;
            }
            else if (hasOwnForm && !name.ContainsAny("$:"u8))
            {
                hasOwnForm = next < slots.Length && IsCapitalized(name) == IsCapitalized(slots[next].Name);
                if (hasOwnForm && renamed is null && reader.TokenType == slots[next].Needs && !reader.ValueSpan.SequenceEqual("0"u8))
                {
                    renamed = slots[next];
                    former = name;
                }

                next++;
            }

            Visit(ref reader, found < 0 ? null : slots[found].Value, report);
        }

        if (hasOwnForm && renamed is not null && AreOptional(slots.AsSpan(next)))
        {
            var gone = Encoding.UTF8.GetString(former);
            if (!Migration.IsDeclared(gone, shape))
            {
                report(Migration.Renamed(shape, gone, renamed.Member.SourceName));
            }
        }
    }

    private static bool IsCapitalized(ReadOnlySpan<byte> name) => name is [>= (byte)'A' and <= (byte)'Z', ..];

    private static bool AreOptional(ReadOnlySpan<Layout.Slot> slots)
    {
        foreach (var slot in slots)
        {
            if (slot.Needs != JsonTokenType.None)
            {
                return false;
            }
        }

        return true;
    }
}
