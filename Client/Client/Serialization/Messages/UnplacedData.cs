using System.Text.Json;

namespace Wetware.Client.Serialization.Messages;

/// <summary>The data in a message for which this build has no member. Finding none allocates nothing.</summary>
internal struct UnplacedData
{
    /// <summary>A longer name is cut in a warning.</summary>
    private const int NameCharsMax = 64;

    /// <summary>The most paths of one message.</summary>
    private const int PathsMax = 64;

    private bool _skipsCases;
    private Narrowing? _narrowing;

    // The objects that may look renamed, with their positions in the JSON. Inner ones come first.
    private List<(Shape Shape, int Start)>? _suspects;

    /// <summary>Paths like <c>.Lines[].Amount</c>; null if there are none.</summary>
    public List<string>? Paths { get; private set; }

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

    /// <summary>Refuses a message that has been read if its members have not kept all its items and numbers.</summary>
    /// <exception cref="JsonException">They have not.</exception>
    public static void Check(ReadOnlySpan<byte> json, Shape type, Narrowing narrowing)
    {
        var reader = Layout.Open(json);
        new UnplacedData { _narrowing = narrowing }.Visit(ref reader, type, step: "");
        narrowing.RequireItems();
    }

    /// <summary>Returns the first object of a message that looks renamed; null if there is none, or if the JSON is malformed.</summary>
    public static Rename? FindRename(ReadOnlySpan<byte> json, Shape type, RenameRule rule)
    {
        try
        {
            return Find(json, type).FindRename(json, rule);
        }
        catch (Exception failure) when (failure is JsonException or InvalidOperationException)
        {
            // Reading the message reports that.
            return null;
        }
    }

    /// <summary>Returns the first object of the same message that looks renamed; null if there is none.</summary>
    public readonly Rename? FindRename(ReadOnlySpan<byte> json, RenameRule rule)
    {
        for (var i = 0; i < _suspects?.Count; i++)
        {
            if (rule(json[_suspects[i].Start..], _suspects[i].Shape) is { } rename)
            {
                return rename;
            }
        }

        return null;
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
                VisitFields(ref reader, shape, union);
                break;
            case (JsonTokenType.StartObject, ShapeKind.Object):
                VisitObject(ref reader, shape!.Layout.FindType(reader));
                break;
            case (JsonTokenType.StartObject, ShapeKind.Dictionary) or (JsonTokenType.StartArray, ShapeKind.Collection):
            case (JsonTokenType.StartArray, ShapeKind.Leaf) when _narrowing is not null && Rounding.IsMemory(shape!):
                VisitItems(ref reader, shape!, isMember: step is not ("" or "[]"));
                break;
            case (JsonTokenType.Number or JsonTokenType.String, not null):
                _narrowing?.RequireNumber(shape!, reader.ValueSpan, isQuoted: reader.TokenType == JsonTokenType.String);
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

    private void VisitItems(ref Utf8JsonReader reader, Shape shape, bool isMember)
    {
        var (items, key) = (0, _narrowing is null ? null : shape.Key);
        while (reader.Read() && reader.TokenType is not (JsonTokenType.EndObject or JsonTokenType.EndArray))
        {
            if (reader.TokenType != JsonTokenType.PropertyName)
            {
                items++;
                Visit(ref reader, shape.Item, "[]");
            }
            else if (key is not null)
            {
                _narrowing!.RequireNumber(key, reader.ValueSpan, isQuoted: true);
            }
        }

        _narrowing?.Expect(isMember ? shape.InMessage : shape, items);
    }

    private void VisitObject(ref Utf8JsonReader reader, Shape shape)
    {
        var layout = shape.Layout;
        var start = (int)reader.TokenStartIndex;
        var isSuspect = shape.Behavior.Views.Length > 0;
        var (found, outer) = (-1, _narrowing?.At);
        List<string>? keys = null;
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            found = layout.Find(ref reader, found + 1);
            var other = found < 0 && !layout.IsMetadata(ref reader) ? reader.GetString() : null;
            reader.Read();
            var slot = found < 0 ? null : layout.Slots[found];
            if (other is not null)
            {
                slot = layout.FindInAnyCase(other);
                var isUnknown = slot is null && !layout.HandlesUnknown && !shape.Ignores(other);
                isSuspect |= isUnknown || (slot is null && shape.ExtensionData is not null);
                if (isUnknown && reader.TokenType != JsonTokenType.Null)
                {
                    Add(other);
                }
                else if (slot is null && _narrowing is not null)
                {
                    (keys ??= []).Add(other);
                }
            }

            _narrowing?.At = new(shape, slot?.Member);
            Visit(
                ref reader,
                _narrowing is not null && slot is { Member.IsOneWay: true } ? null : slot?.Value,
                slot?.Member.SourceName ?? ""
            );
        }

        _narrowing?.At = outer!.Value;
        if (keys is not null)
        {
            Narrowing.RequireKeys(shape, keys);
        }

        if (isSuspect)
        {
            (_suspects ??= []).Add((shape, start));
        }
    }

    private void VisitFields(ref Utf8JsonReader reader, Shape shape, FSharpUnion union)
    {
        var start = (int)reader.TokenStartIndex;
        var fields = union.FieldsOf(reader) ?? [];
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var name = reader.GetString()!;
            reader.Read();
            var field = FSharpUnion.Find(fields, name);
            if (field is null && reader.TokenType != JsonTokenType.Null && !union.IsMetadata(name) && name != "ww:enums")
            {
                (_suspects ??= []).Add((shape, start));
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
