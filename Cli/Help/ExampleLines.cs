using System.CommandLine;

namespace Wetware.Cli.Help;

/// <summary>
/// The examples in the help, read from the folder Examples. Each is one command line, optionally preceded by a comment line.
/// </summary>
internal static class ExampleLines
{
    private const string Folder = "Examples/";

    /// <summary>The most examples in the help of a group of commands.</summary>
    private const int GroupCountMax = 4;

    /// <summary>All examples, each with the comment line before it. The comment is empty if there is none.</summary>
    public static IReadOnlyList<(string Comment, string Line)> All => field ??= [.. Read()];

    /// <summary>
    /// The example lines for the help of a command. A group of commands shows one example for each of its first few subcommands.
    /// </summary>
    public static IEnumerable<string> Of(string path, Command command)
    {
        var own = All.Where(example =>
            Runs(example.Line, path) && !command.Subcommands.Any(below => Runs(example.Line, $"{path} {below.Name}"))
        );
        var others = command.Subcommands.SelectMany(below => All.Where(example => Runs(example.Line, $"{path} {below.Name}")).Take(1));
        return (command.Action is null ? others.Take(GroupCountMax) : own).SelectMany(static example =>
            example.Comment is "" ? new[] { example.Line } : [example.Comment, example.Line]
        );
    }

    private static bool Runs(string line, string path) => $" {line} ".Contains($" {path} ", StringComparison.Ordinal);

    private static IEnumerable<(string Comment, string Line)> Read()
    {
        var assembly = typeof(ExampleLines).Assembly;
        foreach (
            var name in assembly
                .GetManifestResourceNames()
                .Where(static name => name.StartsWith(Folder, StringComparison.Ordinal))
                .Order(StringComparer.Ordinal)
        )
        {
            using var reader = new StreamReader(assembly.GetManifestResourceStream(name)!);
            for (var comment = ""; reader.ReadLine() is { } row; comment = row is ['#', ..] ? row : "")
            {
                if (row is [not '#', ..])
                {
                    yield return (comment, row);
                }
            }
        }
    }
}
