using System.Globalization;

namespace Wetware.Linearizability.Tests;

public sealed class RecordingTests
{
    [Fact]
    public void The_timeline_has_real_times_and_the_marks_before_its_last_event()
    {
        var recorder = new Recorder<int, int>();
        recorder.Record(0, 1, static () => 1);
        recorder.Mark("kill <node 2>");
        recorder.Record(1, 1, static () => 1);
        recorder.Mark("too late");
        var sum = Model.Create(0, static (int state, int added) => (state + added, state + added));
        using var page = new StringWriter(CultureInfo.InvariantCulture);

        sum.Check(recorder.ToHistory(), cancellationToken: TestContext.Current.CancellationToken).WriteHtml(page);

        Assert.Matches(@"kill &lt;node 2&gt;, 2\d{3}-[-\d :.]+Z", page.ToString());
        Assert.Matches(@"<td>2\d{3}-[-\d :.]+Z, [\d.]+ ms", page.ToString());
        Assert.DoesNotContain("too late", page.ToString(), StringComparison.Ordinal);
    }
}
