namespace Wetware.Compiler.Syntax;

/// <summary>A type, a value or the use of an annotation. The grammar is the same for all.</summary>
internal sealed record Expression(ExpressionKind Kind, string Value, int Start, int End)
{
    /// <summary>The <c>A</c> in a member access <c>A.b</c> or in an application <c>A(B)</c>.</summary>
    public Expression? Left { get; init; }

    /// <summary>The items in the brackets of a list, or in the parentheses of a tuple or an application.</summary>
    public IReadOnlyList<Expression> Items { get; init; } = [];

    /// <summary>The name before '=', for an item in parentheses.</summary>
    public Token? Label { get; init; }

    /// <summary>What the parentheses contain: the item itself if there is a single unnamed one, and otherwise a tuple.</summary>
    public Expression Content => Items is [{ Label: null } only] ? only : this with { Kind = ExpressionKind.Tuple, Left = null };

    /// <summary>If this expression is the use of an annotation: the annotation's name, without its argument.</summary>
    public Expression Head => Kind == ExpressionKind.Application ? Left! : this;

    public IEnumerable<Expression> Imports =>
        Kind == ExpressionKind.Import ? [this] : Items.SelectMany(item => item.Imports).Concat(Left?.Imports ?? []);
}
