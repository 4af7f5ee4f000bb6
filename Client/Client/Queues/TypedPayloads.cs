using Wetware.Client.Serialization.Messages;

namespace Wetware.Client;

/// <summary>Connects the default JSON of a queue with what a message carries beside its payload.</summary>
internal static class TypedPayloads
{
    /// <summary>Returns null if the application has made the serializer, or its options.</summary>
    public static MessageJson? JsonOf<T>(IPayloadSerializer<T> serializer) => (serializer as JsonPayloadSerializer<T>)?.Whole;

    /// <exception cref="FormatException">The payload is not a valid value.</exception>
    public static T Read<T>(IPayloadSerializer<T> serializer, Lease message) =>
        serializer is JsonPayloadSerializer<T> json
            ? json.Read(message.Payload.Span, message.EncodedHeaders)
            : serializer.Deserialize(message.Payload.Span);
}
