using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Wetware.Core.Threading;
using Wetware.Protocol;

namespace Wetware.Client.Serialization;

/// <summary>A reused <see cref="Utf8JsonWriter"/>. After an exception, it is left to the garbage collector.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The disposal of a writer only flushes it.")]
internal sealed class JsonWriterSlot
{
    /// <summary>A buffer that has held more bytes than this goes back to the shared pool.</summary>
    private const int KeptBytesMax = 4 << 10;

    private readonly Utf8JsonWriter _writer;

    /// <summary>Also the writer's output while it is idle, so that it keeps no caller's buffer alive.</summary>
    private PooledBuffer _own = new();

    public JsonWriterSlot() => _writer = new(_own);

    public static JsonWriterSlot Rent() => Pool<JsonWriterSlot>.Rent();

    public static void Serialize<T>(T value, JsonTypeInfo<T> type, IBufferWriter<byte> output)
    {
        var slot = Rent();
        slot._writer.Reset(output);
        JsonSerializer.Serialize(slot._writer, value, type);
        slot._writer.Flush();
        slot.Return();
    }

    /// <summary>Returns the JSON of a value. It is valid until <see cref="Return"/>.</summary>
    public ReadOnlySpan<byte> Write<T>(T value, JsonTypeInfo type)
    {
        if (type is JsonTypeInfo<T> typed)
        {
            JsonSerializer.Serialize(_writer, value, typed);
        }
        else
        {
            JsonSerializer.Serialize(_writer, value, type);
        }

        _writer.Flush();
        return _own.Written.Span;
    }

    public void Return()
    {
        if (_own.Written.Length > KeptBytesMax)
        {
            _own.Return();
            _own = PooledBuffer.Rent();
        }

        _own.Clear();
        _writer.Reset(_own);
        Pool<JsonWriterSlot>.Return(this);
    }
}
