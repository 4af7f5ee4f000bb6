namespace Wetware.Compiler.Syntax;

/// <summary>The position of the parser in the tokens of a file.</summary>
internal sealed class TokenCursor(SourceText source)
{
    private readonly Token[] _tokens = [.. new Lexer(source).Tokens().Where(token => token.Kind != TokenKind.Comment)];
    private int _at;

    /// <summary>The offset after the last token that was taken.</summary>
    public int End => _at == 0 ? 0 : _tokens[_at - 1].End;

    public Token Peek(int ahead = 0) => _at + ahead < _tokens.Length ? _tokens[_at + ahead] : new(TokenKind.End, "", End, End);

    public Token Next() => _at < _tokens.Length ? _tokens[_at++] : Peek();

    public bool Take(string word) => Peek().Is(word) && Next().Is(word);

    public Token Expect(string word, string? what = null) => Peek().Is(word) ? Next() : throw Expected(what ?? $"'{word}'");

    public Token Expect(TokenKind kind, string what) => Peek().Kind == kind ? Next() : throw Expected(what);

    /// <summary>Reads items with commas between them, and the closing bracket.</summary>
    public List<T> Items<T>(string close, Func<T> item)
    {
        var items = new List<T>();
        while (!Take(close))
        {
            items.Add(item());
            if (!Peek().Is(close))
            {
                Expect(",", $"',' or '{close}'");
            }
        }

        return items;
    }

    public CompileException Expected(string what) =>
        Peek() switch
        {
            { Kind: TokenKind.End } => Error($"expected {what}, but the file ends"),
            { Kind: TokenKind.Text or TokenKind.Data } => Error($"expected {what}, but found a literal"),
            { Kind: TokenKind.Operator, Value: { Length: > 1 } and not "->" } found => Error(
                $"expected {what}, but found '{found.Value}'; put a space between two signs"
            ),
            var found => Error($"expected {what}, but found '{found.Value}'"),
        };

    public void CheckDepth(int depth)
    {
        if (depth > CompilerLimits.NestingMax)
        {
            throw Error($"the nesting is deeper than {CompilerLimits.NestingMax} levels");
        }
    }

    /// <summary>Skips the rest of a statement that has an error.</summary>
    public void SkipStatement()
    {
        var depth = 0;
        while (Peek().Kind != TokenKind.End && (depth > 0 || !Peek().Is("}")))
        {
            var token = Next();
            depth +=
                token.Is("{") ? 1
                : token.Is("}") ? -1
                : 0;
            if (depth == 0 && (token.Is(";") || token.Is("}")))
            {
                return;
            }
        }
    }

    private CompileException Error(string message) => source.Error(Peek().Start, message);
}
