using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Json.Path;

namespace Wetware.Crawler.Scraping;

/// <summary>
/// A CSS selector or a JSONPath (RFC 9535), and the steps after it, each of which takes the values of the one before:
/// <c>script#state::json($.price)::re([0-9.]+)</c>. Safe for concurrent use.
/// </summary>
internal sealed partial class FieldQuery
{
    private readonly Step? _path;
    private readonly List<Step> _steps = [];

    /// <summary>The leading member names of the path: <c>$.data.items</c> for <c>$.data.items[*]</c>.</summary>
    private readonly JsonPath? _start;

    /// <summary>
    /// Whether the query ends with a path to at most one value, such as <c>$.tags</c>. If that value is an array and the caller wants a
    /// list, the array's entries are returned instead.
    /// </summary>
    private bool _isSingular;

    /// <exception cref="FormatException">The query is invalid.</exception>
    public FieldQuery(string text)
    {
        if (text.Length > ScrapeLimits.SelectorCharactersMax)
        {
            throw new FormatException($"a selector has at most {ScrapeLimits.SelectorCharactersMax} characters");
        }

        text = text.Trim();
        var end = EndOfSource(text);
        _path = text.StartsWith('$') ? PathOf(text[..end].TrimEnd()) : null;
        _start = _path is not null && JsonPath.TryParse(LeadingNames.Match(text).Value, out var start) ? start : null;
        Selector = _path is null ? new(text[..end]) { KeepsScripts = end < text.Length } : null;

        // A regular expression can contain unbalanced brackets, so a step ends only where the next one starts.
        foreach (var step in end < text.Length ? StepStart.Split(text[end..]).Skip(1).Chunk(2) : [])
        {
            var argument = step[1].TrimEnd() is [.. var inner, ')']
                ? inner
                : throw new FormatException($"'::{step[0]}({step[1]}' lacks its ')'");
            _steps.Add(step[0] == "json" ? PathOf(argument.Trim()) : ExpressionOf(argument));
            ReadsJson |= step[0] == "json";
        }
    }

    private delegate IEnumerable<JsonNode> Step(JsonNode value, PageData page);

    /// <summary>The CSS selector; null if the query starts with a JSONPath.</summary>
    public FieldSelector? Selector { get; }

    public bool ReadsJson
    {
        get => field || _path is not null;
        private init;
    }

    /// <summary>Whether the query is only a CSS selector, without further steps.</summary>
    public bool IsSelector => _path is null && _steps.Count == 0;

    [GeneratedRegex(@"::(?<step>json|re)\(", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex StepStart { get; }

    [GeneratedRegex(@"^\$(\.\w+|\['[^'\\]*'\]|\[""[^""\\]*""\])+", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex LeadingNames { get; }

    /// <summary>Matches the P in Python's syntax for a named group, <c>(?P&lt;name&gt;...)</c>, which Scrapy users write.</summary>
    [GeneratedRegex(@"(?<=(?<!\\)\(\?)P(?=<\w+>)", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex PythonGroup { get; }

    /// <summary>
    /// Matches the JSONPath functions match() and search(). The JSONPath library runs their regular expressions with backtracking, and
    /// cannot be interrupted.
    /// </summary>
    [GeneratedRegex(@"\b(match|search)\s*\(", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex UnboundedFunction { get; }

    /// <summary>The values in the order of the page. JSON nulls are skipped.</summary>
    /// <param name="page">The page.</param>
    /// <param name="scope">The element or JSON value from which the query starts.</param>
    /// <param name="isList">Whether the caller wants a list of all values, instead of only the first.</param>
    public IEnumerable<JsonNode> Values(PageData page, ItemScope scope, bool isList)
    {
        var values =
            _path is not null ? (scope.Json is { } root ? [root] : page.Scripts).SelectMany(one => _path(one, page))
            : page.Tree is { } tree ? Selector!.Values(tree, scope.Element).Select(static text => (JsonNode)text)
            : [];
        values = _steps.Aggregate(values, (all, step) => all.SelectMany(one => step(one, page)));
        return isList && _isSingular ? values.SelectMany(static one => one is JsonArray list ? list.OfType<JsonNode>() : [one]) : values;
    }

    /// <summary>
    /// Whether a JSON value contains the path's leading members, such as <c>data.items</c> for <c>$.data.items[*]</c>, even if their value
    /// is empty or null.
    /// </summary>
    public bool HasStart(JsonNode? root) => _start is null || _start.Evaluate(root).Matches.Count > 0;

    private static int EndOfSource(string text) =>
        SelectorText
            .Find(text, ":")
            .FirstOrDefault(at => StepStart.Match(text, at) is { Success: true } step && step.Index == at, text.Length);

    private Step PathOf(string text)
    {
        if (UnboundedFunction.IsMatch(text))
        {
            throw new FormatException("a JSONPath cannot use match() or search(); add ::re(expression) after it");
        }

        var path =
            text.StartsWith('$') && JsonPath.TryParse(text, out var parsed)
                ? parsed
                : throw new FormatException($"'{text}' is not a JSONPath, such as $.items[*].name or $['unit-price']");
        _isSingular = path.IsSingular;
        var isStep = _path is not null || Selector is not null;
        return (value, page) =>
            isStep && value.GetValueKind() == JsonValueKind.String
                ? page.Parse((string)value!).SelectMany(root => Select(root, page))
                : Select(value, page);

        IEnumerable<JsonNode> Select(JsonNode root, PageData page)
        {
            foreach (var match in path.Evaluate(root).Matches)
            {
                page.CheckTime();
                if (match.Value is { } value)
                {
                    yield return value;
                }
            }
        }
    }

    /// <summary>Creates a regular expression step. Each match yields its first successful group, or else the whole match.</summary>
    private Step ExpressionOf(string text)
    {
        _isSingular = false;
        Regex expression;
        try
        {
            expression = new(
                text.Length > 0 ? PythonGroup.Replace(text, "") : throw new FormatException("::re() needs an expression"),
                RegexOptions.NonBacktracking | RegexOptions.CultureInvariant
            );
        }
        catch (ArgumentException failure)
        {
            throw new FormatException($"'{text}' is not a regular expression: {failure.Message}", failure);
        }
        catch (NotSupportedException failure)
        {
            throw new FormatException($"'{text}' cannot run in linear time; avoid lookarounds, backreferences and large counts", failure);
        }

        return Find;

        IEnumerable<JsonNode> Find(JsonNode value, PageData page)
        {
            var input = value.GetValueKind() == JsonValueKind.String ? (string)value! : ItemList.TextOf(value);
            for (var match = expression.Match(input); match.Success; match = match.NextMatch())
            {
                page.CheckTime();
                if ((match.Groups.Values.Skip(1).FirstOrDefault(static one => one.Success) ?? match).Value is { Length: > 0 } found)
                {
                    yield return found;
                }
            }
        }
    }
}
