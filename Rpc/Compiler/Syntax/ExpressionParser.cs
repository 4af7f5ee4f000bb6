using System.Text;

namespace Wetware.Compiler.Syntax;

/// <summary>Parses types and values.</summary>
internal sealed class ExpressionParser(TokenCursor tokens)
{
    public Expression Parse(int depth = 0)
    {
        tokens.CheckDepth(depth);
        var left = First(depth + 1);
        while (true)
        {
            tokens.CheckDepth(depth++);
            if (tokens.Take("."))
            {
                left = new(ExpressionKind.Member, Name(), left.Start, tokens.End) { Left = left };
            }
            else if (tokens.Take("("))
            {
                left = Tuple(left.Start, depth) with { Kind = ExpressionKind.Application, Value = left.Value, Left = left };
            }
            else
            {
                return left;
            }
        }
    }

    private Expression First(int depth)
    {
        var token = tokens.Peek();
        if (token.Kind is TokenKind.End or TokenKind.Mark or TokenKind.Operator && token.Value is not ("(" or "[" or "." or "-"))
        {
            throw tokens.Expected("a type or a value");
        }

        tokens.Next();
        var next = tokens.Peek();
        return (token.Kind, token.Value) switch
        {
            (TokenKind.Integer, _) => Of(ExpressionKind.Integer, token.Value),
            (TokenKind.Float, _) => Of(ExpressionKind.Float, token.Value),
            (TokenKind.Data, _) => Of(ExpressionKind.Data, token.Value),
            (TokenKind.Text, _) => Of(ExpressionKind.Text, Joined(token.Value)),
            (_, "(") => Tuple(token.Start, depth).Content,
            (_, "[") => Of(ExpressionKind.List, "") with { Items = tokens.Items("]", () => Parse(depth)), End = tokens.End },
            (_, ".") => Of(ExpressionKind.FileName, Name()),
            (_, "-") when tokens.Take("inf") => Of(ExpressionKind.Float, "-Infinity"),
            (_, "-") when next.Kind == TokenKind.Float => Of(ExpressionKind.Float, "-" + tokens.Next().Value),
            (_, "-") => Of(ExpressionKind.Integer, "-" + tokens.Expect(TokenKind.Integer, "a number").Value),
            (_, "import") when next.Kind == TokenKind.Text => Of(ExpressionKind.Import, SourceText.Decode(tokens.Next().Value)),
            (_, "embed") when next.Kind == TokenKind.Text => Of(ExpressionKind.Embed, SourceText.Decode(tokens.Next().Value)),
            _ => Of(ExpressionKind.Name, token.Value),
        };

        Expression Of(ExpressionKind kind, string value) => new(kind, value, token.Start, tokens.End);
    }

    private string Name() => tokens.Expect(TokenKind.Name, "a name").Value;

    private string Joined(string first)
    {
        var text = new StringBuilder(first);
        while (tokens.Peek().Kind == TokenKind.Text)
        {
            text.Append(tokens.Next().Value);
        }

        return text.ToString();
    }

    private Expression Tuple(int start, int depth)
    {
        var items = tokens.Items(")", () => Item(depth));
        return new(ExpressionKind.Tuple, "", start, tokens.End) { Items = items };
    }

    private Expression Item(int depth)
    {
        if (!tokens.Peek(1).Is("="))
        {
            return Parse(depth);
        }

        var label = tokens.Expect(TokenKind.Name, "the name of a field");
        tokens.Next();
        return Parse(depth) with { Label = label };
    }
}
