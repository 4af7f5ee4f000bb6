using System.Collections;
using System.Text.Json;

namespace Wetware.Client.Serialization;

/// <summary>Finds the member that System.Text.Json has failed to write. It adds no path to the exception of a getter.</summary>
internal sealed class UnwritableMembers(bool isState)
{
    private const int DepthMax = 64;

    private readonly HashSet<object> _seen = new(ReferenceEqualityComparer.Instance);

    /// <summary>Returns null if the cause is elsewhere, such as in a converter or a callback of the application.</summary>
    public static Loss? Find(Shape shape, object? value, bool isState) =>
        Declarations.Try(() => new UnwritableMembers(isState).Visit(shape, value, depth: 0));

    private static Loss Unsupported(string problem) =>
        new($"{problem}, which JSON cannot write", "use another type, or add a JsonConverter");

    private Loss? Visit(Shape declared, object? value, int depth)
    {
        if (value is null || depth > DepthMax || !_seen.Add(value))
        {
            return null;
        }

        var shape = declared.Kind is ShapeKind.Object or ShapeKind.Any ? declared.Of(value.GetType()) : declared;
        return shape.Kind switch
        {
            ShapeKind.Object => (isState ? shape.Stored : shape.Members.Where(static one => one.Property is not null))
                .Select(one => VisitMember(shape, one, value, depth)?.In($".{one.SourceName}"))
                .FirstOrDefault(static loss => loss is not null),
            ShapeKind.Dictionary when shape.HasUnwritableKeys(isState) && Items.Count(value) > 0 => Unsupported(
                $"has keys of the type {shape.Key!.Name}"
            ),
            ShapeKind.Dictionary => VisitItems(shape, Items.EntriesOf(value).Select(static one => one.Value), depth),
            ShapeKind.Collection => VisitItems(shape, ((IEnumerable)value).Cast<object?>(), depth),
            ShapeKind.Opaque when Declarations.Try(() => JsonSerializer.Serialize(value, shape.Info!)) is null => Unsupported(
                $"has the type {shape.Name}"
            ),
            _ => null,
        };
    }

    private Loss? VisitItems(Shape shape, IEnumerable<object?> items, int depth) =>
        items.Select(item => Visit(shape.Item, item, depth + 1)).FirstOrDefault(static loss => loss is not null)?.In("[]");

    private Loss? VisitMember(Shape shape, Member member, object owner, int depth)
    {
        try
        {
            var value = isState ? member.GetStored(owner) : member.Get(owner);
            return member.HasConverter ? null : Visit(shape.Of(isState ? member.StoredType : member.Type), value, depth + 1);
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            return new($"throws {failure.GetType().Name} when it is read", "if it is computed, mark it with [JsonIgnore]");
        }
    }
}
