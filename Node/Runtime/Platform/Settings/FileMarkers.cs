using Wetware.Core;

namespace Wetware.Host.Platform.Settings;

/// <summary>
/// Detects a truncated TOML file by two comments that enclose its content. They are comments, so that all releases can read the file.
/// </summary>
/// <remarks>
/// A TOML file that is cut off between two lines is still valid, and can allow more than the whole: it may lack a quota, or the section
/// that restricts a peer. An end marker alone would not help, because a file without it could be one that never had it. So the first marker
/// announces the second. A cut within the first marker leaves no content, and each later cut leaves the first without the second.
/// </remarks>
internal static class FileMarkers
{
    /// <summary>What to tell the author of a file without the markers.</summary>
    public const string Advice = $"make '# {Begin}' its first line and '# {End}' its last";

    private const string Begin = "wetware-begin";
    private const string End = "wetware-end";

    /// <summary>Whether a text that has passed <see cref="Require"/> is known to be complete.</summary>
    public static bool AreIn(string text) => LinesOf(text).Any(static line => IsMarker(line, Begin));

    /// <summary>Accepts a text without markers, and one whose markers enclose all its content.</summary>
    /// <param name="text">The content.</param>
    /// <param name="source">Its name, for messages.</param>
    /// <exception cref="WetwareOptionsException">A marker is missing or misplaced.</exception>
    public static void Require(string text, string source)
    {
        var hasContent = false;
        var hasBegun = false;
        var hasEnded = false;
        foreach (var (index, line) in LinesOf(text).Index())
        {
            if (IsMarker(line, Begin))
            {
                RequireAt(index, !hasContent, $"only comments can come before '# {Begin}'");
                hasBegun = true;
            }
            else if (IsMarker(line, End))
            {
                RequireAt(index, hasBegun, $"'# {End}' needs '# {Begin}' at the start of the file");
                hasEnded = true;
            }
            else if (line is not ("" or ['#', ..]))
            {
                RequireAt(index, !hasEnded, $"only comments can come after '# {End}'");
                hasContent = true;
            }
        }

        if (hasBegun && !hasEnded)
        {
            throw new WetwareOptionsException($"{source} is cut off: it has '# {Begin}', but does not end with '# {End}'");
        }

        void RequireAt(int index, bool holds, string what)
        {
            if (!holds)
            {
                throw new WetwareOptionsException($"{source}:{index + 1}: {what}");
            }
        }
    }

    private static string[] LinesOf(string text) => text.TrimStart('\uFEFF').Split('\n', StringSplitOptions.TrimEntries);

    /// <summary>
    /// A line is a marker whatever text follows the name. If only the bare name counted, "# wetware-end of the roles" could be an ordinary
    /// comment in the middle of a file. A cut right after "end" would turn it into the end marker, and the file would look complete.
    /// </summary>
    private static bool IsMarker(string line, string name) =>
        line.StartsWith('#') && line.AsSpan().TrimStart("# \t").StartsWith(name, StringComparison.OrdinalIgnoreCase);
}
