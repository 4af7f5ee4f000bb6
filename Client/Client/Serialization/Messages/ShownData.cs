using System.Text.Json;

namespace Wetware.Client.Serialization.Messages;

/// <summary>Finds the data of a message that a getter of this build would show from a private field, which no message restores.</summary>
/// <remarks>
/// Say a build renames the field behind <c>Value =&gt; IsOk ? _value : throw</c>, so that the names no longer pair the two. Its type still
/// knows <c>"Value": 42</c>, but reads nothing from it. That shows when the object is written again, with <c>"Value": 0</c>.
/// </remarks>
internal static class ShownData
{
    /// <summary>Returns the paths at which a message differs from the JSON of the value that was read from it.</summary>
    public static IEnumerable<string> Find(JsonElement stored, JsonElement again, Shape declared)
    {
        if (stored.ValueKind != again.ValueKind)
        {
            return [];
        }

        declared = declared.Cases.Find(stored);
        return (stored.ValueKind, declared.Kind) switch
        {
            (JsonValueKind.Object, _) when declared.Cases.Union is { } union => InFields(stored, again, union.FieldsOf(stored) ?? []),
            (JsonValueKind.Array, ShapeKind.Collection) => stored
                .EnumerateArray()
                .Zip(again.EnumerateArray())
                .SelectMany(pair => InItem(pair.First, pair.Second)),
            (JsonValueKind.Object, ShapeKind.Dictionary) => stored
                .EnumerateObject()
                .Zip(again.EnumerateObject())
                .SelectMany(pair => InItem(pair.First.Value, pair.Second.Value)),
            (JsonValueKind.Object, ShapeKind.Object) => InMembers(stored, again, declared),
            _ => [],
        };

        IEnumerable<string> InItem(JsonElement one, JsonElement other) =>
            Find(one, other, declared.Item).Select(static path => $"[]{path}");
    }

    private static IEnumerable<string> InFields(JsonElement stored, JsonElement again, CasePart[] fields) =>
        fields.SelectMany(field =>
            stored.TryGetProperty(field.Name, out var one) && again.TryGetProperty(field.Name, out var other)
                ? Find(one, other, field.Shape).Select(path => field.Step + path)
                : []
        );

    private static IEnumerable<string> InMembers(JsonElement stored, JsonElement again, Shape declared)
    {
        var name = again.TryGetProperty(declared.Subclasses.Discriminator, out var type) ? type.ToString() : null;
        var shape = declared.Of((name is null ? null : declared.Subclasses.Find(name, again))?.DerivedType ?? declared.Type);
        foreach (var property in stored.EnumerateObject())
        {
            if (shape.Layout.FindInAnyCase(property.Name) is not { } slot)
            {
                continue;
            }

            var isWritten = again.TryGetProperty(slot.Member.Name, out var shown);
            if (shape.Showing.Contains(slot.Member) && !(isWritten && JsonElement.DeepEquals(property.Value, shown)))
            {
                yield return $".{slot.Member.Name}";
            }

            foreach (var path in isWritten && slot.Value is { } inner ? Find(property.Value, shown, inner) : [])
            {
                yield return $".{slot.Member.SourceName}{path}";
            }
        }
    }
}
