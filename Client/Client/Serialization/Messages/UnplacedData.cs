using System.Text.Json;

namespace Wetware.Client.Serialization.Messages;

/// <summary>The data in a message for which this build has no member. Finding none allocates nothing.</summary>
/// <remarks>
/// Each build writes all its members in their order. For Invoice(string Id, int Total), <c>{"Id":"a","Amount":40}</c> has a number under
/// another name in the place of Total, so it looks like a rename. <c>{"Id":"a"}</c> is from before Total was added, and
/// <c>{"Id":"a","Amount":40,"Total":3}</c> is from before Amount was dropped. That says nothing about the JSON of another program.
/// </remarks>
internal struct UnplacedData
{
    /// <summary>A longer name is cut in a warning.</summary>
    private const int NameCharsMax = 64;

    /// <summary>The most paths of one message.</summary>
    private const int PathsMax = 64;

    private bool _skipsCases;

    /// <summary>Paths like <c>.Lines[].Amount</c>; null if there are none.</summary>
    public List<string>? Paths { get; private set; }

    /// <summary>Null if nothing looks renamed.</summary>
    public List<Rename>? Renames { get; private set; }

    /// <param name="json">The message.</param>
    /// <param name="type">Its type.</param>
    /// <param name="skipsCases">Whether unions and options are not looked into, as in release 0.8.</param>
    /// <exception cref="JsonException">The JSON is malformed.</exception>
    public static UnplacedData Find(ReadOnlySpan<byte> json, Shape type, bool skipsCases = false)
    {
        var found = new UnplacedData { _skipsCases = skipsCases };
        var reader = Layout.Open(json);
        found.Visit(ref reader, type, step: "");
        return found;
    }

    /// <summary>Whether a name is one that Wetware or a schema adds to an object.</summary>
    private static bool IsMetadata(ReadOnlySpan<byte> name) =>
        name.SequenceEqual("ww:enums"u8) || name.EndsWith(":comparer"u8) || (name.StartsWith("$"u8) && !name.SequenceEqual("$ref"u8));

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

    private void Visit(ref Utf8JsonReader reader, Shape? shape, string step)
    {
        var first = Paths?.Count ?? 0;
        if (shape is { Cases.Parts.Length: > 0 })
        {
            shape = _skipsCases ? null : shape.Cases.Find(reader);
        }

        switch (reader.TokenType, shape?.Kind)
        {
            case (JsonTokenType.StartObject, _) when shape?.Cases.Union is { } union:
                VisitFields(ref reader, union);
                break;
            case (JsonTokenType.StartObject, ShapeKind.Object):
                VisitObject(ref reader, shape!.Layout.FindType(reader));
                break;
            case (JsonTokenType.StartObject, ShapeKind.Dictionary) or (JsonTokenType.StartArray, ShapeKind.Collection):
                while (reader.Read() && reader.TokenType is not (JsonTokenType.EndObject or JsonTokenType.EndArray))
                {
                    if (reader.TokenType != JsonTokenType.PropertyName)
                    {
                        Visit(ref reader, shape!.Item, "[]");
                    }
                }

                break;
            default:
                reader.Skip();
                break;
        }

        for (var i = (Paths?.Count ?? 0) - 1; i >= first && step.Length > 0; i--)
        {
            var path = (step == "[]" ? step : $".{step}") + Paths![i];
            Paths.RemoveAt(i);
            if (!Paths.Contains(path))
            {
                Paths.Add(path);
            }
        }
    }

    private void VisitObject(ref Utf8JsonReader reader, Shape shape)
    {
        var slots = shape.Layout.Slots;
        var start = (int)reader.TokenStartIndex;
        var isInOrder = !shape.Layout.HandlesUnknown;
        var next = 0;
        Rename? rename = null;
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var found = shape.Layout.Find(ref reader, next);
            var unknown =
                found < 0 && !IsMetadata(reader.ValueSpan) && !reader.ValueTextEquals(shape.Subclasses.Discriminator)
                    ? reader.GetString()
                    : null;
            reader.Read();
            var slot = found < 0 ? null : slots[found];
            if (slot is not null)
            {
                isInOrder &= found >= next && AreOptional(slots.AsSpan(next..found));
                next = found + 1;
            }
            else if (unknown is not null)
            {
                isInOrder &= next < slots.Length;
                slot = shape.Layout.FindInAnyCase(unknown);
                if (slot is null && reader.TokenType != JsonTokenType.Null && !shape.Layout.HandlesUnknown && !shape.Ignores(unknown))
                {
                    Add(unknown);
                    if (isInOrder && reader.TokenType == slots[next].Needs && !reader.ValueSpan.SequenceEqual("0"u8))
                    {
                        rename ??= new(shape, unknown, slots[next].Member, start);
                    }
                }

                next++;
            }

            Visit(ref reader, slot?.Value, slot?.Member.SourceName ?? "");
        }

        if (isInOrder && rename is not null && AreOptional(slots.AsSpan(next)))
        {
            (Renames ??= []).Add(rename);
        }
    }

    private void VisitFields(ref Utf8JsonReader reader, FSharpUnion union)
    {
        var fields = union.FieldsOf(reader) ?? [];
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var name = reader.GetString()!;
            reader.Read();
            var field = FSharpUnion.Find(fields, name);
            if (field is null && reader.TokenType != JsonTokenType.Null && !union.IsMetadata(name))
            {
                Add(name);
            }

            Visit(ref reader, field?.Shape, field?.Name ?? "");
        }
    }

    private void Add(string name)
    {
        Paths ??= [];
        if (Paths.Count < PathsMax)
        {
            Paths.Add("." + string.Concat(name.Take(NameCharsMax).Select(static one => char.IsControl(one) ? ' ' : one)));
        }
    }
}
