using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Wetware.Client.Serialization;

/// <summary>Keeps the identity of arrays and JSON nodes, to which System.Text.Json gives no ids. Safe for concurrent use.</summary>
/// <remarks>
/// After <c>Boards["g"] = Current = new int[2]</c>, both places have <c>{"ww:shared":1,"$values":[0,0]}</c>, and the reader gives both the
/// array that it has finished first. Each place has the items, so a later build can drop either, and an item can refer to its array.
/// </remarks>
internal sealed class SharedArrays(Shapes shapes, JsonSerializerOptions trees) : JsonConverterFactory
{
    public const string Number = "ww:shared";
    public const string Values = "$values";

    private readonly Handler _handler = new();

    /// <summary>The items of an array are serialized by calls of their own, which must all use the same ids.</summary>
    public ReferenceHandler References => _handler;

    public static bool Converts(Type type) => type.IsSZArray || type.IsAssignableTo(typeof(JsonNode));

    /// <summary>Whether it is such a value, and a write to it could show elsewhere.</summary>
    public static bool CanChange(object value) => value is Array { Length: > 0 } or JsonObject or JsonArray;

    /// <summary>Starts to write or read one snapshot on this thread.</summary>
    /// <param name="numbers">The numbers of the shared values; null for reading.</param>
    public IDisposable Enter(Dictionary<object, int>? numbers = null) => _handler.Current.Value = new(_handler, numbers);

    public override bool CanConvert(Type typeToConvert) => Converts(typeToConvert);

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        new Converter(shapes.Of(typeToConvert), trees, _handler);

    private sealed class Handler : ReferenceHandler
    {
        public AsyncLocal<Ids?> Current { get; } = new();

        public override ReferenceResolver CreateResolver() => Current.Value!;
    }

    private sealed class Ids(Handler handler, Dictionary<object, int>? numbers) : ReferenceResolver, IDisposable
    {
        private readonly Dictionary<object, string> _written = [with(ReferenceEqualityComparer.Instance)];
        private readonly Dictionary<string, object> _read = [with(StringComparer.Ordinal)];

        public Dictionary<int, object> Shared { get; } = [];

        public int NumberOf(object value) => numbers?.GetValueOrDefault(value) ?? 0;

        public override void AddReference(string referenceId, object value) => _read[referenceId] = value;

        public override string GetReference(object value, out bool alreadyExists)
        {
            alreadyExists = _written.TryGetValue(value, out var id);
            return id ?? (_written[value] = (_written.Count + 1).ToString(CultureInfo.InvariantCulture));
        }

        public override object ResolveReference(string referenceId) =>
            _read.GetValueOrDefault(referenceId) ?? throw new JsonException($"no object has the id {referenceId}");

        public void Dispose() => handler.Current.Value = null;
    }

    private sealed class Converter(Shape shape, JsonSerializerOptions trees, Handler handler) : JsonConverter<object>
    {
        private readonly bool _hasIds =
            shape.HasItems && (shape.Item is not { Kind: ShapeKind.Leaf, Cases.Parts: [] } || Converts(shape.Item.Type));

        public override bool CanConvert(Type typeToConvert) => typeToConvert == shape.Type;

        public override object? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            var ahead = reader;
            if (
                reader.TokenType != JsonTokenType.StartObject
                || !ahead.Read()
                || ahead.TokenType != JsonTokenType.PropertyName
                || !ahead.ValueTextEquals(Number)
            )
            {
                return ReadValues(ref reader, options);
            }

            reader = ahead;
            reader.Read();
            var number = reader.GetInt32();
            reader.Read();
            reader.Read();
            var value = ReadValues(ref reader, options)!;
            reader.Read();
            var shared = handler.Current.Value!.Shared;
            return number == 0 || shared.TryAdd(number, value) || !shape.Type.IsInstanceOfType(shared[number]) ? value : shared[number];
        }

        public override void Write(Utf8JsonWriter writer, object value, JsonSerializerOptions options)
        {
            // A JsonObject can have any key, so it is wrapped even if it is not shared.
            var number = handler.Current.Value!.NumberOf(value);
            if (number == 0 && value is not JsonObject)
            {
                WriteValues(writer, value, options);
                return;
            }

            writer.WriteStartObject();
            writer.WriteNumber(Number, number);
            writer.WritePropertyName(Values);
            WriteValues(writer, value, options);
            writer.WriteEndObject();
        }

        private object? ReadValues(ref Utf8JsonReader reader, JsonSerializerOptions options)
        {
            if (!_hasIds || reader.TokenType != JsonTokenType.StartArray)
            {
                return JsonSerializer.Deserialize(ref reader, trees.GetTypeInfo(shape.Type));
            }

            var (items, type) = (new List<object?>(), options.GetTypeInfo(shape.Item.Type));
            while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
            {
                items.Add(JsonSerializer.Deserialize(ref reader, type));
            }

            return Items.Convert(items, shape.Type);
        }

        private void WriteValues(Utf8JsonWriter writer, object value, JsonSerializerOptions options)
        {
            if (!_hasIds)
            {
                JsonSerializer.Serialize(writer, value, trees.GetTypeInfo(shape.Type));
                return;
            }

            var type = options.GetTypeInfo(shape.Item.Type);
            writer.WriteStartArray();
            foreach (var item in (Array)value)
            {
                JsonSerializer.Serialize(writer, item, type);
            }

            writer.WriteEndArray();
        }
    }
}
