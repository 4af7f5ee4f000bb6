using System.Text;
using Wetware.Linearizability.Engine;

namespace Wetware.Linearizability.Files;

/// <summary>
/// Reads the characters of a history file, and counts its lines. It throws if one event (a record of the file) is too long.
/// </summary>
internal sealed class Scanner(TextReader text, int firstLine = 1, int bufferChars = 1 << 14)
{
    public const int End = -1;

    private readonly char[] _buffer = new char[bufferChars];
    private readonly StringBuilder _line = new();
    private int _at;
    private int _length;
    private int _eventChars;

    /// <summary>The limits on time and memory. They are checked whenever the buffer is refilled.</summary>
    public Budget Budget { get; init; } = Budget.Unlimited;

    /// <summary>The line of the next character.</summary>
    public int Line { get; private set; } = firstLine;

    /// <summary>
    /// Returns a character ahead without consuming it, or <see cref="End"/>. The distance must be less than the size of the buffer.
    /// </summary>
    public int Peek(int ahead = 0)
    {
        while (_at + ahead >= _length)
        {
            _buffer.AsSpan(_at.._length).CopyTo(_buffer);
            (_at, _length) = (0, _length - _at);
            Budget.Require((long)_eventChars * Limits.EventBytesPerChar);
            var read = text.Read(_buffer.AsSpan(_length));
            if (read == 0)
            {
                return End;
            }

            _length += read;
        }

        return _buffer[_at + ahead];
    }

    public int Next()
    {
        var next = Peek();
        if (next is 0 or '\uffff' || ++_eventChars > Limits.EventCharsMax)
        {
            throw Bad(next is 0 or '\uffff' ? "this is not UTF-8 text" : $"an event is longer than {Limits.EventCharsMax} characters");
        }

        _at += next == End ? 0 : 1;
        Line += next == '\n' || (next == '\r' && Peek() != '\n') ? 1 : 0;
        return next;
    }

    /// <summary>
    /// Skips white space, and resets the character count that limits the size of an event. Returns false at the end of the text.
    /// </summary>
    public bool BeginEvent()
    {
        for (_eventChars = 0; Peek() is var next and not End && char.IsWhiteSpace((char)next); _eventChars = 0)
        {
            Next();
        }

        return Peek() != End;
    }

    /// <summary>The rest of the line, without its end.</summary>
    public string RestOfLine()
    {
        _line.Clear();
        while (Peek() is not (End or '\n' or '\r'))
        {
            _line.Append((char)Next());
        }

        return _line.ToString();
    }

    public HistoryFormatException Bad(string message) => new(Line, message);
}
