using System.Buffers;
using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Wetware.Core;
using Wetware.Protocol;

namespace Wetware.Client.Serialization;

/// <summary>
/// Writes and reads one type of message, command, query or reply. A value arrives whole, or is refused when it is written. Safe for
/// concurrent use.
/// </summary>
internal sealed class MessageJson
{
    /// <summary>
    /// After JSON with an unknown member, this many values are read leniently at once. That spreads the cost of the exception.
    /// </summary>
    private const int LenientReads = 16_384;

    private readonly Contracts _contracts;
    private readonly Shape _shape;
    private readonly JsonTypeInfo _exact;
    private readonly bool _hasFloatsOrConverters;
    private readonly bool _isPlain;

    // For the type object, each value is written as its own type.
    private readonly ConcurrentDictionary<Type, MessageJson>? _actual;

    // Threads may lose updates of it. Both ways of reading give the same result.
    private int _lenientReadsLeft;

    public MessageJson(Contracts contracts, Type type)
    {
        _contracts = contracts;
        _shape = contracts.Shapes.Of(type);
        Info = contracts.Messages.GetTypeInfo(type);
        _exact = contracts.ExactMessages.GetTypeInfo(type);
        _hasFloatsOrConverters = TypeReview.HasFloatsOrConverters(_shape);
        _actual = type == typeof(object) ? new() : null;
        _isPlain = TypeReview.IsPlain(_shape) && contracts.Messages.DictionaryKeyPolicy is null;
        Enums = new(_shape);
    }

    public JsonTypeInfo Info { get; }

    public MessageEnums Enums { get; }

    public MessageDigest Digest => field ??= new(_shape);

    /// <summary>Says why a value was not written, in words that are the same on every replica. Those of .NET can differ.</summary>
    public static string Explain(Exception failure) =>
        failure switch
        {
            WetwareException { InnerException: LossException refused } => refused.Loss.ToString(),
            JsonException { Path: { } path } => $"{nameof(JsonException)} at {path}",
            _ => failure.GetType().Name,
        };

    /// <summary>For the type object, returns the JSON of a value's own type.</summary>
    public MessageJson For(Type type) => _actual!.GetOrAdd(type, static (type, contracts) => new(contracts, type), _contracts);

    /// <param name="value">The value.</param>
    /// <param name="output">Receives its JSON. After an exception, it may have a part of it.</param>
    /// <param name="isCall">Whether it is a machine's command, query or reply, which has the names of its enums within.</param>
    /// <exception cref="WetwareException">The value would not arrive whole.</exception>
    public void Write<T>(T value, IBufferWriter<byte> output, bool isCall)
    {
        if (_actual is not null && value is not null && _shape.Of(value.GetType()) is { Kind: ShapeKind.Object, Name: [not '<', ..] })
        {
            For(value.GetType()).Write(value, output, isCall);
            return;
        }

        var hasEnding = isCall && Enums.Ending.Length > 0;
        if (!hasEnding && output is PooledBuffer direct)
        {
            _ = WriteChecked(value, direct);
            return;
        }

        var buffer = PooledBuffer.Rent();
        var json = WriteChecked(value, buffer);
        if (hasEnding && json is [(byte)'{', _, .., (byte)'}'])
        {
            output.Write(json[..^1]);
            json = Enums.Ending;
        }

        output.Write(json);
        buffer.Return();
    }

    /// <summary>Reads JSON whose enums have the numbers of this build.</summary>
    /// <param name="json">The JSON.</param>
    /// <param name="onRename">Is told of a member that seems to be renamed, and may throw. If it is null, the JSON is refused.</param>
    /// <exception cref="JsonException">It is invalid, or has a member under a former name.</exception>
    public T? Read<T>(ReadOnlySpan<byte> json, Action<JsonException>? onRename = null)
    {
        if (_lenientReadsLeft > 0)
        {
            _lenientReadsLeft--;
        }
        else if (Enums.Ending.Length == 0 || !json.EndsWith(Enums.Ending))
        {
            try
            {
                return JsonSerializer.Deserialize(json, (JsonTypeInfo<T>)_exact);
            }
            catch (JsonException)
            {
                _lenientReadsLeft = LenientReads;
            }
        }

        var value = JsonSerializer.Deserialize(json, (JsonTypeInfo<T>)Info);
        RenameCheck.Run(json, _shape, onRename ?? (static rename => throw rename));
        return value;
    }

    private ReadOnlySpan<byte> WriteChecked<T>(T value, PooledBuffer output)
    {
        var start = output.Written.Length;
        try
        {
            JsonWriterSlot.Serialize(value, _hasFloatsOrConverters ? Info : _exact, output, skipsValidation: !_hasFloatsOrConverters);
        }
        catch (LossException refused)
        {
            throw Refuse(refused.Loss);
        }
        catch (Exception failure) when (failure is not (JsonException or OutOfMemoryException))
        {
            if (UnwritableMembers.Find(_shape, value, isState: false) is { } loss)
            {
                throw Refuse(loss);
            }

            throw;
        }

        // System.Text.Json writes this character in the place of invalid text.
        var json = output.Written.Span[start..];
        if (!_isPlain || (json.Contains((byte)'\\') && json.IndexOf("\\uFFFD"u8) >= 0))
        {
            Verify(value, json);
        }

        return json;
    }

    private void Verify(object? value, ReadOnlySpan<byte> json)
    {
        object? copy;
        try
        {
            copy = JsonSerializer.Deserialize(json, Info);
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            throw Refuse(
                new("cannot be read from its own JSON", "use a type that JSON supports, or add a JsonConverter"),
                $". {failure.Message}"
            );
        }

        if (new ObjectComparison(isState: false).Compare(_shape, value, copy) is { } loss)
        {
            throw Refuse(loss);
        }
    }

    private WetwareException Refuse(Loss loss, string detail = "") =>
        new(FailureReason.Invalid, $"{loss.In(_shape.Name)}{detail}", new LossException(loss.In(_shape.Name)));
}
