using System.Buffers;
using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Wetware.Client.Serialization.Messages;
using Wetware.Protocol;

namespace Wetware.Client.Serialization.Released;

/// <summary>
/// Reads the commands, and writes the replies and messages, of a machine's log entries from cluster level 9. Replicas of release 0.8 apply
/// the same entries, so the results must never change. Safe for concurrent use.
/// </summary>
internal sealed class Level9Messages
{
    private const string Remedy = "run 'ww upgrade finalize', after which a machine names a remedy";

    private readonly ConcurrentDictionary<Shape, Level9Shape> _all = new();
    private readonly ConcurrentDictionary<Shape, bool> _isPlain = new();
    private readonly Shapes _shapes;
    private readonly JsonSerializerOptions _options;

    public Level9Messages(Shapes shapes, IJsonTypeInfoResolver types)
    {
        _shapes = shapes;
        _options = new(shapes.Options) { AllowOutOfOrderMetadataProperties = true, TypeInfoResolver = types.WithAddedModifier(Modify) };
        _options.MakeReadOnly();
    }

    public JsonRegistrations Registered => _shapes.Registered;

    public Level9Shape ShapeOf(Type type) => _all.GetOrAdd(_shapes.Of(type), static (shape, all) => new(shape, all), this);

    /// <inheritdoc cref="MessageJson.Write" path="/exception"/>
    public void Write<T>(T value, MessageJson level10, IBufferWriter<byte> output, bool isCall)
    {
        var json = level10.ForOwnTypeOf(value);
        Write(value, json.Info.Type, json.Enums, output, isCall);
    }

    /// <summary>Reads a command whose enums have the numbers of this build.</summary>
    /// <inheritdoc cref="MessageJson.Read" path="/exception"/>
    public T? Read<T>(ReadOnlySpan<byte> json)
    {
        var value = JsonSerializer.Deserialize(json, _options.GetTypeInfo<T>());
        var rename = UnplacedData.Find(json, _shapes.Of(typeof(T)), skipsCases: true).FindRename(json, FindRename);
        return rename is null ? value : throw rename.ToException();
    }

    /// <summary>That level takes JSON without spaces, whose names all start in the same case, for that of another build.</summary>
    private static bool IsOwnForm(ReadOnlySpan<byte> json, Rename rename)
    {
        var reader = Layout.Open(json);
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var nameEnd = reader.BytesConsumed;
            reader.Read();
            if (reader.TokenStartIndex != nameEnd)
            {
                return false;
            }

            reader.Skip();
        }

        return rename.Gone is [>= 'A' and <= 'Z', ..] == rename.Added.Name is [>= 'A' and <= 'Z', ..]
            && !rename.Gone.AsSpan().ContainsAny('$', ':');
    }

    private Rename? FindRename(ReadOnlySpan<byte> json, Shape shape) =>
        Level10Renames.FindByOrder(json, shape) is { } rename && IsOwnForm(json, rename) && !HasDefault(rename)
            ? rename
            : Level10Renames.FindMovedView(json, shape);

    private bool HasDefault(Rename rename) =>
        rename.Added.Property!.AssociatedParameter is not { IsMemberInitializer: false }
        && ShapeOf(rename.Shape.Type) is var shape
        && Array.Find(shape.Members, one => one.Name == rename.Added.Name) is { } member
        && shape.HasInitialValue(member)
        && shape.InitialValueOf(member) is not "";

    private void Modify(JsonTypeInfo type)
    {
        if (Nullable.GetUnderlyingType(type.Type) is null)
        {
            new Level9Contract(type, ShapeOf(type.Type)).Apply();
        }
    }

    private void Write(object? value, Type type, MessageEnums enums, IBufferWriter<byte> output, bool isCall)
    {
        var shape = _shapes.Of(type);
        var info = _options.GetTypeInfo(type);
        var buffer = PooledBuffer.Rent();
        try
        {
            JsonWriterSlot.Serialize(value, info, buffer);
        }
        catch (LossException refused)
        {
            throw MessageJson.Refuse(refused.Loss.In(shape.Name));
        }

        var json = buffer.Written.Span;
        var isPlain = _isPlain.GetOrAdd(shape, static (shape, all) => all.ShapeOf(shape.Type).IsPlain(), this);
        if (!isPlain || _options.DictionaryKeyPolicy is not null || json.IndexOf("\\uFFFD"u8) >= 0)
        {
            if (new Level9Comparison(this).Compare(shape, value, JsonSerializer.Deserialize(json, info)) is { } path)
            {
                throw MessageJson.Refuse(new("would come back with another value", Remedy) { Path = shape.Name + path });
            }
        }

        // Replicas compare the bytes of a union, to which release 0.8 adds no names.
        if (isCall && !shape.IsUnion)
        {
            enums.Write(json, output, isRequest: false);
        }
        else
        {
            output.Write(json);
        }

        buffer.Return();
    }
}
