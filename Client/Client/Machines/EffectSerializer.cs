using System.Buffers;
using System.Text.Json;
using Wetware.Client.Serialization;
using Wetware.Client.Serialization.Code;
using Wetware.Client.Serialization.Messages;

namespace Wetware.Client;

/// <summary>
/// Writes a JSON machine's messages, or its replies to commands. The state has changed already, so what a value loses is only a warning. It
/// is written as its declared type alone if that is the only way, as for a subclass with a cycle.
/// </summary>
internal sealed class EffectSerializer<T>(PayloadJson types, JsonUse use, LossLog log) : IPayloadSerializer<T>
{
    public JsonPayloadSerializer<T> Json { get; } = types.SerializerOf<T>(use, log);

    public void Serialize(T value, IBufferWriter<byte> output)
    {
        try
        {
            Json.Serialize(value, output);
        }
        catch (Exception failure) when (Json.Whole is not null && failure is not OutOfMemoryException)
        {
            if (Declarations.Try(() => JsonSerializer.SerializeToUtf8Bytes(value, types.TypeOf<T>())) is not { } plain)
            {
                throw;
            }

            output.Write(plain);
            log.Warn($"a value is sent with only the members of its declared types, because {MessageJson.Explain(failure)}");
        }
    }

    public T Deserialize(ReadOnlySpan<byte> payload) => Json.Deserialize(payload);
}
