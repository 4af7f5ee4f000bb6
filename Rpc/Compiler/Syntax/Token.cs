namespace Wetware.Compiler.Syntax;

/// <summary>A token and its range of bytes. The value of a text or data literal is its content; that of an integer is decimal.</summary>
internal readonly record struct Token(TokenKind Kind, string Value, int Start, int End)
{
    public bool Is(string word) => Kind is TokenKind.Name or TokenKind.Operator or TokenKind.Mark && Value == word;
}
