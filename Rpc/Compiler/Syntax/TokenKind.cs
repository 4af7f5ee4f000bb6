namespace Wetware.Compiler.Syntax;

/// <summary>The kinds of tokens. A mark is a bracket, a comma or a semicolon.</summary>
internal enum TokenKind
{
    End,
    Name,
    Integer,
    Float,
    Text,
    Data,
    Operator,
    Mark,
    Comment,
}
