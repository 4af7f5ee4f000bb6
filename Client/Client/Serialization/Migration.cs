using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.Json;

namespace Wetware.Client.Serialization;

/// <summary>
/// Rewrites JSON that a build with other types has written, so that this build reads it right. It translates the numbers of enums and the
/// names of subclasses.
/// </summary>
/// <param name="enums">The enums of the other build.</param>
internal abstract class Migration(EnumNames enums)
{
    private readonly List<string> _steps = [];

    protected EnumNames Enums => enums;

    protected Utf8JsonWriter Output { get; private set; } = null!;

    /// <summary>The place that is being written, such as <c>.Lines[]</c>.</summary>
    protected string Path => string.Concat(_steps);

    /// <summary>Whether that place is a member, and not an item or the whole value.</summary>
    protected bool IsMember => _steps.FindLast(static step => step.Length > 0) is ['.', ..];

    /// <summary>Checks the items and numbers that are written; null for no check.</summary>
    public Narrowing? Narrowing { get; set; }

    /// <summary>Whether unions and options stay as they are, as in release 0.8.</summary>
    protected virtual bool SkipsCases => false;

    protected static string? TextOf(JsonElement json, string name) =>
        json.ValueKind == JsonValueKind.Object && json.TryGetProperty(name, out var value) ? value.ToString() : null;

    /// <exception cref="JsonException">This build would lose or misread a value.</exception>
    protected ReadOnlySpan<byte> Run(JsonElement json, Shape root)
    {
        var bytes = new ArrayBufferWriter<byte>();
        using (Output = new Utf8JsonWriter(bytes))
        {
            Write(json, root);
        }

        return bytes.WrittenSpan;
    }

    protected virtual void Write(JsonElement json, Shape? shape)
    {
        if (shape is { Cases.Parts.Length: > 0 })
        {
            shape = SkipsCases ? null : shape.Cases.Find(json);
        }

        if (shape is { Type.IsEnum: true } && json.ValueKind == JsonValueKind.Number)
        {
            Output.WriteNumberValue(enums.Translate(shape.Type, json.GetDecimal()));
        }
        else if (shape is not null && (shape.HasItems || Rounding.IsMemory(shape)) && json.ValueKind == JsonValueKind.Array)
        {
            var item = ItemOf(shape);
            _steps.Add("[]");
            Output.WriteStartArray();
            foreach (var one in json.EnumerateArray())
            {
                Write(one, item);
            }

            Output.WriteEndArray();
            _steps.RemoveAt(_steps.Count - 1);
            Narrowing?.Expect(IsMember ? shape.InSnapshot : shape, json.GetArrayLength());
        }
        else if (
            shape is { HasItems: true } or { Kind: ShapeKind.Object } or { Cases.Union: not null }
            && json.ValueKind == JsonValueKind.Object
        )
        {
            WriteObject(json, shape);
        }
        else
        {
            if (shape is not null)
            {
                Narrowing?.RequireNumber(
                    shape,
                    JsonMarshal.GetRawUtf8Value(json).Trim((byte)'"'),
                    isQuoted: json.ValueKind != JsonValueKind.Number
                );
            }

            json.WriteTo(Output);
        }
    }

    protected virtual Shape ItemOf(Shape collection) => collection.Item;

    protected virtual void WriteObject(JsonElement json, Shape declared)
    {
        Output.WriteStartObject();
        if (declared.HasItems)
        {
            var keys = 0;
            foreach (var property in json.EnumerateObject())
            {
                var isList = property.NameEquals("$values");
                var isId = property.NameEquals("$id");
                var type = isList ? declared : declared.Item;
                WriteProperty(property.Name, property.Value, isId && Narrowing is not null ? null : type, isList ? "" : "[]");
                if (!isList && !isId && declared.Key is { } key)
                {
                    keys++;
                    Narrowing?.RequireNumber(key, JsonMarshal.GetRawUtf8PropertyName(property), isQuoted: true);
                }
            }

            Narrowing?.Expect(IsMember ? declared.InSnapshot : declared, keys);
        }
        else if (declared.Cases.Union is { } union)
        {
            WriteFields(json, declared, union.FieldsOf(json) ?? []);
        }
        else
        {
            WriteMembers(json, declared);
        }

        Output.WriteEndObject();
    }

    protected abstract void WriteMembers(JsonElement json, Shape declared);

    /// <summary>Writes a case of a union of F#, given the fields that this build has for it.</summary>
    protected virtual void WriteFields(JsonElement json, Shape union, CasePart[] fields)
    {
        foreach (var property in json.EnumerateObject())
        {
            var field = FSharpUnion.Find(fields, property.Name);
            WriteProperty(property.Name, property.Value, field?.Shape, field?.Step ?? "");
        }
    }

    /// <summary>Writes the name that this build has for an object's subclass, if it has one. Returns the type of the object.</summary>
    /// <exception cref="JsonException">This build does not have the subclass.</exception>
    protected Shape WriteType(JsonElement json, Shape declared)
    {
        var subclasses = declared.Subclasses;
        if (
            Array.Exists(declared.Members, one => one.Name == subclasses.Discriminator)
            || TextOf(json, subclasses.Discriminator) is not { } name
        )
        {
            return declared.Info!.TypeClassifier is null
                ? declared
                : subclasses.Classify(Layout.Open(JsonMarshal.GetRawUtf8Value(json))) ?? declared;
        }

        switch (subclasses.Find(name, json, enums.Lists))
        {
            case { TypeDiscriminator: int number } found:
                Output.WriteNumber(subclasses.Discriminator, number);
                return declared.Of(found.DerivedType);
            case { } found:
                Output.WriteString(subclasses.Discriminator, (string?)found.TypeDiscriminator);
                return declared.Of(found.DerivedType);
            default:
                return
                    Subclasses.IsNameOf(declared.Type, name)
                    || IsForeign(name)
                    || declared.Info!.PolymorphismOptions is { IgnoreUnrecognizedTypeDiscriminators: true }
                    ? declared
                    : throw new JsonException(
                        $"this build has no subclass '{name}' of {declared.Name}; keep it, or give that name to AddJsonSubclass or [JsonDerivedType]"
                    );
        }
    }

    /// <summary>Whether an unknown name of a type is to be ignored.</summary>
    protected virtual bool IsForeign(string name) => false;

    /// <summary>Writes a member's value. A converter that takes the names of an enum reads its numbers too, so those are translated.</summary>
    protected void WriteMember(string name, JsonElement value, Shape owner, Member member, Type type)
    {
        var isOwn = !member.HasConverter || EnumNames.TakesNames(member.Property!.CustomConverter!);
        var outer = Narrowing?.At;
        Narrowing?.At = new(owner, member);
        WriteProperty(name, value, isOwn ? owner.Of(type) : null, $".{member.SourceName}");
        Narrowing?.At = outer!.Value;
    }

    protected void WriteProperty(string name, JsonElement value, Shape? shape = null, string step = "")
    {
        _steps.Add(step);
        Output.WritePropertyName(name);
        Write(value, shape);
        _steps.RemoveAt(_steps.Count - 1);
    }
}
