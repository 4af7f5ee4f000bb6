using System.Buffers;
using System.Collections.Concurrent;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Wetware.Core;

namespace Wetware.Client.Serialization;

/// <summary>
/// Writes and reads one type of message, command, query or reply. A value arrives whole, or is refused when it is written. Safe for
/// concurrent use.
/// </summary>
internal sealed class MessageJson
{
    /// <summary>The last member of a message with enums. See <see cref="EnumNames"/>.</summary>
    public const string EnumsMember = "ww:enums";

    /// <summary>The most characters that the names of one enum add to each message. A larger enum is sent without its names.</summary>
    private const int EnumCharsMax = 512;

    private readonly Contracts _contracts;
    private readonly Shape _shape;
    private readonly bool _isPlain;

    // Replaces the closing brace of each message; empty if the type has no enums.
    private readonly byte[] _ending = [];

    // For the type object, each value is written as its own type.
    private readonly ConcurrentDictionary<Type, MessageJson>? _actual;

    public MessageJson(Contracts contracts, Type type)
    {
        _contracts = contracts;
        _shape = contracts.Shapes.Of(type);
        Info = contracts.Messages.GetTypeInfo(type);
        _actual = type == typeof(object) ? new() : null;
        _isPlain = TypeReview.IsPlain(_shape) && contracts.Messages.DictionaryKeyPolicy is null;
        var enums = EnumNames.Among(_shape.Reachable(isState: false)).Where(static one => EnumNames.Describe(one).Length <= EnumCharsMax);
        if (TakesMoreMembers() && EnumNames.Describe(enums) is { Length: > 0 } names)
        {
            _ending = Encoding.UTF8.GetBytes($",\"{EnumsMember}\":\"{JsonEncodedText.Encode(names)}\"}}");
        }
    }

    public JsonTypeInfo Info { get; }

    private static ReadOnlySpan<byte> EnumsName => "\"ww:enums\""u8;

    /// <summary>Returns the JSON of a message without the names of its enums.</summary>
    public static ReadOnlySpan<byte> WithoutEnums(ReadOnlySpan<byte> json)
    {
        var start = ",\"ww:enums\":\""u8;
        var at = json.EndsWith("\"}"u8) ? json[..^2].LastIndexOf((byte)'"') + 1 - start.Length : -1;
        return at > 0 && json[at..].StartsWith(start) ? (byte[])[.. json[..at], (byte)'}'] : json;
    }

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

    /// <exception cref="WetwareException">The value would not arrive whole.</exception>
    public void Write<T>(T value, IBufferWriter<byte> output)
    {
        if (_actual is not null && value is not null && _shape.Of(value.GetType()) is { Kind: ShapeKind.Object, Name: [not '<', ..] })
        {
            For(value.GetType()).Write(value, output);
            return;
        }

        var slot = JsonWriterSlot.Rent();
        ReadOnlySpan<byte> json;
        try
        {
            json = slot.Write(value, Info);
        }
        catch (LossException refused)
        {
            throw Refuse(refused.Loss);
        }

        // System.Text.Json writes this character in the place of invalid text.
        if (!_isPlain || json.IndexOf("\\uFFFD"u8) >= 0)
        {
            Verify(value, json);
        }

        if (_ending.Length > 0 && json is [(byte)'{', _, .., (byte)'}'])
        {
            output.Write(json[..^1]);
            json = _ending;
        }

        output.Write(json);
        slot.Return();
    }

    /// <summary>Returns JSON in which the enums have the numbers of this build.</summary>
    /// <exception cref="JsonException">This build would misread an enum.</exception>
    public ReadOnlySpan<byte> Translate(ReadOnlySpan<byte> json)
    {
        if (_ending.Length == 0 || json.EndsWith(_ending) || json.IndexOf(EnumsName) < 0)
        {
            return json;
        }

        using var document = JsonDocument.Parse(json.ToArray(), new() { MaxDepth = Info.Options.MaxDepth });
        return document.RootElement is { ValueKind: JsonValueKind.Object } root && root.TryGetProperty(EnumsMember, out var names)
            ? Migration.Rewrite(root, _shape, new(names.ToString()), state: null).Span
            : json;
    }

    private bool TakesMoreMembers() =>
        _shape.Kind == ShapeKind.Object
        && _shape
            .Derived.Select(one => _shape.Of(one.DerivedType).Info)
            .Append(_shape.Info)
            .All(static type =>
                type is not null
                && (type.UnmappedMemberHandling ?? type.Options.UnmappedMemberHandling) == JsonUnmappedMemberHandling.Skip
                && !type.Properties.Any(static one => one.IsExtensionData)
            );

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
