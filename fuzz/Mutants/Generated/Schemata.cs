using System.Security.Cryptography;
using System.Text;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Wetware.Fuzz.Mutants.Generated;

/// <summary>
/// One build of a library that contains a sample of mutants, each behind a switch (mutant schemata, Untch et al. 1993). A run without a
/// mutant records which of them it reaches, so that run need not be repeated for the mutants that it does not reach.
/// </summary>
/// <param name="Mutants">The sample. The number of a mutant is its index.</param>
/// <param name="Population">The number of mutations from which it was drawn.</param>
/// <param name="Image">The path of the assembly. Its name differs between samples and between versions of the sources.</param>
internal sealed record Schemata(Mutation[] Mutants, int Population, string Image)
{
    /// <summary>Takes the first mutations of the seed's order that compile. A build of the same ones in the folder is used again.</summary>
    /// <param name="scope">What is mutated.</param>
    /// <param name="seed">Decides the order.</param>
    /// <param name="count">The size of the sample; null for the whole population.</param>
    /// <param name="folder">The folder in which the build is stored.</param>
    public static Schemata Build(MutationScope scope, ulong seed, int? count, string folder)
    {
        var library = MutantCompiler.Load(scope.Project);
        var all = Mutations.Shuffled(library, scope, seed);
        var switches = MutantCompiler.Parse("MutantSwitch.cs", Switch(count ?? all.Length, scope.UsesMax));
        library = library.AddSyntaxTrees(switches);
        var inputs = string.Concat(library.SyntaxTrees) + string.Concat(all.Select(static one => one.Id + one.Switched(0, one.Node, "")));
        var image = Path.Combine(folder, Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(inputs)), 0, 8) + ".dll");
        var list = Path.ChangeExtension(image, "txt");
        if (File.Exists(list))
        {
            return new([.. all.IntersectBy(File.ReadLines(list), static one => one.Id)], all.Length, image);
        }

        Mutation[] sample = count is { } size
            ? [.. all.Where(mutation => Compiles(library, [mutation])).Take(size)]
            : [.. all.Intersect(all.GroupBy(MemberOf).AsParallel().SelectMany(same => Extend(library, [], [.. same])))];
        foreach (var file in sample.Index().GroupBy(static mutant => mutant.Item.Node.SyntaxTree))
        {
            library = library.ReplaceSyntaxTree(file.Key, Rewrite(file.Key, file));
        }

        library = library.ReplaceSyntaxTree(switches, MutantCompiler.Parse(switches.FilePath, Switch(sample.Length, scope.UsesMax)));
        File.WriteAllBytes(image, MutantCompiler.Emit(library, "the sample"));
        File.WriteAllLines(list, sample.Select(static one => one.Id));
        return new(sample, all.Length, image);
    }

    private static MemberDeclarationSyntax MemberOf(Mutation mutation) => mutation.Node.FirstAncestorOrSelf<MemberDeclarationSyntax>()!;

    /// <summary>
    /// Adds to <c>kept</c> those mutations in <c>more</c> that compile. All are in one member of a type. Most compile, so bisection needs
    /// fewer checks than there are mutations.
    /// </summary>
    private static Mutation[] Extend(Compilation library, Mutation[] kept, Mutation[] more) =>
        Compiles(library, [.. kept, .. more]) ? [.. kept, .. more]
        : more.Length == 1 ? kept
        : Extend(library, Extend(library, kept, more[..(more.Length / 2)]), more[(more.Length / 2)..]);

    private static bool Compiles(Compilation library, Mutation[] ofMember)
    {
        var (original, member) = (ofMember[0].Node.SyntaxTree, MemberOf(ofMember[0]));
        var changed = Rewrite(original, ofMember.Index());
        var span = new Microsoft.CodeAnalysis.Text.TextSpan(member.SpanStart, member.Span.Length + changed.Length - original.Length);
        return !library
            .ReplaceSyntaxTree(original, changed)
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

    private static string Switch(int count, int usesMax) =>
        $$"""
            internal static class MutantSwitch
            {
                private static readonly bool[] Active = new bool[{{count}}];
                private static readonly byte[] Reached = new byte[{{count}}];
                private static int s_uses;

                public static byte[] Activate(int[] numbers)
                {
                    for (var number = 0; number < Active.Length; number++)
                    {
                        Active[number] = Array.IndexOf(numbers, number) >= 0;
                    }

                    s_uses = 0;
                    Array.Clear(Reached);
                    return Reached;
                }

                public static bool IsActive(int number) => Active[number] && On(number);

                public static bool On(int number) => Pick(number, false, true);

                public static bool Pick(int number, bool original, bool mutated)
                {
                    if (original == mutated)
                    {
                        return original;
                    }

                    Reached[number] = 1;
                    return !Active[number] ? original
                        : ++s_uses < {{usesMax}} ? mutated
                        : throw new TimeoutException("no progress: a loop does not end");
                }
            }
            """;
}
