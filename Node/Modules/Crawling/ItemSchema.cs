using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Json.Pointer;
using Json.Schema;
using Wetware.Core.Text;

namespace Wetware.Host.Services.Crawling;

/// <summary>
/// Checks items (the JSON that a crawl's program extracts from a page) against a JSON Schema. The schema comes from a client and the items
/// from the web, so neither may overflow a node's stack or take unbounded time. Safe for concurrent use.
/// </summary>
internal sealed class ItemSchema
{
    private const int DepthMax = 64;
    private const int PartsMax = 5000;
    private static readonly TimeSpan s_matchingMax = TimeSpan.FromSeconds(1);
    private readonly Lock _gate = new();
    private readonly Dictionary<string, Regex> _patterns = [with(StringComparer.Ordinal)];
    private readonly EvaluationOptions _options = new() { OutputFormat = OutputFormat.List };
    private readonly JsonSchema _schema;
    private int _parts;

    /// <exception cref="FormatException">The schema is invalid.</exception>
    public ItemSchema(string text)
    {
        try
        {
            Expand(JsonNode.Parse(text), 0);
            _schema = JsonSchema.FromText(text);
            _ = _schema.Evaluate(new JsonObject(), _options);
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            var reason = failure is JsonException json ? JsonErrors.Explain(json) : failure.Message;
            throw new FormatException($"the schema for items is invalid: {reason}", failure);
        }
    }

    /// <summary>Returns why an item does not match the schema; null if it matches.</summary>
    public string? Reject(string item)
    {
        try
        {
            var json = JsonNode.Parse(item);
            Rehearse(json, Stopwatch.GetTimestamp());
            lock (_gate)
            {
                var result = _schema.Evaluate(json, _options);
                var detail = result.Details.FirstOrDefault(static one => one.HasErrors) ?? result;
                return result.IsValid
                    ? null
                    : $"the item does not fit the schema at '{detail.InstanceLocation}': {detail.Errors?.Values.First()}";
            }
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            return $"the item {(failure is JsonException ? "is not JSON" : "cannot be checked")}: {failure.Message}";
        }
    }

    private static IEnumerable<KeyValuePair<string, JsonNode?>> Children(JsonNode? node) =>
        node as JsonObject ?? (node as JsonArray)?.Select(static child => KeyValuePair.Create("", child)) ?? [];

    private static string? Text(JsonNode? node) => node is JsonValue value && value.TryGetValue<string>(out var text) ? text : null;

    /// <summary>
    /// Whether a $ref is a plain local path. The validator reads it as a URI, so with spaces or escapes it could resolve to another
    /// part of the schema than this class does.
    /// </summary>
    private static bool IsPlain(string reference) =>
        reference is ['#', .. var path] && path.All(static one => char.IsAsciiLetterOrDigit(one) || one is '/' or '$' or '_' or '-' or '.');

    /// <summary>
    /// Walks the schema and follows each $ref, to enforce the limits on depth and size. Collects the schema's regular expressions.
    /// </summary>
    private void Expand(JsonNode? node, int depth)
    {
        if (depth > DepthMax || ++_parts > PartsMax)
        {
            throw new FormatException($"it refers to itself, or has more than {DepthMax} levels or {PartsMax} parts");
        }

        foreach (var (name, child) in Children(node))
        {
            var target = child;
            if (
                (name is "$ref" or "$dynamicRef" or "$recursiveRef" || (name == "$id" && depth > 0))
                && Text(child) is { } reference
                && !(name == "$ref" && IsPlain(reference) && JsonPointer.Parse(reference).TryEvaluate(node!.Root, out target))
            )
            {
                throw new FormatException($"'{reference}' is not a plain path to a part of it, such as '#/$defs/name'");
            }

            var patterns =
                name == "patternProperties" ? Children(child).Select(static one => one.Key)
                : name == "pattern" && Text(child) is { } own ? [own]
                : [];
            foreach (var pattern in patterns)
            {
                _patterns[pattern] = new Regex(pattern, RegexOptions.ECMAScript, s_matchingMax);
            }

            Expand(target, depth + 1);
        }
    }

    /// <summary>
    /// Runs each pattern of the schema on every property name and string of an item, with a time limit. The validator matches without a
    /// time limit, so this trial run rejects a slow item first.
    /// </summary>
    private void Rehearse(JsonNode? node, long started, string name = "")
    {
        foreach (var pattern in _patterns.Values)
        {
            _ = (pattern.IsMatch(name), pattern.IsMatch(Text(node) ?? ""));
            if (Stopwatch.GetElapsedTime(started) > s_matchingMax)
            {
                throw new TimeoutException("the patterns of the schema take too long");
            }
        }

        foreach (var (key, child) in Children(node))
        {
            Rehearse(child, started, key);
        }
    }
}
