using System.Security;
using System.Text;

namespace Wetware.Compiler.Emit;

/// <summary>Writes indented lines. The same calls always produce the same text.</summary>
internal sealed class CodeWriter
{
    private readonly StringBuilder _text = new();
    private int _indent;
    private bool _blankWanted;
    private bool _justOpened = true;

    /// <summary>Writes one line at the current indentation.</summary>
    public void Line(string line)
    {
        if (_blankWanted && !_justOpened)
        {
            _text.Append('\n');
        }

        _blankWanted = false;
        _justOpened = false;
        if (line.Length > 0)
        {
            // Preprocessor lines are not indented.
            _text.Append(' ', line[0] == '#' ? 0 : _indent * 4).Append(line);
        }

        _text.Append('\n');
    }

    /// <summary>Inserts an empty line before the next one, unless the next line is the first in its block or closes the block.</summary>
    public void Blank() => _blankWanted = true;

    /// <summary>Writes a line with the constraints of its type parameters, and opens a block.</summary>
    public void Open(string head, params IEnumerable<string> constraints)
    {
        Head(head, constraints);
        Line("{");
        _indent++;
        _justOpened = true;
    }

    /// <summary>Closes the innermost block.</summary>
    public void Close(string end = "}")
    {
        _blankWanted = false;
        _justOpened = false;
        _indent--;
        Line(end);
        _blankWanted = true;
    }

    /// <summary>Writes a member of one line, with its summary.</summary>
    public void Member(string summary, string line, string? comment = null)
    {
        Summary(summary, comment);
        Line(line);
        Blank();
    }

    /// <summary>Writes a method whose body is one expression.</summary>
    public void Method(string head, IEnumerable<string> constraints, string value)
    {
        string[] lines = [head, .. constraints];
        lines[^1] += $" => {value};";
        Head(lines[0], lines[1..]);
        Blank();
    }

    /// <summary>Writes a summary: <c>comment</c>, which comes from the schema, or <c>summary</c> if the schema has no comment.</summary>
    public void Summary(string summary, string? comment = null)
    {
        var text = string.IsNullOrWhiteSpace(comment) ? summary : comment.Trim();
        var lines = Escape(text).Split('\n');
        if (lines.Length == 1)
        {
            Line($"/// <summary>{lines[0]}</summary>");
            return;
        }

        Line("/// <summary>");
        foreach (var line in lines)
        {
            var trimmed = line.TrimEnd();
            Line(trimmed.Length == 0 ? "///" : "/// " + trimmed);
        }

        Line("/// </summary>");
    }

    public override string ToString() => _text.ToString();

    private void Head(string head, IEnumerable<string> constraints)
    {
        Line(head);
        foreach (var constraint in constraints)
        {
            Line("    " + constraint);
        }
    }

    // Escapes a schema's text for a doc comment. Characters that XML cannot represent become '?'.
    private static string Escape(string text)
    {
        var clean = text.Replace("\r", "", StringComparison.Ordinal).ToCharArray();
        for (var i = 0; i < clean.Length; i++)
        {
            if ((char.IsControl(clean[i]) && clean[i] is not ('\n' or '\t')) || clean[i] is '\uFFFE' or '\uFFFF' or '\u2028' or '\u2029')
            {
                clean[i] = '?';
            }
        }

        return SecurityElement
            .Escape(new string(clean))
            .Replace("&apos;", "'", StringComparison.Ordinal)
            .Replace("&quot;", "\"", StringComparison.Ordinal);
    }
}
