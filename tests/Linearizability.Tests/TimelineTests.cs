namespace Wetware.Linearizability.Tests;

/// <summary>The HTML page.</summary>
public sealed class TimelineTests
{
    [Fact]
    public void Shows_states_and_the_culprit_and_keeps_text_as_text()
    {
        const string evil = "</title><script>\u001b\"";
        var result = Model.Map<string, string>().InTurn((new(Verb.Write, evil, evil), null), (new(Verb.Read, evil), "<img>"));
        var html = Html(result);
        Assert.DoesNotContain("<script", html, StringComparison.Ordinal);
        Assert.DoesNotContain("<img", html, StringComparison.Ordinal);
        Assert.DoesNotContain('\u001b', html + result.Explanation);
        Assert.Contains("state after it: &quot;&lt;/title&gt;&lt;script&gt;", html, StringComparison.Ordinal);
        Assert.Contains("class=\"culprit\"", html, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(-1, 2)]
    public void Shows_no_more_than_a_browser_can(int last, int minimal)
    {
        var writes = Enumerable.Range(0, 3000).Reverse().Select(i => (RegisterCall<int>.Write(i), (object?)null));
        var html = Html(Model.Register(7).InTurn([.. writes, (RegisterCall<int>.Read(), last)]));
        Assert.Equal(Limits.TimelineOperationsMax + minimal, html.Split("<rect ").Length - 1);
        Assert.Equal(Limits.TimelineOperationsMax + minimal, html.Split("<circle ").Length - 1);
    }

    private static string Html(CheckResult result)
    {
        using var page = new StringWriter();
        result.WriteHtml(page);
        return page.ToString();
    }
}
