using Wetware.Core;

namespace Wetware.Host.Tests.Loops;

/// <summary>A bug in the background work of a node.</summary>
public sealed class NodeGuardTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-test-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task It_stops_that_node_says_why_and_loses_nothing()
    {
        var (log, limit) = (new Warnings(), TestContext.Current.CancellationToken);
        var options = RuntimeOptions.Default with { DataFolder = _folder, Listen = ["127.0.0.1:0"] };
        await using var node = await WetwareRuntime.StartAsync(options, log, limit);
        await node.Session.Keys.PutAsync("key", "value"u8.ToArray(), cancellationToken: limit);

        node.Consensus.Loop.Jobs.Guard.CreateThread("faulty", static () => throw new InvalidOperationException("a bug")).Start();

        var failure = await Assert.ThrowsAsync<WetwareException>(() => node.Completion.WaitAsync(TimeSpan.FromSeconds(60), limit));
        Assert.Equal(("background work of the node has failed: a bug", "a bug"), (failure.Message, failure.InnerException!.Message));
        await Eventually.TrueAsync(() => log.Lines.Contains("a thread, timer or callback of the node has failed; the node stops"));

        await using var again = await WetwareRuntime.StartAsync(options, cancellationToken: limit);
        Assert.NotNull(await again.Session.Keys.GetAsync("key", cancellationToken: limit));
    }
}
