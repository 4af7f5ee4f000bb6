using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.RegularExpressions;
using Wetware.Measuring.Reports;

namespace Wetware.Bench.Reports;

/// <summary>
/// The committed result file, with one run for each area (a subcommand of <c>bench</c>). A page quotes a run between <c>&lt;!-- bench AREA
/// --&gt;</c> and <c>&lt;!-- /bench --&gt;</c>. A page can also quote an area in two parts, so that no figure stands twice: <c>AREA
/// opening</c> is its first table with a plot, and <c>AREA rest</c> is all that follows that table. <c>AREA first</c> is that table alone,
/// for the README.
/// </summary>
/// <param name="root">The root of the sources.</param>
internal sealed partial class PublishedResults(string root)
{
    public const string FileName = "bench/results.json";

    private static readonly JsonSerializerOptions s_json = new(JsonSerializerOptions.Strict)
    {
        WriteIndented = true,
        NewLine = "\n",
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    private readonly List<AreaRun> _runs = JsonSerializer.Deserialize<List<AreaRun>>(File.ReadAllText(Path.Combine(root, FileName)), s_json)
        ?? [];

    public IReadOnlyList<string> Pages =>
        [Path.Combine(root, "docs", "reference", "results.md"), Path.Combine(root, "bench", "REPORT.md"), Path.Combine(root, "README.md")];

    public static string AreaOf(string command) => command.Split(' ')[0];

    public string[] FindQuotedAreas() =>
        [
            .. Pages
                .SelectMany(static page => Quotation().Matches(File.ReadAllText(page)))
                .Select(static match => match.Groups["area"].Value),
        ];

    /// <summary>Replaces the run of the same area, and writes the file.</summary>
    public void Store(AreaRun run)
    {
        _runs.RemoveAll(old => AreaOf(old.Command) == AreaOf(run.Command));
        _runs.Add(run);
        File.WriteAllText(Path.Combine(root, FileName), JsonSerializer.Serialize(_runs, s_json) + "\n");
    }

    /// <summary>Returns the page with its quotations replaced.</summary>
    /// <exception cref="InvalidDataException">The page quotes an area or a row that the results lack.</exception>
    public string Render(string page) =>
        Quotation()
            .Replace(page, match =>
            {
                var (area, part) = (match.Groups["area"].Value, match.Groups["part"].Value);
                var text = part switch
                {
                    " opening" => Opening(Run(area)),
                    " first" => First(Run(area)),
                    " rest" => Rest(Run(area)),
                    _ => Whole(Run(area)),
                };
                return $"<!-- bench {area}{part} -->\n\n{text}\n\n<!-- /bench -->";
            });

    private static string Whole(AreaRun run) => $"{Markdown(run.Output)}\n\n{Source(run)}";

    private static string Opening(AreaRun run)
    {
        var (start, end) = FirstTable(run);
        var plot = OpeningPlot.Of(AreaOf(run.Command)).Draw([.. run.Output.Take(start..end)]);
        return $"{Markdown(run.Output.Take(end))}\n\n{plot}\n\n{Source(run)}";
    }

    private static string First(AreaRun run)
    {
        var (start, end) = FirstTable(run);
        return $"{Markdown(run.Output.Take(start..end))}\n\n{Source(run)}";
    }

    private static string Rest(AreaRun run) => $"{Markdown(run.Output.Skip(FirstTable(run).End))}\n\n{Source(run)}";

    /// <summary>The first line of the first table, and the line after its last one.</summary>
    private static (int Start, int End) FirstTable(AreaRun run)
    {
        var start = run.Output.TakeWhile(static line => !line.StartsWith('|')).Count();
        var length = run.Output.Skip(start).TakeWhile(static line => line.StartsWith('|')).Count();
        return length > 0 ? (start, start + length) : throw new InvalidDataException($"the output of bench {run.Command} has no table");
    }

    /// <summary>Output with an empty line around each table and each line of text. A page has its own words in place of the verdicts.</summary>
    private static string Markdown(IEnumerable<string> output)
    {
        var (text, wasRow) = (new StringBuilder(), false);
        foreach (var line in output.Where(static line => !Verdict.IsIn(line)))
        {
            var isRow = line.StartsWith('|');
            text.Append(line.Length == 0 ? "" : (isRow && wasRow ? "\n" : "\n\n") + line);
            wasRow = isRow;
        }

        return text.ToString().Trim();
    }

    private static string Source(AreaRun run) =>
        string.Create(CultureInfo.InvariantCulture, $"`bench {run.Command}`, {run.Began:yyyy-MM-dd}. {run.Versions}. {run.Machine}.");

    [GeneratedRegex(@"<!-- bench (?<area>\w+)(?<part> opening| first| rest)? -->.*?<!-- /bench -->", RegexOptions.Singleline, 10_000)]
    private static partial Regex Quotation();

    private AreaRun Run(string area) =>
        _runs.Find(run => AreaOf(run.Command) == area) ?? throw new InvalidDataException($"{FileName} has no results of bench {area}");
}
