using System.Text.Json;
using System.Text.Json.Serialization;

namespace Wetware.Client.Serialization.Snapshots;

/// <summary>
/// Gives the registered factories of converters the options without ids. Such a converter passes its parts on to the serializer, which
/// would write a list as <c>{"$id":"1","$values":[]}</c>, and then expects to read an array.
/// </summary>
internal sealed class WithoutIds(JsonRegistrations registered, JsonSerializerOptions trees) : JsonConverterFactory
{
    public override bool CanConvert(Type typeToConvert) =>
        !typeToConvert.IsEnum && Array.Find(registered.Converters, one => one.CanConvert(typeToConvert)) is JsonConverterFactory;

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) => new Converter(typeToConvert, trees);

    private sealed class Converter(Type type, JsonSerializerOptions trees) : JsonConverter<object>
    {
        public override bool HandleNull => true;

        public override bool CanConvert(Type typeToConvert) => typeToConvert == type;

        public override object? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            JsonSerializer.Deserialize(ref reader, trees.GetTypeInfo(type));

        public override void Write(Utf8JsonWriter writer, object? value, JsonSerializerOptions options) =>
            JsonSerializer.Serialize(writer, value, trees.GetTypeInfo(type));
    }
}
