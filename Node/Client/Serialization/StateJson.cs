using System.Globalization;
using System.Text;
using System.Text.Json;

namespace Wetware.Client.Serialization;

/// <summary>Saves and loads one type of state. Safe for concurrent use.</summary>
/// <remarks>
/// A snapshot is one line and the JSON. The line is like <c>#tree 9f3c Status:New,Paid</c>: whether objects have ids, the hash of the
/// writer's types, and the names of its enums.
/// </remarks>
internal sealed class StateJson
{
    /// <summary>The first byte of a snapshot. No JSON starts with it.</summary>
    public const byte Mark = (byte)'#';

    private const string Tree = "tree";
    private const string Graph = "graph";

    private readonly Contracts _contracts;
    private readonly Type _type;
    private readonly string _schema;
    private readonly string _enums;

    public StateJson(Contracts contracts, Type type)
    {
        _contracts = contracts;
        _type = type;
        Shape = contracts.Shapes.Of(type);
        _schema = TypeReview.SchemaOf(Shape, isState: true).ToString("x", CultureInfo.InvariantCulture);
        _enums = EnumNames.Describe(EnumNames.Among(Shape.Reachable(isState: true)));
    }

    public Shape Shape { get; }

    public void Save(Stream output, object? state)
    {
        var layout = SharedReferences.AreIn(Shape, state) ? Graph : Tree;
        output.Write(Encoding.UTF8.GetBytes($"{(char)Mark}{layout} {_schema} {_enums}\n"));
        JsonSerializer.Serialize(output, state, OptionsOf(layout).GetTypeInfo(_type));
    }

    /// <summary>Reads a snapshot whose <see cref="Mark"/> has been read.</summary>
    /// <exception cref="JsonException">This build would lose or misread a value.</exception>
    public object? Load(Stream input)
    {
        var line = new List<byte>();
        while (input.ReadByte() is >= 0 and not '\n' and var next)
        {
            line.Add((byte)next);
        }

        if (Encoding.UTF8.GetString([.. line]).Split(' ', 3) is not [(Tree or Graph) and var layout, var schema, var enums])
        {
            throw new InvalidDataException("the format of the state is unknown");
        }

        return schema == _schema ? JsonSerializer.Deserialize(input, OptionsOf(layout).GetTypeInfo(_type)) : Migrate(input, layout, enums);
    }

    /// <summary>Reads JSON that a build with other types has written.</summary>
    /// <inheritdoc cref="Load" path="/exception"/>
    public object? Migrate(Stream json, string layout = Tree, string enums = "")
    {
        var options = OptionsOf(layout);
        using var document = JsonDocument.Parse(json, new() { MaxDepth = Contracts.StateDepthMax });
        return JsonSerializer.Deserialize(
            Migration.Rewrite(document.RootElement, Shape, new(enums), options).Span,
            options.GetTypeInfo(_type)
        );
    }

    /// <summary>Saves and loads a state, and compares the two.</summary>
    /// <param name="state">The state.</param>
    /// <param name="bytesMax">The size of the largest snapshot that is tried.</param>
    /// <param name="loss">What a snapshot would lose, and the remedy; null if nothing.</param>
    /// <returns>False if the state is too large, so that nothing is known.</returns>
    public bool TryVerify(object? state, int bytesMax, out string? loss)
    {
        using var saved = new BoundedStream(bytesMax);
        Loss? found;
        try
        {
            Save(saved, state);
            using var input = saved.OpenRead();
            _ = input.ReadByte();
            found = new ObjectComparison(isState: true).Compare(Shape, state, Load(input));
        }
        catch (LossException refused)
        {
            found = refused.Loss;
        }
        catch (Exception) when (saved.HasOverflowed)
        {
            found = null;
        }
        catch (Exception failure)
        {
            found = UnwritableMembers.Find(Shape, state, isState: true)
                ?? new($"does not come back from JSON ({failure.Message})", "use a type that JSON supports, or add a JsonConverter");
        }

        loss = saved.HasOverflowed ? null : found?.In(Shape.Name).ToString();
        return !saved.HasOverflowed;
    }

    private JsonSerializerOptions OptionsOf(string layout) => layout == Graph ? _contracts.Graphs : _contracts.Trees;
}
