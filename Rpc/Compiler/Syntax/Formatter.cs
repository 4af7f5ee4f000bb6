using System.Text;

namespace Wetware.Compiler.Syntax;

/// <summary>
/// Lays out a schema: one statement per line, two spaces per level of indentation, and the usual spaces between tokens. It keeps the line
/// breaks inside statements. It also keeps single empty lines, because they decide which declaration a comment documents.
/// </summary>
internal sealed class Formatter
{
    private readonly StringBuilder _text = new();

    // One entry for each open bracket: the indentation of the bracket's line or, for a '{', of the statement that the block belongs to.
    private readonly Stack<(int Indent, bool IsBlock)> _open = new([(-2, true)]);
    private Token _previous;
    private int _indent;
    private bool _inStatement;

    /// <exception cref="CompileException">The syntax is wrong.</exception>
    public static byte[] Format(SourceText source)
    {
        Parser.Parse(source);
        var formatter = new Formatter();
        foreach (var token in new Lexer(source).Tokens())
        {
            formatter.Add(token, source.Text);
        }

        return Encoding.Latin1.GetBytes(formatter._text.Append('\n').ToString());
    }

    private static bool Closes(Token token) => token.Is("}") || token.Is(")") || token.Is("]");

    private void Add(Token token, string source)
    {
        var isComment = token.Kind == TokenKind.Comment;
        var gap = source.AsSpan(_previous.End..token.Start);
        var startsLine = gap.Contains('\r') || (!_inStatement && !isComment && !(_previous.Is("{") && token.Is("}")));
        var breaks = Math.Clamp(gap.Count('\n'), startsLine ? 1 : 0, token.Is("}") ? 1 : 2);
        var outer = Closes(token) ? _open.Pop() : _open.Peek();
        if (_text.Length > 0 && breaks > 0)
        {
            _indent =
                outer.Indent
                + (
                    Closes(token) ? 0
                    : _inStatement && outer.IsBlock && !token.Is("{") ? 6
                    : 2
                );
            _text.Append('\n', breaks).Append(' ', _indent);
        }
        else if (_text.Length > 0)
        {
            _text.Append(
                ' ',
                isComment ? 2
                    : NeedsSpace(token) ? 1
                    : 0
            );
        }

        _text.Append(isComment ? token.Value.TrimEnd(' ', '\t', '\r') : source[token.Start..token.End]);
        if (token.Is("{") || token.Is("(") || token.Is("["))
        {
            _open.Push(token.Is("{") ? (outer.Indent + 2, true) : (_indent, false));
        }

        _inStatement = isComment ? _inStatement : !(token.Is(";") || token.Is("{") || token.Is("}"));
        _previous = token;
    }

    private bool NeedsSpace(Token token) =>
        _previous switch
        {
            // Two operators without a space between them would be read as one token.
            { Kind: TokenKind.Operator } => token.Kind == TokenKind.Operator || _previous.Value is "=" or "->",
            { Kind: TokenKind.Mark, Value: "(" or "[" } => false,
            _ when Closes(token) || token.Is(",") || token.Is(";") || token.Is("!") => false,
            _ when token.Is(".") => _previous.Is(",") || _previous.Is("using") || _previous.Is("]") || _previous.Kind == TokenKind.Integer,
            _ => !token.Is("(") || _previous.Kind != TokenKind.Name,
        };
}
