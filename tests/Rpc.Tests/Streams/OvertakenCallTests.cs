using System.Diagnostics;
using Wetware.Core;

namespace Wetware.Rpc.Tests.Streams;

/// <summary>A listener holds a call just before it is sent, while the errors of the calls before it arrive.</summary>
[Collection(nameof(Listening))]
public sealed class OvertakenCallTests
{
    [Theory]
    [InlineData("remote", 1)]
    [InlineData("remote remote", 1)]
    [InlineData("remote remote", 2)]
    public async Task A_call_that_is_sent_behind_the_error_of_an_earlier_one_does_not_run(string hops, int heldHop)
    {
        await using var route = new Route(hops);
        await route.Upload.Capability.WhenSettledAsync();
        await route.Upload.AppendAsync(1, Act.Fail, true);
        using var first = route.Upload.Finish(2, Act.Succeed, false);
        var (ended, log) = (0, "");
        await Eventually.TrueAsync(() => (log += route.Store.TakeLog()) == "0: append 1\n", () => log);

        // The spans of this trace are those of the second call, one client's span for each hop.
        using var trace = new Activity("second").Start();
        var hop = 0;
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == WetwareTelemetry.Name,
            Sample = (ref _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStarted = span =>
            {
                if (span.Kind == ActivityKind.Client && span.TraceId == trace.TraceId && ++hop == heldHop)
                {
                    route.Store.Proceed();
                    Assert.True(SpinWait.SpinUntil(() => first.IsCompleted, TimeSpan.FromSeconds(30)));
                    ended++;
                }
            },
        };
        ActivitySource.AddActivityListener(listener);
        using var second = route.Upload.Finish(3, Act.Succeed, false);

        Assert.Equal("append 1 failed", (await Assert.ThrowsAsync<RpcException>(() => second.WhenDoneAsync())).Message);
        Assert.Equal(1, ended);
        using var fresh = route.Upload.AddRef();
        await fresh.Finish(4, Act.Succeed, false).WhenDoneAsync();
        Assert.Equal("0: finish 4\n", route.Store.TakeLog());
    }
}
