using System.Text;

namespace Wetware.Crawler.Scraping;

/// <summary>
/// Writes blocks of lines, up to a size limit. Each line gets the prefixes of its open containers, which are block quotes and list items. A
/// container without content produces no output.
/// </summary>
internal sealed class BlockWriter
{
    private readonly StringBuilder _text = new();
    private readonly List<(string Mark, string Indent)> _containers = [];

    /// <summary>The number of open containers, from the outermost, whose first line has been written.</summary>
    private int _started;
    private bool _needsBlankLine;

    public int Length => _text.Length;

    public void Separate() => _needsBlankLine = true;

    /// <summary>
    /// Starts a quote or a list item. Its first line is prefixed with <c>mark</c>, and its further lines with <c>indent</c>.
    /// </summary>
    public void Open(string mark, string indent) => _containers.Add((mark, indent));

    public void Close()
    {
        _containers.RemoveAt(_containers.Count - 1);
        _started = Math.Min(_started, _containers.Count);
    }

    public void Write(string lines)
    {
        if (_needsBlankLine && _text.Length > 0)
        {
            _text.Append(string.Concat(_containers.Take(_started).Select(static one => one.Indent)).TrimEnd()).Append('\n');
        }

        _needsBlankLine = false;
        foreach (var line in lines.AsSpan().Split('\n'))
        {
            for (var i = 0; i < _containers.Count; i++)
            {
                _text.Append(i < _started ? _containers[i].Indent : _containers[i].Mark);
            }

            _started = _containers.Count;
            ItemList.RequireRoom(_text.Append(lines.AsSpan(line)).Append('\n').Length);
        }
    }

    public override string ToString() => _text.ToString(0, Math.Max(_text.Length - 1, 0));
}
