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

    /// <summary>Inserts an empty line before the next one, unless that one is the first or the end of its block.</summary>
    public void Blank() => _blankWanted = true;

    /// <summary>Writes a line and opens a block.</summary>
    public void Open(string head)
    {
        Line(head);
        OpenBlock();
    }

    /// <summary>Opens a block after its first line.</summary>
    public void OpenBlock()
    {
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

    /// <summary>Writes a continuation of the previous line.</summary>
    public void Continued(string line)
    {
        _indent++;
        Line(line);
        _indent--;
    }

    public override string ToString() => _text.ToString();
}
