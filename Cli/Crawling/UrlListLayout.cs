using System.Globalization;
using System.Text.RegularExpressions;
using Wetware.Core;

namespace Wetware.Cli.Crawling;

/// <summary>
/// The layout of a list of URLs: its separator, its header, and the column with the URLs. Commas and semicolons are also valid in URLs, so
/// they count as separators only if the list gives evidence of columns.
/// </summary>
/// <param name="Separator">The character between columns; empty if each line is one URL.</param>
/// <param name="Column">The index of the column with the URLs.</param>
/// <param name="HeadLines">The number of lines before the first URL, such as a title and a header.</param>
/// <param name="ColumnsMax">The most cells that a line may have. In a line with more, a URL may have been split at a separator.</param>
internal sealed partial record UrlListLayout(string Separator, int Column, int HeadLines, int ColumnsMax)
{
    public const string Separators = "\t,;|";

    /// <summary>The value of <c>--url-column</c> for a list without columns.</summary>
    private const string WholeLine = "line";
    private const int HeadLinesMax = 10;
    private const RegexOptions Options =
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant | RegexOptions.NonBacktracking;

    /// <summary>Detects the layout from the first lines of a list. The caller has removed empty lines and comment lines.</summary>
    /// <param name="sample">The lines.</param>
    /// <param name="name">The name of the file.</param>
    /// <param name="column">The name or number of the column, if the user has given it.</param>
    /// <exception cref="WetwareOptionsException">The list is ambiguous, or has no such column.</exception>
    public static UrlListLayout Of(IReadOnlyList<string> sample, string name, string? column)
    {
        var head = sample
            .TakeWhile(static line => !HasUrl(WithoutComment(line)) && !line.Contains(":/", StringComparison.Ordinal))
            .ToArray();
        head = head.Length <= HeadLinesMax && head.Length < sample.Count ? head : [];
        // Remove trailing comments, but only if a URL remains. In "Item #1,https://example.org", the # does not start a comment.
        var rows = sample
            .Skip(head.Length)
            .Select(static line => WithoutComment(line) is var bare && HasUrl(bare) ? bare : line)
            .Where(HasUrl)
            .ToArray();
        if (rows.Length == 0 || column == WholeLine)
        {
            return new("", 0, head.Length, int.MaxValue);
        }

        var separator = SeparatorOf(head, rows, name, column is not null);
        var titles = head.Length == 0 ? [] : CsvCells.Split(head[^1], separator);
        var usual = rows.CountBy(row => CsvCells.Split(row, separator).Count).MaxBy(static one => (one.Value, -one.Key)).Key;
        var most =
            separator is "\t" or " " ? int.MaxValue
            : titles.Count > 1 ? titles.Count
            : usual;
        return new(separator, ColumnOf(titles, CsvCells.Split(rows[0], separator), name, column), head.Length, most);
    }

    public static bool HasScheme(string text) =>
        text.StartsWith("http://", StringComparison.OrdinalIgnoreCase) || text.StartsWith("https://", StringComparison.OrdinalIgnoreCase);

    /// <summary>Whether a text starts as a URL does, with or without its scheme.</summary>
    public static bool LooksLikeUrl(string text) => HasScheme(text) || BareHost().IsMatch(text);

    public static bool IsHeader(string line) => CsvCells.Split(line, Separators).Exists(UrlTitle().IsMatch);

    public static string WithoutComment(string line) => Comment().Replace(line, "");

    private static bool HasUrl(string line) =>
        CsvCells
            .Split(line, Separators)
            .Exists(static cell =>
                LooksLikeUrl(cell.TrimStart('\'', '<')) || (cell.Split(' ').Any(HasScheme) && cell.Split(' ').Length == 2)
            );

    private static string SeparatorOf(string[] head, string[] rows, string name, bool hasColumn)
    {
        var used = Separators
            .Select(static one => one.ToString())
            .Where(one => Array.Exists(rows, row => CsvCells.Split(row, one).Count > 1))
            .OrderBy(one => (uint)rows[0].IndexOf(one, StringComparison.Ordinal))
            .ToList();
        if (Array.Find(head, static line => line.Length == 5 && line.StartsWith("sep=", StringComparison.Ordinal)) is { } declared)
        {
            return declared[4..];
        }

        // Tabs normally separate the columns. But if the header has no tab and uses another separator, a tab is just part of a cell.
        var isOverruled =
            head is [.., var titles]
            && !titles.Contains('\t', StringComparison.Ordinal)
            && IsHeader(titles)
            && used.Exists(titles.Contains);
        if (used.Contains("\t") && !isOverruled)
        {
            return "\t";
        }

        if (head is [.., var header] && (IsHeader(header) || used.Exists(one => header.Contains(one, StringComparison.Ordinal))))
        {
            return used.Where(one => header.Contains(one, StringComparison.Ordinal)).MaxBy(one => CsvCells.Split(header, one).Count) ?? "";
        }

        var isCsv = name.EndsWith(".csv", StringComparison.OrdinalIgnoreCase);
        var everywhere = used.FindAll(one => Array.TrueForAll(rows, row => CsvCells.Split(row, one).Count > 1));
        var shown = everywhere.FindAll(one => Array.Exists(rows, row => ShowsColumns(row, one) || (isCsv && !ContinuesUrl(row, one))));
        var isTie = shown.Count > 1 && CsvCells.Split(rows[0], shown[0])[0].Contains('?', StringComparison.Ordinal);
        var doubtful = isTie ? shown[0] : (isCsv ? used : everywhere).Find(one => Array.Exists(rows, row => IsDoubtful(row, one)));
        return shown.Count > 0 && !isTie ? shown[0]
            : hasColumn ? everywhere.Concat(used).FirstOrDefault(" ")
            : doubtful is null ? ""
            : throw new WetwareOptionsException(
                $"in {name}, '{doubtful}' can be part of the URLs or start another column; give --url-column 1, or --url-column {WholeLine}"
            );

        bool IsDoubtful(string row, string one) =>
            CsvCells.Split(row, one) is [var first, _, ..]
            && !ContinuesUrl(row, one)
            && (isCsv || !first.Contains('?', StringComparison.Ordinal));
    }

    /// <summary>Whether a line shows that a separator divides columns, because the line cannot be a single URL.</summary>
    private static bool ShowsColumns(string row, string separator) =>
        CsvCells.Split(row, separator) is [var first, .. var others]
        && (
            !LooksLikeUrl(first)
            || row.Contains('"', StringComparison.Ordinal)
            || row[row.IndexOf(separator, StringComparison.Ordinal)..].Any(char.IsWhiteSpace)
            || others is [.., ""]
            || others.Exists(HasScheme)
        );

    /// <summary>Whether the text after the first separator looks like the rest of a URL: more of its path, or a parameter.</summary>
    private static bool ContinuesUrl(string row, string separator) => UrlRest().IsMatch(row.Split(separator, 2)[^1]);

    private static int ColumnOf(List<string> titles, List<string> first, string name, string? column) =>
        column is null
            ? Enumerable
                .Range(0, first.Count)
                .OrderByDescending(i =>
                    (
                        i < titles.Count && UrlTitle().IsMatch(titles[i]) && LooksLikeUrl(first[i]),
                        HasScheme(first[i]),
                        LooksLikeUrl(first[i])
                    )
                )
                .First()
        : int.TryParse(column, CultureInfo.InvariantCulture, out var number) && number > 0 ? number - 1
        : titles.FindIndex(title => title.Equals(column, StringComparison.OrdinalIgnoreCase)) is >= 0 and var index ? index
        : throw new WetwareOptionsException(
            $"--url-column: {name} has no column '{column}'; give a name from its header, or a number from 1"
        );

    [GeneratedRegex(
        @"^(//)?(([\p{L}\p{N}_-]+\.)+(\p{L}{2,}|xn--[a-z0-9-]+)|localhost|[0-9]{1,3}(\.[0-9]{1,3}){3}|\[[0-9a-f:]+\])(:[0-9]+)?([/?#]|$)",
        Options
    )]
    private static partial Regex BareHost();

    [GeneratedRegex("^((page|start|target)[ _-]?)?(urls?|uris?|links?|href|address|loc|website|pages?)$", Options)]
    private static partial Regex UrlTitle();

    [GeneratedRegex(@"^[^/=]*[a-z][^/=]*[/=]|^[-+.,0-9]+[a-z]*/[a-z]|\.[a-z]{3,4}$", Options)]
    private static partial Regex UrlRest();

    [GeneratedRegex(@" +#([^""\t]*)$", Options)]
    private static partial Regex Comment();
}
