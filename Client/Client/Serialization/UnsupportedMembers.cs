using System.Collections;
using System.Diagnostics;
using System.Text.Json;

namespace Wetware.Client.Serialization;

/// <summary>Finds the member for whose value System.Text.Json has failed. Its own exceptions name no remedy, and often no path.</summary>
/// <param name="isState">Whether the JSON is a snapshot, which can have cycles.</param>
internal sealed class UnsupportedMembers(bool isState)
{
    private const int DepthMax = 64;
    private const string SetterKey = "Wetware.Setter";

    private readonly HashSet<object> _seen = [with(ReferenceEqualityComparer.Instance)];
    private readonly HashSet<object> _open = [with(ReferenceEqualityComparer.Instance)];

    /// <summary>Returns null if the cause is elsewhere, such as in a converter or a callback of the application.</summary>
    public static Loss? Find(Shape shape, object? value, bool isState) =>
        Declarations.Try(() => new UnsupportedMembers(isState).Visit(shape, value));

    /// <summary>The loss for any other exception.</summary>
    public static Loss Unreadable(Exception failure)
    {
        var place = (SetterOf(failure) ?? ThrowerOf(failure)) is { } name ? $"{name} throws: " : "";
        var skip = place.Contains("..ctor ", StringComparison.Ordinal)
            ? "give that class a constructor without parameters, which can be private, and mark it with [JsonConstructor], or "
            : "";
        return new($"cannot be read from its own JSON ({place}{failure.Message})", $"{skip}{Loss.AddConverter} for the type that fails");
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

    /// <summary>The application's innermost method in the stack trace; null if there is none.</summary>
    private static string? ThrowerOf(Exception failure) =>
        new StackTrace(failure)
            .GetFrames()
            .Select(DiagnosticMethodInfo.Create)
            .Where(static one => one?.DeclaringTypeName?.Split('.') is not (null or ["System", ..] or ["Wetware", "Client", ..]))
            .Select(static one => $"{one!.DeclaringTypeName}.{one.Name}")
            .FirstOrDefault();

    private static Loss? FindInKey(Shape dictionary, object key) =>
        !dictionary.IsLevel10
        && key switch
        {
            double number => !double.IsFinite(number),
            float number => !float.IsFinite(number),
            _ => false,
        }
            ? new("has a key that is NaN or infinite, which JSON cannot write", "use a finite key")
            : null;

    private Loss? Visit(Shape declared, object? value)
    {
        if (Items.IsUnassigned(value))
        {
            return new("is a default ImmutableArray, which JSON cannot write", "give it the initial value []");
        }

        if (value is JsonElement { ValueKind: JsonValueKind.Undefined } && !declared.IsLevel10)
        {
            return new("is a default JsonElement, which JSON cannot write", "declare it as a JsonElement?, and set it to null");
        }

        if (value is null || _open.Count > DepthMax || declared is { Kind: ShapeKind.Leaf, Cases.Parts: [] })
        {
            return null;
        }

        if (!_seen.Add(value))
        {
            const string Remedy =
                "mark the member that points to an owner with [JsonIgnore], and set it in that owner's IJsonOnDeserialized";
            return !isState && _open.Contains(value) ? new("closes a cycle, which a message cannot have", Remedy) : null;
        }

        var shape = declared.HasItems || declared.IsUnion ? declared : declared.Of(value.GetType());
        var found = shape.Kind switch
        {
            ShapeKind.Object => from one in isState
                ? shape.Stored
                : Array.FindAll(shape.Members, static one => one is { Property: not null, IsOneWay: false })
            where !one.HasConverter
            select Visit(
                shape.Of(isState ? one.StoredType : one.Type),
                Declarations.Try(() => isState ? one.GetStored(value) : one.Get(value))
            )
                ?.In(one),
            ShapeKind.Dictionary => Items
                .EntriesOf(value)
                .Select(one => (FindInKey(shape, one.Key) ?? Visit(shape.Key!, one.Key) ?? Visit(shape.Item, one.Value))?.In("[]")),
            ShapeKind.Collection => ((IEnumerable)value).Cast<object?>().Select(one => Visit(shape.Item, one)?.In("[]")),
            _ => shape.Cases.Parts.Select(one => Visit(one.Shape, one.Get(value))?.In(one.Step)),
        };
        _open.Add(value);
        var first = found.FirstOrDefault(static loss => loss is not null);
        _open.Remove(value);
        return first;
    }
}
