using System.Buffers;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Wetware.Client;

/// <summary>Payloads in JSON.</summary>
/// <param name="type">
/// The type information from a generated <c>JsonSerializerContext</c>, which also works with ahead-of-time compilation.
/// </param>
public sealed class JsonPayloadSerializer<T>(JsonTypeInfo<T> type) : IPayloadSerializer<T>
{
    /// <inheritdoc/>
    public void Serialize(T value, IBufferWriter<byte> output)
    {
        using var writer = new Utf8JsonWriter(output);
        JsonSerializer.Serialize(writer, value, type);
    }

    /// <inheritdoc/>
    public T Deserialize(ReadOnlySpan<byte> payload)
    {
        try
        {
            return JsonSerializer.Deserialize(payload, type) ?? throw new FormatException("the payload is the JSON value null");
        }
        catch (Exception failure) when (failure is JsonException or NotSupportedException)
        {
            // An abstract type without its discriminator counts as not supported.
            throw new FormatException(failure.Message, failure);
        }
    }
}
