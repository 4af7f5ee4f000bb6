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
    private readonly Utf8JsonWriter _writer;

    public JsonWriterSlot() => _writer = new(_nowhere);

    public static void Serialize<T>(T value, JsonTypeInfo type, IBufferWriter<byte> output)
    {
        var slot = Pool<JsonWriterSlot>.Rent();
        slot._writer.Reset(output);
        if (type is JsonTypeInfo<T> typed)
        {
            JsonSerializer.Serialize(slot._writer, value, typed);
        }
        else
        {
            JsonSerializer.Serialize(slot._writer, value, type);
        }

        slot._writer.Flush();
        slot._writer.Reset(slot._nowhere);
        Pool<JsonWriterSlot>.Return(slot);
    }
}
