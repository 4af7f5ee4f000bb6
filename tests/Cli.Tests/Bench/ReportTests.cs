using System.Text;
using System.Text.RegularExpressions;
using Wetware.Measuring.Loops;
using Wetware.Measuring.Reports;

namespace Wetware.Cli.Tests.Bench;

public sealed class ReportTests
{
    [Theory]
    [InlineData(10.1, 0.1, false)]
    [InlineData(11, 0.9, false)]
    [InlineData(11, 0.25, true)]
    public void A_stall_at_the_end_of_a_round_is_no_saturation(double seconds, double promptShare, bool isSaturated) =>
        Assert.Equal(isSaturated, OpenLoop.IsSaturated(TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(seconds), promptShare));

    [Fact]
    public void A_report_opens_with_its_verdict_and_one_plot_and_says_what_is_better()
    {
        string[] output =
        [
            "How it was <measured>.",
            .. Table.Lines(
                ["throughput", "A", "B"],
                [
                    ["publish", "2,000/s", "1,000/s"],
                ]
            ),
            .. Table.Lines(
                [LineCharts.Offered, "p99: A", "p99: B"],
                [
                    ["100/s", "1.00 ms", "2.00 ms"],
                    ["900/s", "3.00 ms", "saturated"],
                ]
            ),
            Verdict.Line("A <wins>."),
        ];
        var page = ReportPage.Render([AreaRun.Begin("quick", "1.0") with { Output = output }], []);

        var opening = page[..page.IndexOf("<h2>", StringComparison.Ordinal)];
        Assert.Contains("<p class=verdict>A &lt;wins&gt;.</p><figure><img", opening, StringComparison.Ordinal);
        var plot = Assert
            .Single(Regex.Matches(page, "base64,(?<svg>[^']*)", RegexOptions.None, TimeSpan.FromSeconds(10)))
            .Groups["svg"]
            .Value;
        Assert.Contains("lower is better", Encoding.UTF8.GetString(Convert.FromBase64String(plot)), StringComparison.Ordinal);
        Assert.Contains("<th>A<small>higher is better</small>", page, StringComparison.Ordinal);
        Assert.Contains("<th>p99: A<small>lower is better</small>", page, StringComparison.Ordinal);
        Assert.Contains("<p>How it was &lt;measured&gt;.</p>", page, StringComparison.Ordinal);
    }

    [Fact]
    public void A_verdict_names_the_losses_and_ties_too()
    {
        Spread low = new(10, 9, 11, 5),
            high = new(20, 19, 21, 5);

        Assert.Equal(
            "The rate of A against B: 0.50 to 2.00 x in 4 loads; better in 2, worse in 1, a tie in 1.",
            Verdict.Compare("rate", "A", "B", [(high, low), (low, high), (low, low), (high, low)], isMoreBetter: true)
        );
        Assert.Equal(
            "The time of A against B: 2.00 x, which is worse.",
            Verdict.Compare("time", "A", "B", [(high, low)], isMoreBetter: false)
        );
        Assert.Null(Verdict.Compare("rate", "A", "B", [], isMoreBetter: true));
    }
}
