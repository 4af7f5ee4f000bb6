using Wetware.Cli.Tests.Programs;
using Wetware.Core;

namespace Wetware.Cli.Tests.Http;

[Long]
public sealed class NoQuorumTests
{
    [Fact]
    public async Task A_page_and_a_watch_say_that_the_majority_is_lost()
    {
        using var folder = new Folder();
        using var survivor = new WwNode("a", folder.FullPath);
        using var other = new WwNode("b", folder.FullPath);
        // The page must have its answer long before the node gives up.
        await survivor.StartAsync(null, "--http", "http://127.0.0.1:0", "--proposal-timeout", "1h");
        await other.StartAsync(survivor.Address);
        await Patience.Until(other.StatusAsync, static status => status?.Voters.Length == 2, "two voters");
        using var events = await ServedNode.SendAsync(survivor, "GET /v1/watch/keys");
        Assert.Contains(
            "/v1",
            await ServedNode.ExpectAsync(400, survivor, "POST /api/queue/retry?name=q", "Idempotency-Key: k"),
            StringComparison.Ordinal
        );
        other.Kill();
        await Patience.Until(survivor.StatusAsync, static status => status?.Leader == NodeId.None, "the loss of the leader");

        using var watch = new WwWatch("member", "ls", "--watch", "--join", survivor.Address);
        Assert.Contains("majority", await ServedNode.ExpectAsync(503, survivor, "GET /api/keys"), StringComparison.Ordinal);
        Assert.Contains(
            "no majority of group 1",
            await events.Content.ReadAsStringAsync(TestContext.Current.CancellationToken),
            StringComparison.Ordinal
        );
        await watch.SaysAsync("", "voter");
        Assert.Equal(0, await watch.InterruptAsync());
    }
}
