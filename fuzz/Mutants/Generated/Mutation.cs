using Microsoft.CodeAnalysis;

namespace Wetware.Fuzz.Mutants.Generated;

/// <summary>A mechanical change of one syntax node in a source file.</summary>
/// <param name="Node">The original.</param>
/// <param name="After">The replacement, for reports.</param>
/// <param name="Switched">Writes code that is the replacement while the mutation is active, and otherwise the original.</param>
internal sealed record Mutation(SyntaxNode Node, string After, Mutation.Template Switched)
{
    /// <param name="number">The number of the mutation in its <see cref="Schemata"/>.</param>
    /// <param name="node">The syntax node, in which the mutations of its descendants are already written.</param>
    /// <param name="original">The code to run while this mutation is inactive. It includes the node's other mutations.</param>
    public delegate string Template(int number, SyntaxNode node, string original);

    /// <summary>A hash of the file, the member and the change. Changes of other code do not affect it.</summary>
    public string Id { get; init; } = "";

    /// <summary>The path from the root of the sources.</summary>
    public string File { get; init; } = "";

    public string Change => $"{Dense(Node.ToString())} => {Dense(After)}";

    public override string ToString() => $"{Id} {File}:{Node.GetLocation().GetLineSpan().StartLinePosition.Line + 1}: {Change}";

    private static string Dense(string code) => string.Join(' ', code.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
}
