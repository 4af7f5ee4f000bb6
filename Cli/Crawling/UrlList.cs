using System.Net;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Wetware.Cli.ConsoleIO;
using Wetware.Core;
using Wetware.Core.Files;
using Wetware.Crawler;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>
/// Reads start URLs from a file with one URL per line, or from a column of a CSV file. A line that is not a URL is reported with its text,
/// and is never reinterpreted as a different URL.
/// </summary>
/// <param name="name">The name of the file, for messages.</param>
/// <param name="note">Receives messages for the user.</param>
internal sealed partial class UrlList(string name, Action<string> note)
{
    /// <summary>The longest line, in characters, including the columns other than the URL.</summary>
    private const int LineCharactersMax = 64 << 10;

    /// <summary>The number of lines that are read at a time. The layout of the list is detected from the first batch.</summary>
    private const int SampleLines = 200;

    /// <summary>The maximum number of skipped lines that are reported individually. Further lines are only counted.</summary>
    private const int NotesMax = 20;
    private const int QuotedCharactersMax = 120;

    /// <summary>The name or number of the column with the URLs; null to find it.</summary>
    public string? Column { get; init; }

    /// <summary>Whether a bad line is skipped. Otherwise it ends the list with an error.</summary>
    public bool SkipsBadLines { get; init; }

    public ulong Skipped { get; private set; }

    /// <summary>
    /// Returns a note on the length limit if a text may have been refused for its length. Percent-encoding turns one character into up to
    /// nine.
    /// </summary>
    public static string Hint(string text) =>
        9L * text.Length > Crawler.Limits.UrlCharactersMax ? $" of at most {Crawler.Limits.UrlCharactersMax} characters" : "";

    /// <summary>A text without the user and password of its URLs.</summary>
    public static string WithoutPasswords(string text) => UserInfo().Replace(text, "//***@");

    /// <exception cref="WetwareOptionsException">The list is not text, is ambiguous, or has a bad line.</exception>
    public async IAsyncEnumerable<CrawlSeed> ReadAsync(Stream input, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // The enumerator is deliberately never disposed: a read from a terminal continues after cancellation, and may still be using it.
        var batches = Read(TextFile.Lines(input, name, LineCharactersMax)).Chunk(SampleLines).GetEnumerator();
        while (await Task.Run(MoveNext, cancellationToken).WaitAsync(cancellationToken).ConfigureAwait(false))
        {
            foreach (var url in batches.Current)
            {
                yield return new CrawlSeed(url);
            }
        }

        bool MoveNext()
        {
            try
            {
                return batches.MoveNext();
            }
            catch (IOException failure)
            {
                throw new WetwareOptionsException(failure.Message);
            }
        }
    }

    /// <summary>The URLs in canonical form.</summary>
    /// <exception cref="WetwareOptionsException">The list is ambiguous, or has a bad line.</exception>
    public IEnumerable<string> Read(IEnumerable<string> lines)
    {
        var (layout, head) = ((UrlListLayout?)null, Array.Empty<string>());
        foreach (var batch in Records(lines).Chunk(SampleLines))
        {
            if (layout is null)
            {
                layout = UrlListLayout.Of([.. batch.Select(static one => one.Text)], name, Column);
                head = [.. batch.Take(layout.HeadLines).Select(static one => one.Text)];
                foreach (var (number, text) in batch.Take(layout.HeadLines).Where(static one => !UrlListLayout.IsHeader(one.Text)))
                {
                    note($"line {number} of {name} has no URL, and counts as a header: {Quote(text)}");
                }
            }

            // Skip repeated header lines, which occur in concatenated files.
            foreach (var (number, text) in batch.Where(one => !head.Contains(one.Text, StringComparer.Ordinal)))
            {
                if (Parse(text, layout, out var reason) is { } url)
                {
                    yield return url;
                }
                else if (!SkipsBadLines)
                {
                    throw new WetwareOptionsException(
                        $"line {number} of {name} {reason}: {Quote(text)}; --skip-bad-lines skips such lines"
                    );
                }
                else if (++Skipped <= NotesMax)
                {
                    note($"skipped line {number} of {name}, which {reason}: {Quote(text)}");
                }
            }
        }
    }

    /// <summary>
    /// The non-empty records of the list, with their line numbers. A quoted cell can span lines, but a stray quote must not swallow the
    /// following lines that contain URLs.
    /// </summary>
    private static IEnumerable<(long Number, string Text)> Records(IEnumerable<string> lines)
    {
        var (number, open) = (0L, ((long Number, string Text)?)null);
        foreach (var line in lines)
        {
            (long Number, string Text) record = (++number, line);
            if (
                open is { } start
                && start.Text.Length < LineCharactersMax
                && !CsvCells.Split(RestOfCell(line), UrlListLayout.Separators).Exists(UrlListLayout.HasScheme)
            )
            {
                record = (start.Number, $"{start.Text}\n{line}");
            }
            else if (open is { } stray)
            {
                yield return stray;
            }

            var isBlank = CsvCells.Split(record.Text, UrlListLayout.Separators, out var isOpen).TrueForAll(static cell => cell.Length == 0);
            var isComment = CsvCells.Trim(record.Text) is ['#', ..];
            open = isOpen && !isComment ? record : null;
            if (!isBlank && !isComment && !isOpen)
            {
                yield return record;
            }
        }

        if (open is { } last)
        {
            yield return last;
        }
    }

    /// <summary>
    /// The part of a line that would continue a quoted cell from the previous line: the text up to a closing quote that a separator
    /// follows, or else the whole line.
    /// </summary>
    private static string RestOfCell(string line) =>
        line.Replace("\"\"", "", StringComparison.Ordinal).Split('"', 2) is [var inside, [var next, ..]]
        && UrlListLayout.Separators.Contains(next, StringComparison.Ordinal)
            ? inside
            : line;

    private static string? Parse(string line, UrlListLayout layout, out string reason)
    {
        var cells = CsvCells.Split(layout.Separator is "" or " " ? UrlListLayout.WithoutComment(line.Trim()) : line, layout.Separator);
        var filled = cells.FindAll(static cell => cell.Length > 0);
        var text = UrlListLayout.WithoutComment(
            filled is [var only] ? only : (layout.Separator == " " ? filled : cells).ElementAtOrDefault(layout.Column) ?? ""
        );
        text =
            text is ['\'', .. var quoted, '\''] ? quoted
            : text is ['<', .. var bracketed, '>'] ? bracketed
            : text;
        var mayHaveSpaces = line.Contains('"', StringComparison.Ordinal) || (cells.Count > 1 && layout.Separator != " ");
        var full = UrlListLayout.HasScheme(text) || !UrlListLayout.LooksLikeUrl(text) ? text : WithScheme(text.TrimStart('/'));
        _ = CanonicalUrl.TryParse(full, out var url);
        reason =
            url is null || text.Any(char.IsControl) ? "is not an http or https URL" + Hint(text)
            : !mayHaveSpaces && text.Any(char.IsWhiteSpace) ? "has a space (write %20, or give --url-column)"
            : cells.FindLastIndex(static cell => cell.Length > 0) >= layout.ColumnsMax ? "has more columns than the others"
            : UserInfo().Match(full) is { Success: true, Index: <= 6 } ? "has a user or a password (give --user)"
            : "";
        return reason.Length == 0 ? url!.Text : null;
    }

    /// <summary>
    /// Adds a scheme to a URL without one, as a browser does: http for IP addresses, localhost and ports other than 443, and otherwise
    /// https.
    /// </summary>
    private static string WithScheme(string text) =>
        CanonicalUrl.TryParse("https://" + text, out var url)
        && (
            url.Port != 443
            || ((url.Host == "localhost" || IPAddress.IsValid(url.Host)) && !text.Contains(":443", StringComparison.Ordinal))
        )
            ? "http://" + text
            : "https://" + text;

    private static string Quote(string line) =>
        $"'{Printable.Of(WithoutPasswords(line) is { Length: > QuotedCharactersMax } all ? all[..QuotedCharactersMax] + "..." : WithoutPasswords(line))}'";

    [GeneratedRegex(@"//[^/?#\s]*@", RegexOptions.NonBacktracking)]
    private static partial Regex UserInfo();
}
