using System.Collections;
using System.Diagnostics;
using Wetware.Client.Serialization.Code;

namespace Wetware.Client.Serialization;

/// <summary>Finds the member for which System.Text.Json has failed. Its own exceptions name neither a remedy nor, for a getter, a path.</summary>
/// <param name="partsOf">The members that are written, with their types and values.</param>
/// <param name="surrogateOf">The type as which a collection is written.</param>
internal sealed class UnsupportedMembers(
    Func<Shape, object, IEnumerable<(Member Member, Type Type, object? Value)>> partsOf,
    Func<Shape, Type?> surrogateOf
)
{
    private const int DepthMax = 64;
    private const string SetterKey = "Wetware.Setter";

    private readonly HashSet<object> _seen = [with(ReferenceEqualityComparer.Instance)];

    /// <summary>Whether an unregistered subclass is no cause. A message writes it as its base, and fails only when it is read.</summary>
    private bool SkipsSubclasses { get; init; }

    /// <summary>Returns null if the cause is elsewhere, such as in a converter or a callback of the application.</summary>
    public static Loss? InMessage(Shape shape, object? value, bool isWriting = false) =>
        new UnsupportedMembers(
            static (type, owner) =>
                from one in type.Members
                where one.Property is not null
                select (one, one.Type, Declarations.Try(() => one.Get(owner))),
            Items.SurrogateOf
        )
        {
            SkipsSubclasses = isWriting,
        }.Find(shape, value);

    /// <inheritdoc cref="InMessage"/>
    public static Loss? InSnapshot(Shape shape, object? value) =>
        new UnsupportedMembers(
            static (type, owner) => from one in type.Stored select (one, one.StoredType, Declarations.Try(() => one.GetStored(owner))),
            Items.StoredSurrogateOf
        ).Find(shape, value);

    /// <summary>Finds the member of a message that refers back to an object which contains it; null if there is none.</summary>
    public static Loss? CycleIn(Shape shape, object? value) =>
        Declarations.Try(() => FindCycle(shape, value, [], [with(ReferenceEqualityComparer.Instance)]));

    /// <summary>The loss for any other exception.</summary>
    public static Loss Unreadable(Exception failure)
    {
        var place = (SetterOf(failure) ?? ThrowerOf(failure)) is { } name ? $"{name} throws: " : "";
        return new(
            LossKind.Damage,
            $"cannot be read from its own JSON ({place}{failure.Message})",
            $"{Loss.AddConverter} for the type that fails"
        );
    }

    /// <summary>The property whose setter has thrown an exception; null if it has another source.</summary>
    public static string? SetterOf(Exception failure) => failure.Data[SetterKey] as string;

    /// <summary>Wraps a setter so that its exceptions have its name. A stack trace lacks a setter that was inlined.</summary>
    public static Action<object, object?> Naming(string name, Action<object, object?> set) =>
        (owner, value) =>
        {
            try
            {
                set(owner, value);
            }
            catch (Exception failure)
            {
                failure.Data[SetterKey] ??= name;
                throw;
            }
        };

    /// <summary>Describes keys that can be neither the names of JSON properties, nor the first halves of pairs; null for other shapes.</summary>
    public static Loss? OfKeys(Shape shape, Type? surrogate) =>
        shape.Key?.Kind is ShapeKind.Object or ShapeKind.Opaque && surrogate is null ? Unwritable(shape.Key) : null;

    private static Loss Unwritable(Shape keys) =>
        new(
            LossKind.Damage,
            $"has keys of the type {keys.Spelling}, which JSON cannot write",
            $"{Loss.AddConverter} that overrides WriteAsPropertyName and ReadAsPropertyName"
        );

    /// <summary>The application's innermost method in the stack trace; null if there is none.</summary>
    private static string? ThrowerOf(Exception failure) =>
        new StackTrace(failure)
            .GetFrames()
            .Select(DiagnosticMethodInfo.Create)
            .Where(static one => one?.DeclaringTypeName?.Split('.') is not (null or ["System", ..] or ["Wetware", "Client", ..]))
            .Select(static one => $"{one!.DeclaringTypeName}.{one.Name}")
            .FirstOrDefault();

    private static Loss? FindCycle(Shape declared, object? value, List<object> path, HashSet<object> seen)
    {
        if (value is null || path.Count > DepthMax || declared is { Kind: ShapeKind.Leaf, Cases.Parts: [] })
        {
            return null;
        }

        if (!seen.Add(value))
        {
            const string Remedy =
                "mark the member that points to an owner with [JsonIgnore], and set it in that owner's IJsonOnDeserialized";
            return path.Contains(value, ReferenceEqualityComparer.Instance)
                ? new(LossKind.Damage, "closes a cycle, which a message cannot have", Remedy)
                : null;
        }

        var shape = declared.HasItems || declared.IsUnion ? declared : declared.Of(value.GetType());
        path = [.. path, value];
        var found = shape.Kind switch
        {
            ShapeKind.Object => from one in shape.Members
            where one is { Property: not null, IsOneWay: false, HasConverter: false }
            select FindCycle(shape.Of(one.Type), Declarations.Try(() => one.Get(value)), path, seen)?.In(one),
            ShapeKind.Dictionary => Items.EntriesOf(value).Select(one => FindCycle(shape.Item, one.Value, path, seen)?.In("[]")),
            ShapeKind.Collection => ((IEnumerable)value).Cast<object?>().Select(one => FindCycle(shape.Item, one, path, seen)?.In("[]")),
            _ => shape.Cases.Parts.Select(one => FindCycle(one.Shape, one.Get(value), path, seen)?.In(one.Step)),
        };
        return found.FirstOrDefault(static loss => loss is not null);
    }

    /// <summary>A type has no contract if one of its parts has an invalid one. Only the exception says which.</summary>
    private Loss? Find(Shape shape, object? value) => shape.Info is null ? null : Declarations.Try(() => Visit(shape, value, depth: 0));

    private Loss? Visit(Shape declared, object? value, int depth, bool isMember = false)
    {
        if (Items.IsUnassigned(value))
        {
            return new(LossKind.Damage, "is a default ImmutableArray, which JSON cannot write", "give it the initial value []");
        }

        if (value is null || depth > DepthMax || !_seen.Add(value))
        {
            return null;
        }

        var shape = declared.Kind is ShapeKind.Object or ShapeKind.Any ? declared.Of(value.GetType()) : declared;
        if (
            declared is { Kind: ShapeKind.Object, Type.IsAbstract: true }
            && !Array.Exists(declared.Derived, one => one is { TypeDiscriminator: not null } && one.DerivedType.IsInstanceOfType(value))
        )
        {
            return SkipsSubclasses ? null : Loss.OfSubclass(shape.Type, declared);
        }

        return shape.Kind switch
        {
            ShapeKind.Object => partsOf(shape, value)
                .Where(static one => !one.Member.HasConverter)
                .Select(one => Visit(shape.Of(one.Type), one.Value, depth + 1, isMember: true)?.In(one.Member))
                .FirstOrDefault(static loss => loss is not null),
            ShapeKind.Dictionary => VisitEntries(shape, value, depth, isMember ? surrogateOf(shape) : null),
            ShapeKind.Collection when !(isMember ? shape.IsReadable : shape.IsCreatable) => OfType(shape),
            ShapeKind.Collection => VisitItems(shape, ((IEnumerable)value).Cast<object?>(), depth),
            _ when shape.Cases.Parts is [_, ..] parts => parts
                .Select(one => Visit(one.Shape, one.Get(value), depth + 1)?.In(one.Step))
                .FirstOrDefault(static loss => loss is not null),
            ShapeKind.Opaque when shape.TextOf(value) is null || !shape.IsCreatable => OfType(shape),
            _ => null,
        };
    }

    private static Loss OfType(Shape shape) =>
        new(LossKind.Damage, $"has the type {shape.Spelling}, which JSON does not support", $"{Loss.AddConverter} for it");

    private Loss? VisitEntries(Shape shape, object value, int depth, Type? surrogate)
    {
        if (Items.Count(value) == 0)
        {
            return null;
        }

        // As the first half of a pair, a key is written with its members.
        var keys = surrogate is null ? [] : Items.EntriesOf(value).Select(static one => one.Key);
        return OfKeys(shape, surrogate)
            ?? keys.Select(key => Visit(shape.Key!, key, depth + 1)).FirstOrDefault(static loss => loss is not null)?.In("[]")
            ?? VisitItems(shape, Items.EntriesOf(value).Select(static one => one.Value), depth)
            ?? (surrogate is null && shape.Key!.HasConverter && shape.TextOf(value) is null ? Unwritable(shape.Key) : null);
    }

    private Loss? VisitItems(Shape shape, IEnumerable<object?> items, int depth) =>
        items.Select(item => Visit(shape.Item, item, depth + 1)).FirstOrDefault(static loss => loss is not null)?.In("[]");
}
