using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Wetware.Core;

namespace Wetware.Fuzz.Mutants;

/// <summary>
/// Makes mutants of Raft mechanically: negated conditions, dropped statements, and changed bounds and operands. Assertions and exceptions
/// are left alone, because they do nothing in a correct run. The real files are left out, because the simulator replaces them.
/// </summary>
internal static class MutantGenerator
{
    private static readonly string[] s_folders = ["Raft/Consensus", "Raft/Tracking", "Raft/Quorums", "Raft/Log"];

    /// <summary>All mutants, in an order that the seed decides. Some do not compile.</summary>
    public static Mutant[] Shuffled(string root, ulong seed)
    {
        Mutant[] all =
        [
            .. s_folders
                .SelectMany(folder => Directory.EnumerateFiles(Path.Combine(root, folder), "*.cs", SearchOption.AllDirectories))
                .Select(path => Path.GetRelativePath(root, path).Replace('\\', '/'))
                .Where(static file => !file.StartsWith("Raft/Log/Files/", StringComparison.Ordinal))
                .Order(StringComparer.Ordinal)
                .SelectMany(file => Of(file, File.ReadAllText(Path.Combine(root, file)))),
        ];
        new Prng(seed).Shuffle(all.AsSpan());
        return all;
    }

    private static IEnumerable<Mutant> Of(string file, string text) =>
        from node in CSharpSyntaxTree.ParseText(text).GetRoot().DescendantNodes(static node => !IsDiagnostic(node))
        where !IsDiagnostic(node)
        from change in Changes(node)
        let line = change.Node.GetLocation().GetLineSpan().StartLinePosition.Line + 1
        select new Mutant($"{file}:{line}", file, change.Node.ToString(), change.After) { Offset = change.Node.SpanStart };

    private static bool IsDiagnostic(SyntaxNode node) =>
        node is ThrowStatementSyntax or ThrowExpressionSyntax or InterpolatedStringExpressionSyntax or AttributeSyntax
        || node is MethodDeclarationSyntax { Identifier.Text: nameof(ToString) }
        || (node is ExpressionStatementSyntax && node.ToString().StartsWith("Invariant.", StringComparison.Ordinal));

    private static IEnumerable<(SyntaxNode Node, string After)> Changes(SyntaxNode node) =>
        node switch
        {
            IfStatementSyntax { Condition: var condition } => [(condition, $"!({condition})")],
            ConditionalExpressionSyntax { Condition: var condition } => [(condition, $"!({condition})")],
            ExpressionStatementSyntax or ReturnStatementSyntax { Expression: null } or ContinueStatementSyntax => [(node, "{ }")],
            BinaryExpressionSyntax binary => Variants(binary).Select(after => (node, after)),
            MemberAccessExpressionSyntax { Name.Identifier.Text: "Next" or "Previous" } step => [(node, step.Expression.ToString())],
            MemberAccessExpressionSyntax { Name.Identifier.Text: "Min" } least => [(node, $"{least.Expression}.Max")],
            MemberAccessExpressionSyntax { Name.Identifier.Text: "Max" } most => [(node, $"{most.Expression}.Min")],
            _ => [],
        };

    private static string[] Variants(BinaryExpressionSyntax binary)
    {
        var (left, right) = (binary.Left.ToString(), binary.Right.ToString());
        return binary.OperatorToken.Text switch
        {
            "&&" or "||" => [left, right],
            "<" => [$"{left} <= {right}"],
            "<=" => [$"{left} < {right}"],
            ">" => [$"{left} >= {right}"],
            ">=" => [$"{left} > {right}"],
            "+" => [$"{left} - {right}", left],
            "-" => [$"{left} + {right}", left],
            _ => [],
        };
    }
}
