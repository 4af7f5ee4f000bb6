using System.Collections;
using System.Diagnostics;
using System.Text.Json;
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

    private readonly HashSet<object> _seen = new(ReferenceEqualityComparer.Instance);

    /// <summary>Returns null if the cause is elsewhere, such as in a converter or a callback of the application.</summary>
    public static Loss? InMessage(Shape shape, object? value) =>
        new UnsupportedMembers(
            static (type, owner) =>
                from one in type.Members
                where one.Property is not null
                select (one, one.Type, Declarations.Try(() => one.Get(owner))),
            Items.SurrogateOf
        ).Find(shape, value);

    /// <inheritdoc cref="InMessage"/>
    public static Loss? InSnapshot(Shape shape, object? value) =>
        new UnsupportedMembers(
            static (type, owner) => from one in type.Stored select (one, one.StoredType, Declarations.Try(() => one.GetStored(owner))),
            Items.StoredSurrogateOf
        ).Find(shape, value);

    /// <summary>The loss for any other exception.</summary>
    public static Loss Unreadable(Exception failure)
    {
        var place = (failure.Data[SetterKey] as string ?? ThrowerOf(failure)) is { } name ? $"{name} throws: " : "";
        return new(
            LossKind.Damage,
            $"cannot be read from its own JSON ({place}{failure.Message})",
            $"{Loss.AddConverter} for the type that fails"
        );
    }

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
            $"has keys of the type {keys.Name}, which JSON cannot write",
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

    private static bool CanWrite(Shape shape, object value) =>
        Declarations.Try(() => JsonSerializer.Serialize(value, shape.Info!)) is not null;

    private Loss? Find(Shape shape, object? value) => Declarations.Try(() => Visit(shape, value, depth: 0));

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
            return Loss.OfSubclass(shape.Type, declared);
        }

        return shape.Kind switch
        {
            ShapeKind.Object => partsOf(shape, value)
                .Where(static one => !one.Member.HasConverter)
                .Select(one => Visit(shape.Of(one.Type), one.Value, depth + 1, isMember: true)?.In(one.Member))
                .FirstOrDefault(static loss => loss is not null),
            ShapeKind.Dictionary => VisitEntries(shape, value, depth, isMember ? surrogateOf(shape) : null),
            ShapeKind.Collection => VisitItems(shape, ((IEnumerable)value).Cast<object?>(), depth)
                ?? ((isMember ? shape.IsReadable : shape.IsCreatable) ? null : OfType(shape)),
            ShapeKind.Opaque when !CanWrite(shape, value) || !shape.IsCreatable => OfType(shape),
            _ => null,
        };
    }

    private static Loss OfType(Shape shape) =>
        new(LossKind.Damage, $"has the type {shape.Name}, which JSON does not support", $"{Loss.AddConverter} for it");

    private Loss? VisitEntries(Shape shape, object value, int depth, Type? surrogate)
    {
        if (Items.Count(value) == 0)
        {
            return null;
        }

        return OfKeys(shape, surrogate)
            ?? VisitItems(shape, Items.EntriesOf(value).Select(static one => one.Value), depth)
            ?? (surrogate is null && shape.Key!.HasConverter && !CanWrite(shape, value) ? Unwritable(shape.Key) : null);
    }

    private Loss? VisitItems(Shape shape, IEnumerable<object?> items, int depth) =>
        items.Select(item => Visit(shape.Item, item, depth + 1)).FirstOrDefault(static loss => loss is not null)?.In("[]");
}
