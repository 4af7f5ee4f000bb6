using System.Collections;
using System.Globalization;
using System.Reflection;
using System.Text;

namespace Wetware.Types.Driver;

/// <summary>Writes down all that a value holds, by reflection alone. It shares no code with Wetware, and knows nothing of JSON.</summary>
/// <remarks>A case marks the fields that hold no data, such as its caches, with an attribute named <c>NoData</c>.</remarks>
internal sealed class Oracle(Dictionary<string, string> seen)
{
    private const BindingFlags Own = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private readonly HashSet<object> _open = [with(ReferenceEqualityComparer.Instance)];

    public void Add(string path, object? value)
    {
        if (Show(value) is { } text)
        {
            seen[path] = text;
        }
        else if (!_open.Add(value!))
        {
            seen[path] = "cycle";
        }
        else
        {
            AddParts(path, value!);
            _open.Remove(value!);
        }
    }

    public void Add(string path, Func<object?> probe)
    {
        try
        {
            Add(path, probe());
        }
        catch (Exception failure)
        {
            seen[path] = $"throws {failure.GetType().Name}";
        }
    }

    /// <summary>Returns null for a value with parts. Text is escaped, because the report could not hold half of a surrogate pair.</summary>
    private static string? Show(object? value) =>
        value switch
        {
            null => "null",
            string or StringBuilder =>
                $"'{string.Concat(value.ToString()!.Select(static one => char.IsAscii(one) ? $"{one}" : $"\\u{(int)one:x4}"))}'",
            DateTime or DateTimeOffset => ((IFormattable)value).ToString("O", CultureInfo.InvariantCulture),
            Enum or bool or Uri or Type => value.ToString(),
            IFormattable known when value.GetType().Namespace is "System" or "System.Numerics" => known.ToString(
                null,
                CultureInfo.InvariantCulture
            ),
            IEnumerable when value.GetType().GetProperty("IsDefault")?.GetValue(value) is true => "null",
            Delegate => "delegate",
            _ => null,
        };

    private void AddParts(string path, object value)
    {
        var type = value.GetType();
        if (type.Name == "ReadOnlyMemory`1")
        {
            AddItems(path, (IEnumerable)type.GetMethod("ToArray")!.Invoke(value, null)!);
            return;
        }

        if (value is IEnumerable items && (type.IsArray || type.Namespace?.StartsWith("System", StringComparison.Ordinal) != false))
        {
            AddItems(path, items);
            return;
        }

        seen[path] = type.FullName!.Split('`')[0];
        for (; type is not null && type != typeof(List<int>); type = type.BaseType)
        {
            foreach (
                var field in type.GetFields(Own)
                    .Where(static one => one.CustomAttributes.All(static mark => mark.AttributeType.Name != "NoDataAttribute"))
            )
            {
                Add($"{path}/{field.Name}{(type == value.GetType() ? "" : "^")}", field.GetValue(value));
            }
        }

        if (value is List<int> list)
        {
            AddItems($"{path}/items", list);
        }
    }

    private void AddItems(string path, IEnumerable items)
    {
        var all = items.Cast<object?>().ToList();
        var ignoresCase = items switch
        {
            IReadOnlyDictionary<string, int> { Count: > 0 } map => map.ContainsKey(map.Keys.First().ToUpperInvariant()),
            IReadOnlySet<string> { Count: > 0 } set => set.Contains(set.First().ToUpperInvariant()),
            _ => false,
        };

        // The order of these depends on hash codes.
        if (items.GetType().Name is "ImmutableDictionary`2" or "ImmutableHashSet`1" or "ConcurrentDictionary`2")
        {
            all = [.. all.OrderBy(static one => $"{one}", StringComparer.Ordinal)];
        }

        seen[path] = $"{all.Count} items{(ignoresCase ? ", ignoring case" : "")}";
        for (var i = 0; i < all.Count; i++)
        {
            Add($"{path}/{i}", all[i]);
        }
    }
}
