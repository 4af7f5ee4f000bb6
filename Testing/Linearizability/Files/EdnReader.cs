using System.Globalization;
using System.Text;

namespace Wetware.Linearizability.Files;

/// <summary>
/// Reads Jepsen's histories in the extensible data notation: maps such as <c>{:process 9, :type :invoke, :f :read}</c>, one after another or
/// in one vector. Keywords and symbols become strings, and tags are dropped.
/// </summary>
internal sealed class EdnReader(Scanner text)
{
    private readonly StringBuilder _token = new();
    private readonly Structure _values = new();

    public IEnumerable<FileEvent> Events()
    {
        var close = Skip(0) is '[' or '(' ? (text.Next() == '[' ? ']' : ')') : Scanner.End;
        for (text.BeginEvent(); Skip(0) != close; text.BeginEvent())
        {
            var line = text.Line;
            yield return Value(0) is Dictionary<object, object?> fields
                ? FileEvent.Of(line, fields.Keys.OfType<string>(), name => fields[name])
                : throw new HistoryFormatException(line, "expected a map such as {:process 0, :type :invoke, :f :read}");
        }

        text.Next();
        if (Skip(0) != Scanner.End)
        {
            throw text.Bad("text follows the end of the history");
        }
    }

    /// <summary>The next values; fewer if the text ends.</summary>
    public List<object?> Take(int count)
    {
        var values = new List<object?>(count);
        while (values.Count < count && Skip(0) != Scanner.End)
        {
            values.Add(Value(0));
        }

        return values;
    }

    /// <summary>All values up to a closing character, which is consumed.</summary>
    private object?[] Items(int close, int depth)
    {
        var (items, line) = (new List<object?>(), text.Line);
        while (Skip(depth) is var next && next != close)
        {
            items.Add(next == Scanner.End ? throw new HistoryFormatException(line, $"'{(char)close}' is missing") : Value(depth + 1));
        }

        text.Next();
        return [.. items];
    }

    private object? Value(int depth)
    {
        var first = depth > Limits.NestingMax ? throw text.Bad($"values are nested more than {Limits.NestingMax} deep") : Skip(depth);
        text.Next();
        switch (first)
        {
            case Scanner.End:
                throw text.Bad("the file ends too early");
            case ']' or ')' or '}':
                throw text.Bad($"unexpected '{(char)first}'");
            case '[' or '(':
                return Items(first == '[' ? ']' : ')', depth);
            case '{':
                return Map(Items('}', depth));
            case '"':
                return Quoted();
            case ':':
                return Token(null);
            case '\\':
                return Token((char)text.Next());
            case '#' when text.Peek() == '{':
                text.Next();
                return new HashSet<object?>(Items('}', depth), _values);
            case '#':
                var tag = Token(null);
                return tag.StartsWith('#') ? tag : Value(depth + 1);
            default:
                return Atom(Token((char)first));
        }
    }

    private static object? Atom(string token) =>
        token switch
        {
            "nil" => null,
            "true" or "false" => token == "true",
            [>= '0' and <= '9', ..] or ['-' or '+', >= '0' and <= '9', ..] => ExactNumber.Parse(token.TrimEnd('N', 'M')) ?? token,
            _ => token,
        };

    private Dictionary<object, object?> Map(object?[] items)
    {
        var map = new Dictionary<object, object?>(items.Length / 2, _values);
        for (var i = 0; i < items.Length; i += 2)
        {
            if (i + 1 == items.Length || !map.TryAdd(items[i] ?? "nil", items[i + 1]))
            {
                throw text.Bad($"the key {ValueText.Of(items[i])} {(i + 1 == items.Length ? "has no value" : "appears twice")}");
            }
        }

        return map;
    }

    private string Token(char? first)
    {
        _token.Clear().Append(first is { } one ? new ReadOnlySpan<char>(in one) : default);
        while (text.Peek() is var next and not (Scanner.End or '[' or ']' or '(' or ')' or '{' or '}' or '"' or ';') && !IsBlank(next))
        {
            _token.Append((char)text.Next());
        }

        return _token.ToString();
    }

    private string Quoted()
    {
        var line = text.Line;
        _token.Clear();
        while (text.Next() is var next and not '"')
        {
            _token.Append(
                next == Scanner.End ? throw new HistoryFormatException(line, "a string does not end")
                : next == '\\' ? Escaped()
                : (char)next
            );
        }

        return _token.ToString();
    }

    private char Escaped() =>
        text.Next() switch
        {
            'n' => '\n',
            't' => '\t',
            'r' => '\r',
            'b' => '\b',
            'f' => '\f',
            '"' => '"',
            '\\' => '\\',
            'u'
                when ushort.TryParse(
                    new string([(char)text.Next(), (char)text.Next(), (char)text.Next(), (char)text.Next()]),
                    NumberStyles.AllowHexSpecifier,
                    CultureInfo.InvariantCulture,
                    out var code
                ) => (char)code,
            _ => throw text.Bad("a string has an invalid escape"),
        };

    /// <summary>Skips blanks, comments and discarded values. Returns the next character.</summary>
    private int Skip(int depth)
    {
        for (var next = text.Peek(); ; next = text.Peek())
        {
            if (next == ';')
            {
                text.RestOfLine();
            }
            else if (next == '#' && text.Peek(1) == '_')
            {
                text.Next();
                text.Next();
                Value(depth + 1);
            }
            else if (next != Scanner.End && IsBlank(next))
            {
                text.Next();
            }
            else
            {
                return next;
            }
        }
    }

    private static bool IsBlank(int one) => one == ',' || char.IsWhiteSpace((char)one);
}
