using System.Buffers;
using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Wetware.Client.Serialization;
using Wetware.Client.Serialization.Messages;
using Wetware.Client.Serialization.Released;

namespace Wetware.Client;

/// <summary>Serializes message payloads as JSON.</summary>
/// <param name="type">
/// The type information from a generated <c>JsonSerializerContext</c>, which also works with ahead-of-time compilation.
/// </param>
public sealed class JsonPayloadSerializer<T>(JsonTypeInfo<T> type) : IPayloadSerializer<T>, IReplySerializer
{
    /// <summary>
    /// The cached serializers for the reply types that a machine's requests declare with <c>IReturns</c>. They are needed only if T is
    /// object, because each reply is then written as its runtime type. Otherwise, this field is null.
    /// </summary>
    private readonly ConcurrentDictionary<Type, object>? _replies = typeof(T) == typeof(object) ? new() : null;

    internal JsonUse Use { get; init; }

    /// <summary>Null if the application has made this serializer, or its options.</summary>
    internal MessageJson? Whole { get; init; }

    /// <summary>Is told of the stored data for which this build has no member.</summary>
    internal LossLog? Log { get; init; }

    /// <summary>Decides whether a value looks renamed; null for the present rule.</summary>
    internal RenameRule? Renames { get; init; }

    /// <inheritdoc/>
    public void Serialize(T value, IBufferWriter<byte> output)
    {
        if (Whole is null)
        {
            JsonWriterSlot.Serialize(value, type, output);
        }
        else if (value is null && Use != JsonUse.Reply)
        {
            throw MessageJson.Refuse(new Loss("is null, which its receiver refuses", "send a value").In(Whole.Shape));
        }
        else
        {
            Whole.Write(value, output, Use == JsonUse.Message ? null : Whole.Enums, isRequest: Use == JsonUse.Request);
        }
    }

    /// <inheritdoc/>
    public T Deserialize(ReadOnlySpan<byte> payload) => Read(payload, headers: default);

    /// <summary>Reads a value whose message has these encoded headers.</summary>
    internal T Read(ReadOnlySpan<byte> payload, ReadOnlyMemory<byte> headers)
    {
        try
        {
            var value = Whole switch
            {
                null => JsonSerializer.Deserialize(MessageEnums.WithoutLine(payload), type),
                _ when Use == JsonUse.Message => ReadWhole(Whole.Enums.TranslateMessage(payload, headers)),
                _ => ReadWhole(Whole.Enums.TranslateCall(payload)),
            };
            return Use == JsonUse.Reply ? value! : value ?? throw new FormatException("the payload is the JSON value null");
        }
        catch (Exception failure) when (failure is JsonException or NotSupportedException)
        {
            // System.Text.Json throws NotSupportedException for an abstract type without its discriminator. That is a bad payload too.
            throw new FormatException(failure.Message, failure);
        }
    }

    private T? ReadWhole(ReadOnlySpan<byte> json)
    {
        try
        {
            return Whole!.Read<T>(json, Log, Renames);
        }
        catch (JsonException) when (Use != JsonUse.Request && !Whole!.Shape.IsLevel10)
        {
            // A message or a reply may have been stored by release 0.9. A command has the level of its log entry.
            if (Level10Constants.Repair(json.ToArray(), Whole.Level10Shape) is not { } repaired)
            {
                throw;
            }

            return Whole.Read<T>(repaired, Log, Renames);
        }
    }

    IPayloadSerializer<TResult>? IReplySerializer.ForReply<TResult>() =>
        (IPayloadSerializer<TResult>?)
            _replies?.GetOrAdd(
                typeof(TResult),
                static (result, source) =>
                    new JsonPayloadSerializer<TResult>((JsonTypeInfo<TResult>)source.Options.GetTypeInfo(result))
                    {
                        Use = JsonUse.Reply,
                        Log = source.Log,
                        Whole = source.Whole?.For(result),
                    },
                (type.Options, Whole, Log)
            );
}
