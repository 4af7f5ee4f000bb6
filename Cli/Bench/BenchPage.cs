using System.Globalization;
using Wetware.Host;
using Wetware.Measuring.Reports;

namespace Wetware.Cli.Bench;

/// <summary>The HTML report of <c>ww bench</c>.</summary>
internal sealed class BenchPage
{
    private readonly string _path;
    private readonly BenchPlan _plan;
    private readonly AreaRun _run;

    /// <summary>Fails before the run if the file cannot be written, and leaves it as it is.</summary>
    public BenchPage(string path, BenchPlan plan)
    {
        _path = path;
        _plan = plan;
        var load =
            plan.Rates.Length > 0 ? string.Join(' ', plan.Rates.Select(static rate => $"--rate {rate}")) : $"--in-flight {plan.InFlight}";
        var reads = plan.Load == LoadKind.Keys ? $" --reads {plan.ReadPercent}" : "";
        var line = string.Create(
            CultureInfo.InvariantCulture,
            $"{plan.LoadName}{reads} --bytes {plan.Bytes} {load} --duration {plan.Duration.TotalSeconds}s"
        );
        _run = AreaRun.Begin(line, WetwareOptions.Version);
        var options = File.Exists(path) ? FileOptions.None : FileOptions.DeleteOnClose;
        try
        {
            new FileStream(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.None, bufferSize: 0, options).Dispose();
        }
        catch (DirectoryNotFoundException failure)
        {
            throw new DirectoryNotFoundException($"the folder for --report {path} does not exist", failure);
        }
    }

    /// <param name="results">The rounds.</param>
    /// <param name="refusal">Why the run has stopped early; null if it has not.</param>
    public void Write(List<BenchResult> results, string? refusal)
    {
        var isOffered = _plan.Rates.Length > 0;
        var rows = results.Select(result => BenchText.Row(_plan, result)).ToList();
        string[] output =
        [
            .. refusal is null ? [] : (string[])[Verdict.Line($"The run has stopped early: {refusal}.")],
            .. results.Count == 0 ? [] : BenchText.Sentences(_plan, results).Select(Verdict.Line),
            isOffered
                ? "A latency counts from the time at which its operation was due, so a stall counts for all that it has delayed."
                : "Each caller waits for its answer, so a stall counts only once for each. Use --rate for the latency of a service.",
            .. Table.Lines(
                [isOffered ? LineCharts.Offered : "in flight", .. BenchText.Latencies.Select(static name => $"latency: {name}"), "rate"],
                rows.Select(static row => (string[])[row[0], .. row[2..], row[1]])
            ),
        ];
        var run = _run with { Machine = $"The client: {_run.Machine}", Output = output };
        File.WriteAllText(_path, ReportPage.Render([run], [], "ww bench"));
    }
}
