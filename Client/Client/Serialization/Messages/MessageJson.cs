using System.Buffers;
using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Wetware.Core;
using Wetware.Protocol;

namespace Wetware.Client.Serialization.Messages;

/// <summary>
/// Writes and reads one type of message, command, query or reply. Unless the type is plain data, each value is read back once and compared.
/// Safe for concurrent use.
/// </summary>
internal sealed class MessageJson
{
    /// <summary>After JSON with an unknown member, this many values are read tolerantly at once. That spreads the cost of the exception.</summary>
    private const int TolerantReads = 16_384;

    /// <summary>Plain data is read back this often if it depends on code that cannot be inspected, such as a converter.</summary>
    private const int Trials = 64;

    private readonly MessageContracts _contracts;
    private readonly Shape _shape;
    private readonly List<Shape> _parts;
    private readonly JsonTypeInfo _exact;
    private readonly bool _hasFloatsOrConverters;
    private readonly bool _isPlain;
    private readonly bool _hasNodes;
    private readonly bool _showsPrivateFields;

    // For the type object, each value is written as its own type.
    private readonly ConcurrentDictionary<Type, MessageJson>? _actual;

    // Threads may lose updates of these. That only changes how often the slower way is taken.
    private int _tolerantReadsLeft;
    private int _trialsLeft;
    private int _surprisesSeen;

    public MessageJson(MessageContracts contracts, Type type)
    {
        _contracts = contracts;
        _shape = contracts.Shapes.Of(type);
        _parts = _shape.InMessages();
        Info = contracts.Usual.GetTypeInfo(type);
        _exact = contracts.Exact.GetTypeInfo(type);
        _hasFloatsOrConverters = TypeReview.HasFloatsOrConverters(_shape);
        _actual = type == typeof(object) ? new() : null;
        _isPlain = _parts.TrueForAll(TypeReview.IsPlain) && contracts.Usual.DictionaryKeyPolicy is null;
        _hasNodes = _parts.Exists(static one => one.Type.IsAssignableTo(typeof(JsonNode)));
        _showsPrivateFields = _parts.Exists(static one => one.Showing.Length > 0);
        _trialsLeft = _parts.Exists(TypeReview.HasUnseenCode) ? Trials : 0;
        Enums = new(_shape);
    }

    public Shape Shape => _shape;

    public JsonTypeInfo Info { get; }

    public MessageEnums Enums { get; }

    public MessageDigest Digest => field ??= new(_shape);

    private JsonTypeInfo Tolerant => field ??= _contracts.Tolerant.GetTypeInfo(Info.Type);

    /// <summary>Says why a value was not written, in words that are the same on every replica. Those of .NET can differ.</summary>
    public static string Explain(Exception failure) =>
        failure switch
        {
            WetwareException { InnerException: LossException refused } => refused.Loss.ToString(),
            JsonException { InnerException: WetwareException { InnerException: LossException } refusal } => Explain(refusal),
            JsonException { Path: { } path } => $"{nameof(JsonException)} at {path}",
            _ => failure.GetType().Name,
        };

    public static WetwareException Refuse(Loss loss) => new(FailureReason.Invalid, loss.ToString(), new LossException(loss));

    /// <summary>For the type object, returns the JSON of a value's own type.</summary>
    public MessageJson For(Type type) => _actual!.GetOrAdd(type, static (type, contracts) => new(contracts, type), _contracts);

    /// <summary>Writes a value, and returns what it loses.</summary>
    /// <param name="value">The value.</param>
    /// <param name="output">Receives its JSON, unless there is an exception.</param>
    /// <param name="isCall">Whether it is a machine's command, query or reply, which has the names of its enums within.</param>
    /// <exception cref="WetwareException">A member cannot be written.</exception>
    public Loss[] Write<T>(T value, IBufferWriter<byte> output, bool isCall)
    {
        if (_actual is not null && value is not null && _shape.Of(value.GetType()) is { Kind: ShapeKind.Object, Name: [not '<', ..] })
        {
            return For(value.GetType()).Write(value, output, isCall);
        }

        if (!(isCall && Enums.Ending.Length > 0) && output is PooledBuffer direct)
        {
            return Judge(value, Serialize(value, direct), isCall);
        }

        var buffer = PooledBuffer.Rent();
        var json = Serialize(value, buffer);
        var losses = Judge(value, json, isCall);
        Enums.Write(json, output, isCall);
        buffer.Return();
        return losses;
    }

    /// <summary>Reads JSON whose enums have the numbers of this build.</summary>
    /// <param name="json">The JSON.</param>
    /// <param name="log">Is told of the data for which this build has no member.</param>
    /// <param name="refusesRenames">Whether a build of this application has written the JSON, so that its form shows a renamed member.</param>
    /// <exception cref="JsonException">It is invalid, or has a member under a former name.</exception>
    public T? Read<T>(ReadOnlySpan<byte> json, LossLog? log, bool refusesRenames = false)
    {
        if (_tolerantReadsLeft > 0)
        {
            _tolerantReadsLeft--;
        }
        else if (!_showsPrivateFields && (Enums.Ending.Length == 0 || !json.EndsWith(Enums.Ending)))
        {
            try
            {
                return JsonSerializer.Deserialize(json, (JsonTypeInfo<T>)_exact);
            }
            catch (Exception failure) when (failure is JsonException or NotSupportedException)
            {
                _tolerantReadsLeft = TolerantReads;
            }
        }

        return ReadTolerantly<T>(json, log, refusesRenames);
    }

    private T? ReadTolerantly<T>(ReadOnlySpan<byte> json, LossLog? log, bool refusesRenames)
    {
        T? value;
        try
        {
            value = JsonSerializer.Deserialize(json, (JsonTypeInfo<T>)Tolerant);
        }
        catch (JsonException) when (_parts.Exists(static one => one.Derived.Length > 0))
        {
            // A subclass may have another of its names, and another program may have added metadata.
            json = MessageMigration.Rewrite(json, _shape, new("", []));
            value = JsonSerializer.Deserialize(json, (JsonTypeInfo<T>)Tolerant);
        }
        catch (Exception failure) when (failure is NullReferenceException or ArgumentNullException)
        {
            // The application's constructor may have failed on the empty argument of a renamed member.
            if (UnplacedData.Find(json, _shape).Paths is [var path, ..])
            {
                throw new JsonException(
                    $"{_shape.Name} lacks a value, and this build has no place for the stored {_shape.Name}{path}; "
                        + "after a rename, keep the old name with [JsonPropertyName]",
                    failure
                );
            }

            throw;
        }

        var unplaced = UnplacedData.Find(json, _shape);
        if (refusesRenames && unplaced.Renames is [var rename, ..])
        {
            throw rename.ToException();
        }

        for (var i = 0; i < unplaced.Paths?.Count; i++)
        {
            log?.WarnUnplaced(_shape.Name + unplaced.Paths[i]);
        }

        if (_showsPrivateFields && log is not null)
        {
            ReportShownData(json, value, log);
        }

        return value;
    }

    private void ReportShownData(ReadOnlySpan<byte> json, object? value, LossLog log)
    {
        var reader = Layout.Open(json);
        var stored = JsonElement.ParseValue(ref reader);
        JsonElement again;
        try
        {
            again = JsonSerializer.SerializeToElement(value, Tolerant);
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            // Its sender could write it, so something may be missing.
            log.Warn(
                $"a stored {_shape.Name} may have lost data, because it cannot be written again ({Explain(failure)}); "
                    + "if a getter there reads a private field, give it a private setter"
            );
            return;
        }

        foreach (var path in ShownData.Find(stored, again, _shape))
        {
            log.Warn(
                $"this build has no place for the stored {_shape.Name}{path}, because its getter reads a private field; give it a private setter"
            );
        }
    }

    private ReadOnlySpan<byte> Serialize<T>(T value, PooledBuffer output)
    {
        var start = output.Written.Length;
        try
        {
            JsonWriterSlot.Serialize(value, _hasFloatsOrConverters ? Info : _exact, output, skipsValidation: !_hasFloatsOrConverters);
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            SerializeTolerantly(value, output, start);
        }

        return output.Written.Span[start..];
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private void SerializeTolerantly<T>(T value, PooledBuffer output, int start)
    {
        output.Truncate(start);
        try
        {
            JsonWriterSlot.Serialize(value, Tolerant, output);
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            output.Truncate(start);
            var loss =
                failure is JsonException
                    ? UnsupportedMembers.CycleIn(_shape, value)
                    : UnsupportedMembers.InMessage(_shape, value, isWriting: true);
            if (loss is { Kind: LossKind.Damage })
            {
                // Programs catch the JsonException of a cycle by its type.
                var refusal = Refuse(loss.In(_shape));
                throw failure is JsonException ? new JsonException(refusal.Message, refusal) : refusal;
            }

            throw;
        }
    }

    private Loss[] Judge<T>(T value, ReadOnlySpan<byte> json, bool isCall)
    {
        // System.Text.Json writes U+FFFD in the place of invalid text.
        var isKnown =
            _isPlain
            && !_hasNodes
            && _trialsLeft <= 0
            && !(json.Contains((byte)'\\') && json.IndexOf("\\uFFFD"u8) >= 0)
            && !HasSurprised()
            && !(_shape.HasItems && Comparers.Of(_shape, value) is not null);
        return isKnown ? [] : ReadBack(value, json, isCall);
    }

    private bool HasSurprised()
    {
        var surprises = _contracts.Shapes.Surprises;
        if (surprises != _surprisesSeen && !_parts.Exists(static one => one.Public.HasSurprised))
        {
            _surprisesSeen = surprises;
        }

        return surprises != _surprisesSeen;
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private Loss[] ReadBack(object? value, ReadOnlySpan<byte> json, bool isCall)
    {
        _trialsLeft = Math.Max(0, _trialsLeft - 1);
        Loss[] losses;
        try
        {
            losses = new FieldComparison(static member => member.IsOneWay).Compare(
                _shape,
                value,
                JsonSerializer.Deserialize(json, Tolerant)
            );
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            var loss = UnsupportedMembers.InMessage(_shape, value) ?? UnsupportedMembers.Unreadable(failure);
            if (isCall && loss.Kind == LossKind.Subclass)
            {
                // The consumer of a queue may declare the real type in the place of an abstract one. The receiver of a call cannot.
                return [(loss with { Kind = LossKind.Damage }).In(_shape)];
            }

            losses = [loss];
        }

        // In plain data, only a converter can be the cause, and it may be meant for another program.
        var trusts = _isPlain && RuntimeFeature.IsDynamicCodeSupported;
        return
        [
            .. from loss in losses
            where loss.Kind != LossKind.Identity
            select (trusts && loss.Kind == LossKind.Damage ? loss with { Kind = LossKind.Doubt } : loss).In(_shape),
        ];
    }
}
