using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Wetware.Core.Threading;

namespace Wetware.Client.Serialization;

/// <summary>A reused <see cref="Utf8JsonWriter"/>. After an exception, it is left to the garbage collector.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The disposal of a writer only flushes it.")]
internal sealed class JsonWriterSlot
{
    /// <summary>The writer's output while it is idle, so that it keeps no caller's buffer alive.</summary>
    private readonly ArrayBufferWriter<byte> _nowhere = new();
    private Utf8JsonWriter? _validating;
    private Utf8JsonWriter? _trusting;

    /// <summary>Writes a value. Only a converter of the application can write malformed JSON, so other types skip that check.</summary>
    public static void Serialize<T>(T value, JsonTypeInfo type, IBufferWriter<byte> output, bool skipsValidation = false)
    {
        var slot = Pool<JsonWriterSlot>.Rent();
        ref var writer = ref skipsValidation ? ref slot._trusting : ref slot._validating;
        writer ??= new(output, new() { SkipValidation = skipsValidation });
        writer.Reset(output);
        if (type is JsonTypeInfo<T> typed)
        {
            JsonSerializer.Serialize(writer, value, typed);
        }
        else
        {
            JsonSerializer.Serialize(writer, value, type);
        }

        writer.Flush();
        writer.Reset(slot._nowhere);
        Pool<JsonWriterSlot>.Return(slot);
    }
}
