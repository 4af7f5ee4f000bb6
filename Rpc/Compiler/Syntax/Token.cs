namespace Wetware.Compiler.Syntax;

/// <summary>
/// A token and its range of bytes. For a text or data literal, <c>Value</c> is its content. For an integer, it is the number in decimal.
/// </summary>
internal readonly record struct Token(TokenKind Kind, string Value, int Start, int End)
{
    public bool Is(string word) => Kind is TokenKind.Name or TokenKind.Operator or TokenKind.Mark && Value == word;
}
