using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Wetware.Bench.Reports;

/// <summary>
/// The committed result file, with one run for each area. A page quotes it between <c>&lt;!-- bench AREA --&gt;</c> and
/// <c>&lt;!-- /bench --&gt;</c>. The area <c>headline</c> is a selection from the others.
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

    private static readonly string[] s_headlineLoads =
    [
        "publish, 1 in flight, 256 B",
        "publish, 64 in flight, 256 B",
        "publish, 8 x 128 in flight, 256 B",
        "publish, 64 in flight, 10 KB",
    ];

    private readonly List<AreaRun> _runs = JsonSerializer.Deserialize<List<AreaRun>>(File.ReadAllText(Path.Combine(root, FileName)), s_json)
        ?? [];

    public IReadOnlyList<string> Pages => [Path.Combine(root, "docs", "reference", "results.md"), Path.Combine(root, "README.md")];

    public static string AreaOf(string command) => command.Split(' ')[0];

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
                var area = match.Groups["area"].Value;
                return $"<!-- bench {area} -->\n\n{(area == "headline" ? Headline() : Section(Run(area)))}\n\n<!-- /bench -->";
            });

    /// <summary>The output, with an empty line around each table and each line of text, and then where it is from.</summary>
    private static string Section(AreaRun run)
    {
        var (text, wasRow) = (new StringBuilder(), false);
        foreach (var line in run.Output)
        {
            var isRow = line.StartsWith('|');
            text.Append(line.Length == 0 ? "" : (isRow && wasRow ? "\n" : "\n\n") + line);
            wasRow = isRow;
        }

        return string.Create(
            CultureInfo.InvariantCulture,
            $"{text.ToString().Trim()}\n\n`bench {run.Command}`, {run.Began:yyyy-MM-dd}. {Origin(run)}"
        );
    }

    private static string Origin(AreaRun run) => $"{run.Versions}. {run.Machine}.";

    /// <summary>Some rows of the first table of a run.</summary>
    private static string Excerpt(AreaRun run, string heading, params string[] rows) =>
        string.Join('\n', rows.Prepend("---").Prepend(heading).Select(start => Row(run, start)));

    private static string Row(AreaRun run, string start) =>
        run.Output.FirstOrDefault(line => line.StartsWith($"| {start}", StringComparison.Ordinal))
        ?? throw new InvalidDataException($"the output of bench {run.Command} has no row '{start}'");

    [GeneratedRegex(@"<!-- bench (?<area>\w+) -->.*?<!-- /bench -->", RegexOptions.Singleline, 10_000)]
    private static partial Regex Quotation();

    private AreaRun Run(string area) =>
        _runs.Find(run => AreaOf(run.Command) == area) ?? throw new InvalidDataException($"{FileName} has no results of bench {area}");

    private string Headline()
    {
        var (broker, failover, rpc) = (Run("broker"), Run("failover"), Run("rpc"));
        var origins = new[] { broker, failover, rpc }.Select(Origin).Distinct();
        return string.Join(
            "\n\n",
            [
                Excerpt(broker, "throughput", s_headlineLoads),
                Excerpt(failover, "time without a write", "after SIGKILL"),
                Excerpt(rpc, "throughput", "ping, one at a time, default options"),
                .. origins,
            ]
        );
    }
}
