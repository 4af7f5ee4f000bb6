using System.Buffers;
using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Wetware.Core;
using Wetware.Protocol;

namespace Wetware.Client.Serialization.Messages;

/// <summary>
/// Writes and reads one type of message, command, query or reply. A value is read back and compared only if hand-written code stands
/// between its fields and its JSON. Safe for concurrent use.
/// </summary>
internal sealed class MessageJson
{
    /// <summary>After JSON with an unknown member, this many values are read tolerantly at once. That spreads the cost of the exception.</summary>
    private const int TolerantReads = 16_384;

    private readonly MessageContracts _writing;
    private readonly MessageContracts _reading;
    private readonly Shapes _level10;
    private readonly bool _isLevel10;
    private readonly List<Shape> _parts;
    private readonly JsonTypeInfo _writer;
    private readonly bool _hasFloatsOrConverters;
    private readonly bool _isReadBack;

    // Extension data takes a renamed member without an exception.
    private readonly bool _hidesRenames;

    // For the type object, the types of the replies.
    private readonly ConcurrentDictionary<Type, MessageJson>? _actual;

    // Threads may lose updates of this. That only changes how often the slower way is taken.
    private int _tolerantReadsLeft;

    /// <param name="writing">The contracts that write.</param>
    /// <param name="reading">Those that read. For the entries of cluster level 10, they are the same.</param>
    /// <param name="level10">The types as release 0.9 sees them.</param>
    /// <param name="type">The declared type.</param>
    public MessageJson(MessageContracts writing, MessageContracts reading, Shapes level10, Type type)
    {
        _level10 = level10;
        _writing = writing;
        _reading = reading;
        _isLevel10 = writing == reading;
        Shape = writing.Shapes.Of(type);
        _parts = Shape.InMessages();
        Info = writing.Usual.GetTypeInfo(type);
        _hasFloatsOrConverters = TypeReview.HasFloatsOrConverters(Shape);
        _writer = _hasFloatsOrConverters ? Info : writing.Exact.GetTypeInfo(type);
        _actual = type == typeof(object) ? new() : null;

        // The contracts of level 10 have no guards, which check the comparers behind a plain getter.
        _isReadBack = Shape
            .InNewMessages()
            .Exists(part => TypeReview.NeedsReadBack(part) || (_isLevel10 && Array.Exists(part.Sent, static one => !one.IsAutomatic)));
        _hidesRenames = !_isLevel10 && _parts.Exists(static one => one.ExtensionData is not null);
        Renames = new Renames(reading).Find;
        Enums = new(Shape, isStrict: !_isLevel10);
    }

    public Shape Shape { get; }

    public JsonTypeInfo Info { get; }

    public MessageEnums Enums { get; }

    /// <summary>The rule of cluster level 11.</summary>
    public RenameRule Renames { get; }

    public Shape Level10Shape => _level10.Of(Info.Type);

    /// <summary>Idempotency records keep these hashes across releases, so they have the initial values that release 0.9 finds.</summary>
    public MessageDigest Digest => field ??= new(Level10Shape);

    /// <summary>The keys of a dictionary of strings differ in JSON, so only a comparer can merge them.</summary>
    private ReadLimits Limits =>
        field ??= _isLevel10
            ? new(MayMerge: false, Digits: null)
            : new(
                _parts.Exists(static one =>
                    (Narrowing.Merges(one) && (one.Key?.Type != typeof(string) || one.IsSorted)) || Comparers.InitialOf(one).Any()
                ),
                _parts.Min(Rounding.DigitsOf)
            );

    private JsonTypeInfo ExactReader => field ??= _reading.Exact.GetTypeInfo(Info.Type);

    private JsonTypeInfo TolerantReader => field ??= _reading.Tolerant.GetTypeInfo(Info.Type);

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

    /// <summary>For the type object, returns the JSON of a reply's type.</summary>
    public MessageJson For(Type type) =>
        _actual!.GetOrAdd(type, static (type, all) => new(all._writing, all._reading, all._level10, type), this);

    /// <summary>Below cluster level 11, a reply of the type object is written as its own type.</summary>
    public MessageJson ForOwnTypeOf<T>(T value) =>
        _actual is not null && value is not null && Shape.Of(value.GetType()) is { Kind: ShapeKind.Object, Name: [not '<', ..] }
            ? For(value.GetType())
            : this;

    /// <summary>Writes a value. After an exception, the output has nothing of it.</summary>
    /// <param name="value">The value.</param>
    /// <param name="output">Receives its JSON.</param>
    /// <param name="names">The names of its enums that go with it; null for none.</param>
    /// <param name="isRequest">Whether it is a command or a query.</param>
    /// <param name="isChecked">Whether it is compared with its copy if that is needed.</param>
    /// <exception cref="WetwareException">It would not arrive whole.</exception>
    public void Write<T>(T value, IBufferWriter<byte> output, MessageEnums? names, bool isRequest = false, bool isChecked = true)
    {
        if (names?.Header is null && output is PooledBuffer direct)
        {
            Serialize(value, direct, isChecked);
            return;
        }

        var buffer = PooledBuffer.Rent();
        Serialize(value, buffer, isChecked);
        if (names is null)
        {
            output.Write(buffer.Written.Span);
        }
        else
        {
            names.Write(buffer.Written.Span, output, isRequest);
        }

        buffer.Return();
    }

    /// <summary>Reads JSON whose enums have the numbers of this build.</summary>
    /// <param name="json">The JSON.</param>
    /// <param name="log">Is told of the data for which this build has no member.</param>
    /// <param name="findRename">Decides whether an object looks renamed; null for the present rule.</param>
    /// <exception cref="JsonException">It is invalid, looks renamed, or has more than the type can hold.</exception>
    public T? Read<T>(ReadOnlySpan<byte> json, LossLog? log, RenameRule? findRename) =>
        Limits.MayMerge || (Limits.Digits is { } digits && Rounding.MayHaveLargeNumber(json, digits))
            ? ReadAndCount<T>(json, log, findRename)
            : ReadValue<T>(json, log, findRename);

    private T? ReadAndCount<T>(ReadOnlySpan<byte> json, LossLog? log, RenameRule? findRename)
    {
        var narrowing = new Narrowing(Shape, roundsFractions: true);
        var value = narrowing.Read(json, json => ReadValue<T>(json, log, findRename));
        UnplacedData.Check(json, Shape, narrowing);
        return value;
    }

    private T? ReadValue<T>(ReadOnlySpan<byte> json, LossLog? log, RenameRule? findRename)
    {
        using var scope = PendingValues.Current.Enter();
        if (_tolerantReadsLeft > 0)
        {
            _tolerantReadsLeft--;
        }
        else if (!_hidesRenames && (Enums.Ending.Length == 0 || !json.EndsWith(Enums.Ending)))
        {
            try
            {
                return JsonSerializer.Deserialize(json, (JsonTypeInfo<T>)ExactReader);
            }
            catch (Exception failure) when (failure is JsonException or NotSupportedException)
            {
                _tolerantReadsLeft = TolerantReads;
            }
        }

        return ReadTolerantly<T>(json, log, findRename ?? Renames);
    }

    private T? ReadTolerantly<T>(ReadOnlySpan<byte> json, LossLog? log, RenameRule findRename)
    {
        T? value;
        try
        {
            try
            {
                PendingValues.Current.Narrowing?.Restart();
                value = JsonSerializer.Deserialize(json, (JsonTypeInfo<T>)TolerantReader);
            }
            catch (JsonException) when (_parts.Exists(static one => one.Derived.Length > 0))
            {
                // A subclass may have another of its names, and another program may have added metadata.
                json = MessageMigration.Rewrite(json, Shape, new("", [], isStrict: false));
                PendingValues.Current.Narrowing?.Restart();
                value = JsonSerializer.Deserialize(json, (JsonTypeInfo<T>)TolerantReader);
            }
        }
        catch (Exception failure) when (failure is JsonException or NullReferenceException or ArgumentException)
        {
            // A check or a constructor may have failed on the empty value of a renamed member.
            if (UnplacedData.FindRename(json, Shape, Renames) is { } cause)
            {
                throw cause.ToException();
            }

            if (failure is NullReferenceException or ArgumentNullException && UnplacedData.Find(json, Shape).Paths is [var path, ..])
            {
                throw new JsonException(
                    $"{Shape.Name} lacks a value, and this build has no place for the stored {Shape.Name}{path}; "
                        + "after a rename, keep the old name with [JsonPropertyName]",
                    failure
                );
            }

            throw;
        }

        var unplaced = UnplacedData.Find(json, Shape);
        if (unplaced.FindRename(json, findRename) is { } rename)
        {
            throw rename.ToException();
        }

        for (var i = 0; i < unplaced.Paths?.Count; i++)
        {
            log?.WarnUnplaced(Shape.Name + unplaced.Paths[i]);
        }

        return value;
    }

    private void Serialize<T>(T value, PooledBuffer output, bool isChecked)
    {
        var start = output.Written.Length;
        var isReadBack = _isReadBack;
        try
        {
            JsonWriterSlot.Serialize(value, _writer, output, skipsValidation: !_hasFloatsOrConverters);
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            SerializeTolerantly(value, output, start);
            isReadBack = true;
        }

        if (isChecked && FindLoss(value, output.Written.Span[start..], isReadBack) is { } loss)
        {
            output.Truncate(start);
            throw Refuse(loss.In(Shape));
        }
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private void SerializeTolerantly<T>(T value, PooledBuffer output, int start)
    {
        output.Truncate(start);
        try
        {
            JsonWriterSlot.Serialize(value, _writing.Tolerant.GetTypeInfo(Info.Type), output);
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            output.Truncate(start);
            if (failure is LossException refused)
            {
                throw Refuse(refused.Loss.In(Shape));
            }

            if (failure is JsonException { InnerException: LossException inner, Path: ['$', .. var path] })
            {
                throw Refuse(inner.Loss.In(path).In(Shape));
            }

            if (UnsupportedMembers.Find(Shape, value, isState: false) is { } loss)
            {
                // The type of the exception is a part of a command's result.
                var refusal = Refuse(loss.In(Shape));
                throw _isLevel10 && failure is JsonException ? new JsonException(refusal.Message, refusal) : refusal;
            }

            if (!_isLevel10 && failure is JsonException { Path: ['$', .. var place] })
            {
                throw Refuse(new Loss("cannot be written", failure.Message).In(place).In(Shape));
            }

            throw;
        }
    }

    private Loss? FindLoss<T>(T value, ReadOnlySpan<byte> json, bool isReadBack)
    {
        if (!_isLevel10 && Shape.HoldsComparers && WriteGuards.FindLoss(Shape, value, names: default, initial: null) is { } loss)
        {
            return loss;
        }

        // System.Text.Json writes U+FFFD in the place of invalid text.
        return isReadBack || (json.Contains((byte)'\\') && json.IndexOf("\\uFFFD"u8) >= 0) ? CompareWithCopy(value, json) : null;
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private Loss? CompareWithCopy(object? value, ReadOnlySpan<byte> json)
    {
        using var scope = PendingValues.Current.Enter();
        try
        {
            return new FieldComparison(isState: false).Compare(Shape, value, JsonSerializer.Deserialize(json, TolerantReader));
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            return UnsupportedMembers.Unreadable(failure);
        }
    }

    /// <param name="MayMerge">Whether a set or a dictionary may merge items.</param>
    /// <param name="Digits">The fewest digits of a whole number that may be rounded; null if none is.</param>
    private sealed record ReadLimits(bool MayMerge, int? Digits);
}
