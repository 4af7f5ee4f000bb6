using System.Text;
using System.Text.RegularExpressions;
using Wetware.Fuzz.Raft;

namespace Wetware.Fuzz.Mutants;

/// <summary>A bug that is planted in the source: a passage is replaced by another one, in a copy that is compiled in memory.</summary>
/// <param name="Name">The name on the command line.</param>
/// <param name="File">The path from the root of the sources.</param>
/// <param name="Before">The original passage, which must occur exactly once.</param>
/// <param name="After">The new passage.</param>
/// <param name="World">The kind of world in which it can be found.</param>
internal sealed record Mutant(string Name, string File, string Before, string After, World World = World.Any)
{
    /// <summary>
    /// Whether the simulation of moving placement groups (<c>fuzz groups</c>) must find it. If so, <c>World</c> is ignored.
    /// </summary>
    public bool IsPlaced { get; init; }

    /// <summary>The name of the project that contains the file.</summary>
    public string Project => Path.GetFileName(ProjectFolder);

    /// <summary>The full path of the nearest folder above the file that has a project.</summary>
    public string ProjectFolder
    {
        get
        {
            var folder = Path.GetDirectoryName(Path.Combine(Sources.Root(), File))!;
            while (!Directory.EnumerateFiles(folder, "*.csproj").Any())
            {
                folder = Path.GetDirectoryName(folder) ?? throw new MutantException($"{Name}: {File} is in no project");
            }

            return folder;
        }
    }

    /// <summary>The changed content of the file.</summary>
    /// <exception cref="MutantException">The passage does not occur exactly once.</exception>
    public string Apply(string root)
    {
        var text = System.IO.File.ReadAllText(Path.Combine(root, File));
        var found = Passage().Matches(text);
        return found.Count == 1
            ? string.Concat(text.AsSpan(0, found[0].Index), After, text.AsSpan(found[0].Index + found[0].Length))
            : throw new MutantException($"{Name}: {File} does not contain exactly once: {Before}");
    }

    /// <summary>Matches the passage with any line breaks, so that formatting does not matter.</summary>
    private Regex Passage()
    {
        var pattern = new StringBuilder();
        for (var i = 0; i < Before.Length; i++)
        {
            if (char.IsWhiteSpace(Before[i]))
            {
                continue;
            }

            if (i > 0)
            {
                var isInWord = IsWord(Before[i]) && IsWord(Before[i - 1]);
                pattern.Append(isInWord ? "" : @"\s*");
            }

            pattern.Append(Regex.Escape(Before[i].ToString()));
        }

        return new Regex(pattern.ToString(), RegexOptions.CultureInvariant | RegexOptions.NonBacktracking);
    }

    private static bool IsWord(char letter) => char.IsLetterOrDigit(letter) || letter == '_';
}
