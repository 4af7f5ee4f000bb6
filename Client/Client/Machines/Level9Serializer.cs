using System.Buffers;
using System.Text.Json;
using Wetware.Client.Serialization.Messages;

namespace Wetware.Client;

/// <summary>Reads the commands, and writes the replies or messages, of a JSON machine's log entries from cluster level 9.</summary>
internal sealed class Level9Serializer<T>(PayloadJson json, bool isCall) : IPayloadSerializer<T>
{
    private readonly MessageJson _level10 = json.MessagesOf(typeof(T), isLevel10: true)!;

    public void Serialize(T value, IBufferWriter<byte> output) => json.Whole!.Level9.Write(value, _level10, output, isCall);

    public T Deserialize(ReadOnlySpan<byte> payload)
    {
        try
        {
            return json.Whole!.Level9.Read<T>(_level10.Enums.TranslateCall(payload, keepsMetadata: true))
                ?? throw new FormatException("the payload is the JSON value null");
        }
        catch (Exception failure) when (failure is JsonException or NotSupportedException)
        {
            throw new FormatException(failure.Message, failure);
        }
    }
}
