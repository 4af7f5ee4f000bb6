using System.Buffers;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Wetware.Client.Serialization;

/// <summary>
/// Rewrites JSON that a build with other types has written, so that this build reads it right. It translates the numbers of enums. In a
/// state, it also finds renamed members, and moves a shared object out of a member that this build has dropped.
/// </summary>
internal sealed class Migration
{
    private readonly Dictionary<string, JsonElement> _definitions = new(StringComparer.Ordinal);
    private readonly HashSet<string> _defined = new(StringComparer.Ordinal);
    private readonly Utf8JsonWriter _output;
    private readonly EnumNames _enums;
    private readonly JsonSerializerOptions? _state;

    private Migration(Utf8JsonWriter output, EnumNames enums, JsonSerializerOptions? state)
    {
        _output = output;
        _enums = enums;
        _state = state;
    }

    /// <param name="json">What the other build has written.</param>
    /// <param name="root">The type of this build.</param>
    /// <param name="enums">The enums of the other build.</param>
    /// <param name="state">The options that will read a state; null for a message.</param>
    /// <exception cref="JsonException">This build would lose or misread a value.</exception>
    public static ReadOnlyMemory<byte> Rewrite(JsonElement json, Shape root, EnumNames enums, JsonSerializerOptions? state)
    {
        var bytes = new ArrayBufferWriter<byte>();
        using (var output = new Utf8JsonWriter(bytes))
        {
            var migration = new Migration(output, enums, state);
            if (state?.ReferenceHandler is not null)
            {
                migration.FindDefinitions(json);
            }

            migration.Write(json, root);
        }

        return bytes.WrittenMemory;
    }

    /// <summary>Whether a type knows a name, if only as a computed or ignored member.</summary>
    public static bool IsDeclared(string name, Shape shape) =>
        shape.Info!.Properties.Any(one => name.Equals(one.Name, StringComparison.OrdinalIgnoreCase) || one.IsExtensionData)
        || Declarations
            .FieldsOf(shape.Type)
            .Any(one =>
                name.Equals(one.Name, StringComparison.OrdinalIgnoreCase) && one.IsDefined(typeof(JsonIgnoreAttribute), inherit: false)
            );

    public static JsonException Renamed(Shape shape, string gone, string added) =>
        new(
            $"{shape.Name}.{gone} is gone and {shape.Name}.{added} is new. For a rename, mark {added} with "
                + $"[JsonPropertyName(\"{gone}\")]. To drop the data, keep a member {gone} with [JsonIgnore]"
        );

    private static string? TextOf(JsonElement json, string name) =>
        json.ValueKind == JsonValueKind.Object && json.TryGetProperty(name, out var value) ? value.ToString() : null;

    private static bool HasName(JsonProperty property, string name) => property.Name.Equals(name, StringComparison.OrdinalIgnoreCase);

    private static bool IsEmpty(JsonElement json) =>
        json.ValueKind switch
        {
            JsonValueKind.Object => json.EnumerateObject()
                .All(static one => one.NameEquals("$id") || (one.NameEquals("$values") && IsEmpty(one.Value))),
            JsonValueKind.Array => json.GetArrayLength() == 0,
            _ => json.GetRawText() is "null" or "false" or "0" or "\"\"",
        };

    private void FindDefinitions(JsonElement json)
    {
        if (TextOf(json, "$id") is { } id)
        {
            _definitions[id] = json;
        }

        var parts = json.ValueKind switch
        {
            JsonValueKind.Object => json.EnumerateObject().Select(static one => one.Value),
            JsonValueKind.Array => json.EnumerateArray(),
            _ => [],
        };
        foreach (var part in parts)
        {
            FindDefinitions(part);
        }
    }

    private void Write(JsonElement json, Shape? shape)
    {
        if (shape is { Type.IsEnum: true } && json.ValueKind == JsonValueKind.Number)
        {
            _output.WriteNumberValue(_enums.Translate(shape.Type, json.GetDecimal()));
        }
        else if (shape is { HasItems: true } && json.ValueKind == JsonValueKind.Array)
        {
            var item = shape.Of(Items.SurrogateOf(shape, _state is not null) ?? shape.Type).Item;
            _output.WriteStartArray();
            foreach (var one in json.EnumerateArray())
            {
                Write(one, item);
            }

            _output.WriteEndArray();
        }
        else if (shape is { HasItems: true } or { Kind: ShapeKind.Object } && json.ValueKind == JsonValueKind.Object)
        {
            WriteOnce(json, shape);
        }
        else
        {
            json.WriteTo(_output);
        }
    }

    /// <summary>Writes a shared object at the first place that this build reads, and a reference at each later one.</summary>
    private void WriteOnce(JsonElement json, Shape shape)
    {
        var id = _definitions.Count > 0 ? TextOf(json, "$ref") ?? TextOf(json, "$id") : null;
        json = id is null ? json : _definitions[id];
        if (id is not null && (shape.Type.IsArray || Items.IsImmutable(shape.Type)) && json.TryGetProperty("$values", out var items))
        {
            // A list has become a collection that takes no id.
            Write(items, shape);
            return;
        }

        _output.WriteStartObject();
        if (id is null || _defined.Add(id))
        {
            WriteProperties(json, shape);
        }
        else
        {
            _output.WriteString("$ref", id);
        }

        _output.WriteEndObject();
    }

    private void WriteProperties(JsonElement json, Shape declared)
    {
        var name = TextOf(json, declared.Info!.PolymorphismOptions?.TypeDiscriminatorPropertyName ?? "$type");
        var shape = declared.Of(Array.Find(declared.Derived, one => $"{one.TypeDiscriminator}" == name).DerivedType ?? declared.Type);
        if (
            name is not null
            && shape is { Kind: ShapeKind.Object, Derived: [] }
            && shape == declared
            && name != shape.Type.Name
            && _state is not null
        )
        {
            throw new JsonException(
                $"this build has no subclass '{name}' of {shape.Name}; keep it, or give that name to [JsonDerivedType]"
            );
        }

        foreach (var property in json.EnumerateObject())
        {
            _output.WritePropertyName(property.Name);
            if (shape.HasItems)
            {
                Write(property.Value, property.NameEquals("$values") ? shape : shape.Item);
                continue;
            }

            var member = Array.Find(_state is null ? shape.Sent : shape.Stored, one => HasName(property, one.Name));
            if (member is null && _state is not null)
            {
                RefuseRename(json, property, shape);
            }

            Write(property.Value, member is { HasConverter: false } ? shape.Of(member.StoredType) : null);
        }
    }

    /// <summary>A member that is gone counts as renamed if a new member could hold its value. Otherwise it was dropped.</summary>
    private void RefuseRename(JsonElement json, JsonProperty gone, Shape shape)
    {
        // A member that the type still declares, as computed or ignored, is dropped on purpose.
        if (gone.Name.AsSpan().ContainsAny('$', ':') || IsEmpty(gone.Value) || IsDeclared(gone.Name, shape))
        {
            return;
        }

        // No member holds the state itself. A machine that names a base class as its state has dropped the rest.
        var isRoot = _output.CurrentDepth == 1;
        if (!isRoot && Array.Find(shape.Derived, one => IsDeclared(gone.Name, shape.Of(one.DerivedType))).DerivedType is { } subclass)
        {
            throw new JsonException(
                $"an object with {subclass.Name}.{gone.Name} would be read as a {shape.Name}; "
                    + $"keep the member that has held it as a {subclass.Name}"
            );
        }

        var added = Array.Find(shape.Stored, member =>
            !json.EnumerateObject().Any(one => HasName(one, member.Name)) && CanHold(shape.Of(member.StoredType), gone.Value)
        );
        if (added is not null)
        {
            throw Renamed(shape, gone.Name, added.SourceName);
        }
    }

    private bool CanHold(Shape shape, JsonElement json) =>
        shape.Kind == ShapeKind.Leaf || _definitions.Count == 0
            ? Declarations.Try(() => json.Deserialize(_state!.GetTypeInfo(Items.SurrogateOf(shape, isState: true) ?? shape.Type)))
                is not null
            : json.ValueKind is JsonValueKind.Object or JsonValueKind.Array;
}
