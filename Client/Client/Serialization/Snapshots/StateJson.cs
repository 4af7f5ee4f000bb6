using System.Globalization;
using System.Text;
using System.Text.Json;

namespace Wetware.Client.Serialization.Snapshots;

/// <summary>Saves and loads one type of state. Safe for concurrent use.</summary>
/// <remarks>
/// A snapshot is one line and the JSON. The line is like <c>#tree 9f3c Status:New,Paid</c>: whether objects have ids, the hash of the
/// writer's types, and the names of its enums and subclasses.
/// </remarks>
internal sealed class StateJson
{
    /// <summary>The first byte of a snapshot. No JSON starts with it.</summary>
    public const byte Mark = (byte)'#';

    private const string Tree = "tree";
    private const string Graph = "graph";
    private const string GraphWithArrays = "arrays";

    private readonly SnapshotContracts _contracts;
    private readonly Type _type;
    private readonly List<Shape> _parts;
    private readonly string _enums;
    private readonly Type[] _flags;
    private readonly bool _isClosed;
    private readonly bool _keepsArrays;

    /// <param name="contracts">The contracts.</param>
    /// <param name="type">The type of the state.</param>
    /// <param name="isClosed">Whether the rules of cluster level 11 apply, which name flags.</param>
    public StateJson(SnapshotContracts contracts, Type type, bool isClosed)
    {
        _isClosed = isClosed;
        _contracts = contracts;
        _type = type;
        Shape = contracts.Shapes.Of(type);
        _parts = Shape.InSnapshots();
        _keepsArrays = isClosed && _parts.Exists(static one => SharedArrays.Converts(one.Type));
        _flags = [.. EnumNames.Among(isClosed ? _parts : [], areFlags: true)];
        _enums = EnumNames.Describe(EnumNames.Among(_parts).Concat(_flags)) + EnumNames.DescribeClasses(_parts);
    }

    public Shape Shape { get; }

    /// <summary>It may need a constructor, which must not run at the start.</summary>
    private string Schema => field ??= TypeReview.SchemaOf(_parts, SnapshotContracts.SchemaOf).ToString("x", CultureInfo.InvariantCulture);

    /// <exception cref="JsonException">It has an unlisted subclass.</exception>
    public void Save(Stream output, object? state)
    {
        try
        {
            _ = TrySave(output, state, long.MaxValue);
        }
        catch (LossException refused)
        {
            throw new JsonException(refused.Loss.In(Shape).ToString(), refused);
        }
    }

    /// <summary>Reads a snapshot whose <see cref="Mark"/> has been read.</summary>
    /// <exception cref="JsonException">This build would lose or misread a value.</exception>
    public object? Load(Stream input, LossLog? log)
    {
        using var scope = PendingValues.Current.Enter();
        var (layout, schema, enums) = ReadFirstLine(input);
        var names = new EnumNames(enums, _parts, _isClosed);
        var options = OptionsOf(_contracts, layout);
        using var ids = layout == GraphWithArrays ? _contracts.Arrays.Enter() : null;
        var state =
            schema == Schema && !Array.Exists(_flags, names.Differs)
                ? JsonSerializer.Deserialize(input, options.GetTypeInfo(_type))
                : Migrate(input, options, new(names, options, hasComputed: false), log);
        if (layout != Tree && _parts.Exists(CyclicKeys.CanBeIn))
        {
            SharedReferences.ForEachCollection(Shape, state, CyclicKeys.Repair);
        }

        return state;
    }

    /// <summary>Reads a snapshot from below cluster level 9 that a build with other types has written.</summary>
    /// <inheritdoc cref="Load" path="/exception"/>
    public object? LoadEarlier(Stream json, LossLog? log) =>
        Migrate(json, _contracts.Trees, new(new("", _parts, isStrict: false), _contracts.Trees, hasComputed: true), log);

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
            if (!TrySave(saved, state, bytesMax))
            {
                loss = null;
                return false;
            }

            using var input = saved.OpenRead();
            _ = input.ReadByte();
            found = new FieldComparison(isState: true).Compare(Shape, state, Load(input, log: null));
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
            found = UnsupportedMembers.Find(Shape, state, isState: true) ?? UnsupportedMembers.Unreadable(failure);
        }

        loss = found?.In(Shape).ToString();
        return !saved.HasOverflowed;
    }

    private static (string Layout, string Schema, string Enums) ReadFirstLine(Stream input)
    {
        var line = new List<byte>();
        while (input.ReadByte() is >= 0 and not '\n' and var next)
        {
            line.Add((byte)next);
        }

        return
            Encoding.UTF8.GetString([.. line]).Split(' ', 3) is [(Tree or Graph or GraphWithArrays) and var layout, var schema, var enums]
            ? (layout, schema, enums)
            : throw new InvalidDataException("the format of the state is unknown");
    }

    /// <summary>Returns false, and writes nothing, if the number of items alone shows that the state exceeds a size.</summary>
    private bool TrySave(Stream output, object? state, long bytesMax)
    {
        Dictionary<object, int>? arrays = _keepsArrays ? new(ReferenceEqualityComparer.Instance) : null;
        if (SharedReferences.AreIn(Shape, state, bytesMax, arrays) is not { } isGraph)
        {
            return false;
        }

        var layout = isGraph ? Graph : Tree;
        if (arrays?.Count > 0)
        {
            layout = GraphWithArrays;
        }

        var writing = _contracts.Writing;
        using var ids = layout == GraphWithArrays ? writing.Arrays.Enter(arrays) : null;
        output.Write(Encoding.UTF8.GetBytes($"{(char)Mark}{layout} {Schema} {_enums}\n"));
        JsonSerializer.Serialize(output, state, OptionsOf(writing, layout).GetTypeInfo(_type));
        return true;
    }

    private object? Migrate(Stream json, JsonSerializerOptions options, SnapshotMigration migration, LossLog? log)
    {
        using var scope = PendingValues.Current.Enter();
        using var document = JsonDocument.Parse(json, new() { MaxDepth = SnapshotContracts.DepthMax });
        var narrowing = migration.Narrowing = _isClosed ? new(Shape, roundsFractions: false) : null;
        var rewritten = migration.Rewrite(document.RootElement, Shape).ToArray();
        var state = _isClosed && options.ReferenceHandler is not null ? ConstructorTrial.Load(Shape, Read) : Read();
        narrowing?.RequireItems();
        foreach (var path in migration.Unplaced)
        {
            log?.WarnUnplaced(Shape.Name + path);
        }

        return state;

        object? Read() =>
            narrowing is null ? ReadRewritten(rewritten, options) : narrowing.Read(rewritten, all => ReadRewritten(all, options));
    }

    private object? ReadRewritten(ReadOnlySpan<byte> json, JsonSerializerOptions options)
    {
        // Each trial starts without ids.
        using var ids = options.Converters is [SharedArrays arrays, ..] ? arrays.Enter() : null;
        try
        {
            return JsonSerializer.Deserialize(json, options.GetTypeInfo(_type));
        }
        catch (JsonException failure) when (_parts.Exists(one => _contracts.Shapes.Registered.Converts(one.Type)))
        {
            throw new JsonException(
                $"{failure.Message} If this build has added a converter for that type, let it also read the stored object, "
                    + "which has the type's properties and private fields by name",
                failure
            );
        }
    }

    private static JsonSerializerOptions OptionsOf(SnapshotContracts contracts, string layout) =>
        layout switch
        {
            GraphWithArrays => contracts.GraphsWithArrays,
            Graph => contracts.Graphs,
            _ => contracts.Trees,
        };
}
