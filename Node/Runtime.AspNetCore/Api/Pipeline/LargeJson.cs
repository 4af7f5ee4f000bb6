using System.Buffers;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Requests;
using Wetware.Core;

namespace Wetware.AspNetCore.Api.Pipeline;

/// <summary>Serializes messages and values into one array, which is charged before it is allocated.</summary>
/// <remarks>
/// The serializer sizes its buffers for the worst case. For 8 MiB of text with a line feed, it takes over 100 MiB. So long strings are
/// written in segments, and twice: first only to measure them.
/// </remarks>
internal static class LargeJson
{
    private const int SegmentLength = 8 << 10;

    private static readonly JsonSerializerOptions s_options = new(ApiJson.Options)
    {
        Converters = { new Texts(), new Contents() },
        TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { WriteAsStored } },
    };
    private static readonly JsonWriterOptions s_writing = new() { Encoder = ApiJson.Options.Encoder };

    /// <param name="value">The document.</param>
    /// <param name="contentBytes">About how many bytes its messages and values have.</param>
    /// <param name="held">Its charge grows by the size of the result.</param>
    /// <exception cref="WetwareException">There is no room for the result.</exception>
    public static ReadOnlyMemory<byte> Serialize<T>(T value, long contentBytes, HeldMemory held)
    {
        if (contentBytes <= HttpLimits.SmallBytesMax)
        {
            var small = JsonSerializer.SerializeToUtf8Bytes(value, ApiJson.Options);
            held.Resize(held.Bytes + small.Length);
            return small;
        }

        var bytes = Write(value, destination: null);
        held.Resize(held.Bytes + bytes);
        var json = LargeArrays.Allocate(bytes);
        Invariant.Check(Write(value, json) == bytes);
        return json;
    }

    private static int Write<T>(T value, byte[]? destination)
    {
        var output = new Output(destination);
        using var writer = new Utf8JsonWriter(output, s_writing);
        JsonSerializer.Serialize(writer, value, s_options);
        return output.Length;
    }

    /// <summary>Makes the two fields of a <see cref="Content"/> use its stored bytes, without a copy as a string or an array.</summary>
    private static void WriteAsStored(JsonTypeInfo type)
    {
        for (var i = 0; type.Type.IsAssignableTo(typeof(Content)) && i < type.Properties.Count; i++)
        {
            if (type.Properties[i].Name is "text" or "base64")
            {
                var isText = type.Properties[i].Name == "text";
                var property = type.CreateJsonPropertyInfo(typeof(StoredContent), type.Properties[i].Name);
                property.Get = owner => ((Content)owner).Stored is { } stored && stored.IsText == isText ? stored : null;
                type.Properties[i] = property;
            }
        }
    }

    /// <summary>Counts what is written, and copies it to the destination, if there is one.</summary>
    private sealed class Output(byte[]? destination) : IBufferWriter<byte>
    {
        private byte[] _buffer = new byte[4 * SegmentLength];

        public int Length { get; private set; }

        public void Advance(int count)
        {
            if (destination is not null)
            {
                _buffer.AsSpan(0, count).CopyTo(destination.AsSpan(Length));
            }

            Length += count;
        }

        public Memory<byte> GetMemory(int sizeHint = 0)
        {
            if (_buffer.Length < sizeHint)
            {
                _buffer = new byte[sizeHint];
            }

            return _buffer;
        }

        public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;
    }

    private sealed class Texts : JsonConverter<string>
    {
        public override string Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            throw new NotSupportedException();

        public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options)
        {
            var rest = value.AsSpan();
            for (; rest.Length > SegmentLength; rest = rest[SegmentLength..])
            {
                writer.WriteStringValueSegment(rest[..SegmentLength], isFinalSegment: false);
            }

            writer.WriteStringValueSegment(rest, isFinalSegment: true);
        }
    }

    private sealed class Contents : JsonConverter<StoredContent>
    {
        public override StoredContent Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            throw new NotSupportedException();

        public override void Write(Utf8JsonWriter writer, StoredContent value, JsonSerializerOptions options)
        {
            var rest = value.Bytes.Span;
            do
            {
                var segment = rest[..Math.Min(rest.Length, SegmentLength)];
                rest = rest[segment.Length..];
                if (value.IsText)
                {
                    writer.WriteStringValueSegment(segment, isFinalSegment: rest.IsEmpty);
                }
                else
                {
                    writer.WriteBase64StringSegment(segment, isFinalSegment: rest.IsEmpty);
                }
            } while (!rest.IsEmpty);
        }
    }
}
