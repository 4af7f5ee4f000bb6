namespace Wetware.Rpc.Tests.Streams;

/// <summary>A call whose answer is disposed goes on while later calls need its results, and no longer.</summary>
public sealed class CanceledPipelineTests
{
    [Theory]
    [InlineData("proceed")]
    [InlineData("cancel")]
    [InlineData("disconnect")]
    public async Task A_call_goes_on_for_a_call_to_its_results(string then)
    {
        var server = new StoreServer();
        await using var pair = Pair.InMemory(server);
        using var store = pair.Client.Bootstrap<Store.Client>();
        var opened = store.Open(0, Act.Succeed, true, false);
        using var finish = opened.Pipeline.Upload.Finish(1, Act.Succeed, false);
        opened.Dispose();
        Assert.Equal("0: open 0\n", await store.Log().ThenAsync(static results => results.Lines.ToString()));
        switch (then)
        {
            case "proceed":
                server.Proceed();
                await finish;
                break;
            case "cancel":
                finish.Dispose();
                break;
            default:
                await pair.Client.DisposeAsync();
                break;
        }

        var (log, expected) = ("", then == "proceed" ? "0: finish 1\n0: released 0\n" : "0: canceled 0\n");
        await Eventually.TrueAsync(() => (log += server.TakeLog()) == expected, () => log);
    }

    [Fact]
    public async Task A_call_goes_on_for_a_call_that_has_its_results_as_a_parameter()
    {
        var server = new Forwarder();
        await using var pair = Pair.InMemory(server);
        using var store = pair.Client.Bootstrap<Store.Client>();
        var opened = store.Open(0, Act.Succeed, true, false);
        using var sent = new Feed.Client(store.Capability).Send(new(opened.Pipeline.Upload.Capability), 0);
        opened.Dispose();
        await store.Proceed().WhenDoneAsync();
        await sent;
        Assert.StartsWith("0: open 0\n0: finish 1\n", server.Store.TakeLog(), StringComparison.Ordinal);
    }

    /// <summary>A store that is also a feed, which takes its sink for an upload and finishes it.</summary>
    private sealed class Forwarder : ICapabilityServer
    {
        public StoreServer Store { get; } = new();

        public ValueTask DispatchAsync(ulong interfaceId, ushort methodId, CallContext call) =>
            interfaceId == Feed.TypeId
                ? new(
                    new Upload.Client(call.ReadParams<Feed.SendParams.Reader>().Sink.Capability)
                        .Finish(1, Act.Succeed, false)
                        .WhenDoneAsync()
                )
                : ((ICapabilityServer)Store).DispatchAsync(interfaceId, methodId, call);
    }
}
