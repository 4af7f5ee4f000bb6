using Wetware.Architecture.Tests.Code;
using Wetware.Bench.Reports;
using Wetware.Measuring.Reports;

namespace Wetware.Architecture.Tests;

/// <summary>The figures in the documentation are those of the committed result file.</summary>
public class BenchmarkPageTests
{
    private readonly PublishedResults _results = new(Sources.Root);

    [Fact]
    public void The_pages_quote_the_result_file()
    {
        foreach (var page in _results.Pages)
        {
            var text = File.ReadAllText(page).ReplaceLineEndings("\n");
            Assert.Contains("<!-- bench ", text, StringComparison.Ordinal);
            Assert.True(text == _results.Render(text), $"{page} differs from the results. Run: bench publish --render-only");
        }
    }

    [Fact]
    public void An_edited_figure_is_replaced_and_other_text_stays()
    {
        var page = _results.Render("before\n<!-- bench broker first -->\ninvented\n<!-- /bench -->\nafter");
        Assert.StartsWith("before\n<!-- bench broker first -->\n\n| throughput | Wetware |", page, StringComparison.Ordinal);
        Assert.EndsWith("<!-- /bench -->\nafter", page, StringComparison.Ordinal);
        Assert.DoesNotContain("invented", page, StringComparison.Ordinal);
    }

    [Fact]
    public void A_quotation_without_results_is_an_error() =>
        Assert.Throws<InvalidDataException>(() => _results.Render("<!-- bench absent --><!-- /bench -->"));

    [Theory]
    [InlineData(new double[] { 40, 20, 21 }, new double[] { 10, 10, 19 }, true, "2.10 x, better")]
    [InlineData(new double[] { 40, 20, 21 }, new double[] { 10, 10, 19 }, false, "2.10 x, worse")]
    [InlineData(new double[] { 40, 20, 21 }, new double[] { 10, 10, 20 }, true, "2.10 x, tie")]
    [InlineData(new double[] { 1, 3 }, new double[] { 4, 4 }, true, "0.50 x, worse")]
    [InlineData(new double[] { 9 }, new double[] { 1 }, true, "9.00 x, undecided")]
    public void Only_a_lead_beyond_the_spread_is_a_win(double[] ours, double[] theirs, bool isMoreBetter, string verdict) =>
        Assert.Equal(verdict, Spread.Of(ours.Cast<double?>())!.Value.Versus(Spread.Of(theirs.Cast<double?>())!.Value, isMoreBetter));
}
