using System.Security.Cryptography;
using System.Text;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Wetware.Fuzz.Mutants.Generated;

/// <summary>
/// The mutations of a library: negated conditions, dropped statements and guards, and changed bounds and operands. Assertions, exceptions,
/// texts, logging and metrics are left alone.
/// </summary>
internal static class Mutations
{
    /// <summary>
    /// All mutations, in an order that the seed decides. An edit of the sources does not reorder the mutations that it leaves unchanged.
    /// </summary>
    public static Mutation[] Shuffled(Compilation library, MutationScope scope, ulong seed) =>
        [
            .. from tree in library.SyntaxTrees
            let file = Path.GetRelativePath(Sources.Root(), tree.FilePath).Replace('\\', '/')
            where scope.Contains(file)
            from mutation in Of(file, tree)
            orderby Hash($"{seed} {mutation.Id}")
            select mutation,
        ];

    private static IEnumerable<Mutation> Of(string file, SyntaxTree tree) =>
        tree.GetRoot()
            .DescendantNodes(static node => !IsExempt(node))
            .Where(static node => !IsExempt(node))
            .SelectMany(static node => Replacements(node).Concat(Conditions(node)))
            .GroupBy(mutation => $"{file} {NameOf(mutation.Node)} {mutation.Change}", StringComparer.Ordinal)
            .SelectMany(same => same.Select((mutation, i) => mutation with { Id = $"{Hash($"{same.Key} {i}"):x8}", File = file }));

    private static uint Hash(string text) => BitConverter.ToUInt32(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    private static string NameOf(SyntaxNode node) =>
        node.FirstAncestorOrSelf<MemberDeclarationSyntax>()!
            .ChildTokens()
            .FirstOrDefault(static token => token.IsKind(SyntaxKind.IdentifierToken))
            .Text;

    private static bool IsExempt(SyntaxNode node) =>
        node is ThrowStatementSyntax or ThrowExpressionSyntax or InterpolatedStringExpressionSyntax or AttributeSyntax
        || node is MethodDeclarationSyntax { Identifier.Text: nameof(ToString) }
        // A static field is set once, and could not be switched afterwards.
        || (node is FieldDeclarationSyntax field && field.Modifiers.Any(SyntaxKind.StaticKeyword))
        || (node is ExpressionStatementSyntax && node.ToString().StartsWith("Invariant.", StringComparison.Ordinal))
        || IsReport(node);

    /// <summary>Whether it only builds a text, logs, or counts a metric.</summary>
    private static bool IsReport(SyntaxNode node) =>
        node switch
        {
            InterpolatedStringExpressionSyntax or LiteralExpressionSyntax { Token.Value: string } => true,
            BinaryExpressionSyntax { OperatorToken.Text: "+" } sum => IsReport(sum.Left) || IsReport(sum.Right),
            ConditionalExpressionSyntax choice => IsReport(choice.WhenTrue) && IsReport(choice.WhenFalse),
            ExpressionStatementSyntax { Expression: InvocationExpressionSyntax call } => call.GetFirstToken().Text == "Metrics"
                || (call.GetFirstToken().Text == "Log" && $"{call.ArgumentList}".Contains("logger", StringComparison.Ordinal)),
            BlockSyntax block => block.Statements.Count > 0 && block.Statements.All(IsReport),
            IfStatementSyntax branch => IsReport(branch.Statement) && (branch.Else is null || IsReport(branch.Else.Statement)),
            _ => false,
        };

    /// <summary>The mutations that depend on the kind of a syntax node.</summary>
    private static Mutation[] Replacements(SyntaxNode node) =>
        node switch
        {
            ExpressionStatementSyntax or ReturnStatementSyntax { Expression: null } or ContinueStatementSyntax =>
            [
                new(node, "nothing", static (number, _, original) => $"{{ if (!MutantSwitch.On({number})) {{ {original} }} }}"),
            ],
            BinaryExpressionSyntax { OperatorToken.Text: "<" or "<=" or ">" or ">=" } comparison => [Bound(comparison)],
            BinaryExpressionSyntax { OperatorToken.Text: "+" or "-" } sum =>
            [
                Replace(sum, static it => $"{it.Left} {(it.OperatorToken.Text == "+" ? '-' : '+')} {it.Right}"),
                Replace(sum, static it => $"{it.Left}"),
            ],
            MemberAccessExpressionSyntax { Name.Identifier.Text: "Next" or "Previous" } step =>
            [
                Replace(step, static it => $"{it.Expression}"),
            ],
            InvocationExpressionSyntax call when $"{call.Expression}" is "Min" or "Max" or "Math.Min" or "Math.Max" =>
            [
                Replace(call, static it => $"{it.Expression}"[..^2] + ($"{it.Expression}"[^1] == 'n' ? "ax" : "in") + it.ArgumentList),
            ],
            _ => [],
        };

    /// <summary>The mutations that depend on the position of a syntax node in its parent.</summary>
    private static Mutation[] Conditions(SyntaxNode node) =>
        node.Parent switch
        {
            IfStatementSyntax { Condition: var condition } when condition == node => [Negate(node)],
            ConditionalExpressionSyntax { Condition: var condition } when condition == node => [Negate(node)],
            WhenClauseSyntax => [Fix(node, value: true)],
            BinaryExpressionSyntax { OperatorToken.Text: "&&" or "||" } both when !node.IsKind(both.Kind()) =>
            [
                Fix(node, both.OperatorToken.Text == "&&"),
            ],
            _ => [],
        };

    private static Mutation Negate(SyntaxNode node) =>
        new(node, "the opposite", static (number, _, original) => $"(({original}) != MutantSwitch.On({number}))");

    private static Mutation Fix(SyntaxNode node, bool value) =>
        value
            ? new(node, "true", static (number, _, original) =>
                $"(MutantSwitch.IsActive({number}) || MutantSwitch.Pick({number}, {original}, true))"
            )
            : new(node, "false", static (number, _, original) =>
                $"(!MutantSwitch.IsActive({number}) && MutantSwitch.Pick({number}, {original}, false))"
            );

    private static Mutation Replace<T>(T node, Func<T, string> change)
        where T : SyntaxNode =>
        new(node, change(node), (number, current, original) => $"(MutantSwitch.On({number}) ? {change((T)current)} : {original})");

    /// <summary>
    /// Swaps a strict comparison for an inclusive one, or the reverse. If the operands have no side effects, both forms are evaluated, so
    /// the mutant counts as reached only when the operands are equal.
    /// </summary>
    private static Mutation Bound(BinaryExpressionSyntax comparison)
    {
        var replaced = Replace(comparison, Other);
        var mayHaveEffects = comparison
            .DescendantNodes()
            .Any(static node =>
                node
                    is InvocationExpressionSyntax
                        or AssignmentExpressionSyntax
                        or PrefixUnaryExpressionSyntax
                        or PostfixUnaryExpressionSyntax
            );
        return mayHaveEffects
            ? replaced
            : replaced with
            {
                Switched = static (number, node, original) =>
                    $"MutantSwitch.Pick({number}, {original}, {Other((BinaryExpressionSyntax)node)})",
            };

        static string Other(BinaryExpressionSyntax it) =>
            $"{it.Left} {it.OperatorToken.Text[0]}{(it.OperatorToken.Text.Length == 1 ? "=" : "")} {it.Right}";
    }
}
