using System.Text;

namespace Wetware.Protocol.Routing;

/// <summary>Reads the words and conditions of a query, and keeps the first error.</summary>
internal sealed class QueryScanner(string text)
{
    private const string OperatorLetters = "=!<>~";
    private int _at;

    public QueryError? Error { get; private set; }

    /// <summary>Whether there is nothing more to read.</summary>
    public bool IsDone => Error is not null || SkipSpace() == text.Length;

    public void Fail(int at, string message) => Error ??= new QueryError(text, at, message);

    /// <summary>Returns the position of the next word.</summary>
    public int SkipSpace()
    {
        while (_at < text.Length && char.IsWhiteSpace(text[_at]))
        {
            _at++;
        }

        return _at;
    }

    /// <summary>
    /// Reads up to a space or one of the characters in <paramref name="ends"/>. Inside quotes, those characters do not end the word, and
    /// two quotes stand for one.
    /// </summary>
    public string ReadWord(string ends = "")
    {
        var (letters, first, opened) = (new StringBuilder(), _at, -1);
        for (; _at < text.Length && (opened >= 0 || !(char.IsWhiteSpace(text[_at]) || ends.Contains(text[_at]))); _at++)
        {
            if (opened < 0 && (text[_at] == '"' || (text[_at] == '\'' && _at == first)))
            {
                opened = _at;
            }
            else if (opened < 0 || text[_at] != text[opened])
            {
                letters.Append(text[_at]);
            }
            else if (_at + 1 < text.Length && text[_at + 1] == text[opened])
            {
                letters.Append(text[_at++]);
            }
            else
            {
                opened = -1;
            }
        }

        if (opened >= 0)
        {
            Fail(opened, "this quote is not closed");
        }

        return letters.ToString();
    }

    /// <summary>Reads the condition after a keyword; null after an error.</summary>
    public Condition? ReadCondition(string keyword)
    {
        var at = SkipSpace();
        var name = ReadWord(OperatorLetters + "(");
        var (nameEnd, signAt) = (_at, SkipSpace());
        while (_at < text.Length && OperatorLetters.Contains(text[_at]))
        {
            _at++;
        }

        var sign = text[signAt.._at];
        var relation = Array.IndexOf(Condition.Operators, sign);
        if (name.Length == 0 || sign.Length == 0)
        {
            Fail(at, $"{keyword} needs a key and a value, for example host=web");
        }
        else if (relation < 0)
        {
            Fail(signAt, $"'{sign}' is not one of {string.Join(' ', Condition.Operators)}");
        }
        else if (signAt > nameEnd)
        {
            // "a = b" has a value after its space, and "a= LIMIT 1" has none.
            SkipSpace();
        }

        var (valueAt, value) = (_at, ReadWord());
        try
        {
            var condition = Error is null ? new Condition(name, (Relation)relation, value) : null;
            var isOrder = keyword is "FROM" or "TO" || sign is ['<' or '>', ..];
            if (isOrder && condition is { SpelledNumber: null } && IsNumberWithComma(text[valueAt.._at]))
            {
                Fail(valueAt, $"the comma in '{value}' is ambiguous: write a number as 1.5 or 1500, and text in quotes");
            }

            return Error is null ? condition : null;
        }
        catch (ArgumentException failure)
        {
            Fail(at, failure.Message.Split(" (Parameter")[0]);
            return null;
        }
    }

    private static bool IsNumberWithComma(string word) =>
        word.Contains(',', StringComparison.Ordinal)
        && word.TrimStart('-', '+').Split(',', '.').All(static digits => digits.Length > 0 && digits.All(char.IsAsciiDigit));
}
