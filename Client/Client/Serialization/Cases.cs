using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Wetware.Client.Serialization;

/// <summary>
/// The values that System.Text.Json writes within a type by rules of its own, so that no contract lists them: the cases of a union, the
/// value of an option of F#, and the items of a <see cref="Memory{T}"/>. Any other type has none. Safe for concurrent use.
/// </summary>
/// <remarks>
/// JSON has such a value in the place of its holder, so <c>union Answer(Status, Note)</c> is <c>2</c> or <c>{"Text":"a"}</c>. Each walk over
/// JSON or objects must look within, or a later build would misread that 2 after a change of Status. Only a union of F# has JSON of its own.
/// </remarks>
internal sealed class Cases
{
    private readonly Shape _holder;

    public Cases(Shape holder)
    {
        _holder = holder;
        Union = holder.IsFSharpUnion ? new(holder) : null;
        Parts = Union?.Parts ?? FindParts(holder);
    }

    public CasePart[] Parts { get; }

    /// <summary>Null unless the type is a union of F#.</summary>
    public FSharpUnion? Union { get; }

    /// <summary>Whether two cases are objects, or two are arrays, and the application has not said how JSON tells them apart.</summary>
    public bool AreAmbiguous =>
        Union is null
        && _holder.Info?.TypeClassifier is null
        && (CountTaking(JsonTokenType.StartObject) > 1 || CountTaking(JsonTokenType.StartArray) > 1);

    /// <summary>Whether the type is a union, and System.Text.Json skips an unknown member in each case that is an object.</summary>
    public bool SkipUnknownMembers =>
        Union is null
            ? _holder.IsUnion
                && Array.TrueForAll(Parts, static one => !Takes(one.Shape, JsonTokenType.StartObject) || one.Shape.SkipsUnknownMembers)
            : (_holder.Info!.UnmappedMemberHandling ?? _holder.Info.Options.UnmappedMemberHandling) == JsonUnmappedMemberHandling.Skip;

    /// <summary>Returns some cases whose JSON starts alike, and which no classifier tells apart; none if there are no such cases.</summary>
    public Shape[] FindAlike()
    {
        var cases = Union is null && _holder.Info?.TypeClassifier is null ? Parts.Select(static one => one.Shape) : [];
        return
        [
            .. cases.GroupBy(StartOf).FirstOrDefault(static same => same.Key is '{' or '[' or '0' or '"' && same.Skip(1).Any())
                ?? Enumerable.Empty<Shape>(),
        ];

        static char? StartOf(Shape type) =>
            type switch
            {
                _ when Takes(type, JsonTokenType.StartObject) => '{',
                _ when Takes(type, JsonTokenType.StartArray) => '[',
                { Kind: ShapeKind.Leaf, HasConverter: false } => type.TextOf(
                    type.Type == typeof(string) ? "" : Declarations.DefaultOf(type.Type)
                )?[0],
                _ => null,
            };
    }

    /// <summary>Returns the type whose JSON starts at a reader. That is the holder itself, unless one of its parts is in its place.</summary>
    public Shape Find(Utf8JsonReader reader)
    {
        if (Parts.Length == 0 || Union is not null || reader.TokenType == JsonTokenType.Null)
        {
            return _holder;
        }

        var found = _holder.IsUnion ? Classify(reader) : Parts[0].Shape;
        return found is null || found == _holder ? _holder : found.Cases.Find(reader);
    }

    /// <inheritdoc cref="Find(Utf8JsonReader)"/>
    public Shape Find(JsonElement json) => Parts.Length == 0 ? _holder : Find(Layout.Open(JsonMarshal.GetRawUtf8Value(json)));

    /// <summary>
    /// Chooses the case of a union of C# in a snapshot. System.Text.Json cannot do that there, because a snapshot's strings have a
    /// converter, and its collections can have ids.
    /// </summary>
    public Type? ClassifyStored(ref Utf8JsonReader reader)
    {
        var info = _holder.Info!;
        if (info.TypeClassifier is { } classify)
        {
            return classify(ref reader);
        }

        if (reader.TokenType is JsonTokenType.StartObject or JsonTokenType.StartArray)
        {
            var found = Classify(reader);
            return info.UnionCases.FirstOrDefault(one => _holder.Of(one.CaseType) == found)?.CaseType;
        }

        if (reader.TokenType == JsonTokenType.String && Array.Exists(Parts, static one => one.Shape.Type == typeof(string)))
        {
            return typeof(string);
        }

        var (type, _) = info.UnionDeconstructor!(JsonSerializer.Deserialize(ref reader, info)!);
        return type;
    }

    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = "It makes an array type only with dynamic code.")]
    private static CasePart[] FindParts(Shape holder)
    {
        if (holder.Info is not { } info || holder.HasConverter)
        {
            return [];
        }

        if (holder.IsUnion && info.UnionDeconstructor is { } split)
        {
            return
            [
                .. from one in info.UnionCases
                let shape = holder.Of(one.CaseType)
                select new CasePart(shape.Spelling, "", shape, union =>
                    split(union) is var (type, value) && type == one.CaseType ? value : null
                ),
            ];
        }

        if (holder.IsOption)
        {
            return
            [
                new("", "", holder.Of(holder.Type.GenericTypeArguments[0]), static option =>
                    Declarations.Try(() => Items.PartOf(option, "Value"))
                ),
            ];
        }

        // Numbers have nothing within, and a vector of them is common.
        if (
            RuntimeFeature.IsDynamicCodeSupported
            && Declarations.Is(holder.Type, typeof(Memory<>), typeof(ReadOnlyMemory<>))
            && holder.Type.GenericTypeArguments is [var item]
            && (item.IsEnum || holder.Of(item).Kind != ShapeKind.Leaf)
        )
        {
            return [new("", "", holder.Of(item.MakeArrayType()), Items.ArrayOf)];
        }

        return [];
    }

    /// <summary>Other single values than enums need no type, because they have nothing to translate.</summary>
    private static bool Takes(Shape shape, JsonTokenType token) =>
        token switch
        {
            JsonTokenType.StartObject => shape.Info?.Kind is JsonTypeInfoKind.Object or JsonTypeInfoKind.Dictionary,
            JsonTokenType.StartArray => shape.Info?.Kind == JsonTypeInfoKind.Enumerable,
            JsonTokenType.Number => shape.Type.IsEnum,
            _ => false,
        };

    /// <summary>Whether an object is a collection with an id or a number, such as <c>{"$id":"1","$values":[]}</c>.</summary>
    private static bool HasValues(Utf8JsonReader reader) =>
        reader.Read()
        && (reader.ValueSpan.SequenceEqual("$id"u8) || reader.ValueSpan.SequenceEqual("ww:shared"u8))
        && reader.TrySkip()
        && reader.Read()
        && reader.ValueSpan.SequenceEqual("$values"u8);

    private int CountTaking(JsonTokenType token) => Parts.Count(one => Takes(one.Shape, token));

    private Shape? Classify(Utf8JsonReader reader)
    {
        if (_holder.Info!.TypeClassifier is { } classify)
        {
            return classify(ref reader) is { } type ? _holder.Of(type) : null;
        }

        var token = reader.TokenType;
        if (
            token == JsonTokenType.StartObject
            && (HasValues(reader) || !Array.Exists(Parts, static one => Takes(one.Shape, JsonTokenType.StartObject)))
        )
        {
            token = JsonTokenType.StartArray;
        }

        foreach (var part in Parts)
        {
            if (Takes(part.Shape, token))
            {
                return part.Shape;
            }
        }

        return null;
    }
}
