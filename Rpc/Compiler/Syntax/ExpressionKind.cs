namespace Wetware.Compiler.Syntax;

/// <summary>
/// The kinds of expressions. A name at file scope is <c>.a</c>, a member is <c>A.b</c>, and an application is <c>A(B)</c>.
/// </summary>
internal enum ExpressionKind
{
    Integer,
    Float,
    Text,
    Data,
    List,
    Tuple,
    Import,
    Embed,
    Name,
    FileName,
    Member,
    Application,
}
