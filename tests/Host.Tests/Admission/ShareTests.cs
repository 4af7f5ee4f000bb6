using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Host.Services.Channels;
using Wetware.Host.Services.Names;
using Wetware.Host.Services.PubSub;
using Wetware.Host.Sessions;

namespace Wetware.Host.Tests.Admission;

/// <summary>One account cannot use up a resource of a node that other accounts need too.</summary>
public sealed class ShareTests
{
    [Fact]
    public void Of_channels()
    {
        var hub = new ChannelHub();
        RequireShare(account => hub.Make(1, 1, account));
    }

    [Fact]
    public void Of_subscriptions()
    {
        var hub = new TopicHub(static (_, _) => Task.CompletedTask);
        RequireShare(account => hub.Subscribe("news", 1, account));
    }

    [Fact]
    public void Of_names_also_if_a_sweep_misses_puts_in_progress()
    {
        var count = new NameCount();
        var puts = Enumerable.Range(0, Host.Services.Names.Limits.EnvironmentNamesMax).Select(_ => count.Begin("staging")).ToList();
        count.BeginSweep();
        puts.ForEach(static put => put.Dispose());
        count.EndSweep([]);
        Assert.Throws<WetwareException>(() => count.Begin("staging"));
        count.Begin("production").Dispose();
        count.BeginSweep();
        count.EndSweep([]);
        count.Begin("staging").Dispose();
    }

    [Theory]
    [InlineData("publish", "jobs#1of4", true)]
    [InlineData("publish", "jobs#secret", false)]
    [InlineData("publish", "jobs2#1of4", false)]
    [InlineData("write", "jobs#1of4", false)]
    public void The_right_to_a_queue_includes_its_partitions_and_nothing_else(string action, string name, bool isAllowed) =>
        Assert.Equal(isAllowed, new SessionRights(PeerId.None, SessionGrant.Parse("queues=jobs"), "a test").Allows("queues", action, name));

    private static void RequireShare(Func<PeerId, object> take)
    {
        using var greedy = PeerKey.Create();
        using var modest = PeerKey.Create();
        var refused = Assert.ThrowsAny<WetwareException>(() => Enumerable.Range(0, 1_000_000).Select(_ => take(greedy.Peer)).ToList());
        Assert.Contains("three quarters", refused.Message, StringComparison.Ordinal);
        Assert.NotNull(take(modest.Peer));
    }
}
