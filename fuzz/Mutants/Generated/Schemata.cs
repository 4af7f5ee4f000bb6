using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Wetware.Fuzz.Mutants.Generated;

/// <summary>
/// One build of Raft that contains a sample of mutants, each behind a switch (mutant schemata, Untch et al. 1993). A run without a mutant
/// records which of them it reaches, so the others need not run.
/// </summary>
/// <param name="Mutants">The sample. The number of a mutant is its index.</param>
/// <param name="Population">The number of mutations from which it was drawn.</param>
/// <param name="Image">The assembly.</param>
internal sealed record Schemata(Mutation[] Mutants, int Population, byte[] Image)
{
    public const string Assembly = "Wetware.Raft";

    /// <summary>The variable that has the number of the active mutant at the start of a process.</summary>
    public const string ActiveVariable = "WW_MUTANT";

    /// <summary>The variable that names a file. At its end, the process writes a byte for each mutant there: 1 if it was reached.</summary>
    public const string ReachedVariable = "WW_MUTANTS_REACHED";

    /// <summary>Takes the first mutations of the seed's order that compile.</summary>
    public static Schemata Build(ulong seed, int count)
    {
        var raft = MutantCompiler.Load("Raft").AddSyntaxTrees(MutantCompiler.Parse("MutantSwitch.cs", Switch(count)));
        var all = Mutations.Shuffled(raft, seed);
        Mutation[] sample = [.. all.Where(mutation => Compiles(raft, mutation)).Take(count)];
        foreach (var file in sample.Index().GroupBy(static mutant => mutant.Item.Node.SyntaxTree))
        {
            raft = raft.ReplaceSyntaxTree(file.Key, Rewrite(file.Key, file));
        }

        return new(sample, all.Length, MutantCompiler.Emit(raft, "the sample"));
    }

    private static bool Compiles(Compilation raft, Mutation mutation)
    {
        var (original, member) = (mutation.Node.SyntaxTree, mutation.Node.FirstAncestorOrSelf<MemberDeclarationSyntax>()!);
        var changed = Rewrite(original, [(0, mutation)]);
        var span = new Microsoft.CodeAnalysis.Text.TextSpan(member.SpanStart, member.Span.Length + changed.Length - original.Length);
        return !raft.ReplaceSyntaxTree(original, changed)
            .GetSemanticModel(changed)
            .GetDiagnostics(span)
            .Any(static diagnostic => diagnostic.Severity == DiagnosticSeverity.Error);
    }

    private static SyntaxTree Rewrite(SyntaxTree tree, IEnumerable<(int Number, Mutation Mutation)> mutants)
    {
        var byNode = mutants.ToLookup(static mutant => mutant.Mutation.Node);
        var root = tree.GetRoot()
            .ReplaceNodes(byNode.Select(static same => same.Key), (node, current) =>
            {
                var code = byNode[node]
                    .Aggregate($"{current}", (original, mutant) => mutant.Mutation.Switched(mutant.Number, current, original));
                SyntaxNode parsed = node is StatementSyntax ? SyntaxFactory.ParseStatement(code) : SyntaxFactory.ParseExpression(code);
                return parsed.WithTriviaFrom(current);
            });
        return MutantCompiler.Parse(tree.FilePath, root.ToFullString());
    }

    private static string Switch(int count) =>
        $$"""
            internal static class MutantSwitch
            {
                public static int Active = int.Parse(Environment.GetEnvironmentVariable("{{ActiveVariable}}") ?? "-1");
                public static readonly byte[] Reached = new byte[{{count}}];

                static MutantSwitch()
                {
                    if (Environment.GetEnvironmentVariable("{{ReachedVariable}}") is { } path)
                    {
                        AppDomain.CurrentDomain.ProcessExit += (_, _) => File.WriteAllBytes(path, Reached);
                    }
                }

                public static bool On(int number) => Pick(number, false, true);

                public static bool Pick(int number, bool original, bool mutated)
                {
                    if (original == mutated)
                    {
                        return original;
                    }

                    Reached[number] = 1;
                    return Active == number ? mutated : original;
                }
            }
            """;
}
