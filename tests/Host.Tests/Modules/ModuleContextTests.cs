using Wetware.Core;
using Wetware.Host.Modules;
using Wetware.Protocol.Health;
using Wetware.Protocol.Queues;
using Wetware.Testing;

namespace Wetware.Host.Tests.Modules;

/// <summary>An application's module has the keys, the gossip and the health of Wetware's own.</summary>
public sealed class ModuleContextTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Its_keys_can_be_watched_and_no_session_sees_them()
    {
        var module = new Probe();
        await using var cluster = await TestCluster.StartAsync(
            1,
            (options, _) => options with { Modules = [module] },
            cancellationToken: Stop
        );
        var node = module.Node!;
        using var changed = CancellationTokenSource.CreateLinkedTokenSource(Stop);
        var watching = node.WatchKeyAsync("acme.greeter", "text", () => _ = changed.CancelAsync(), changed.Token);

        var keys = node.OpenKeys("acme.greeter");
        Assert.True(await keys.CommitAsync([QueueOperation.Put(keys.Key("text"), new byte[3])], Stop));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => watching);
        Assert.Equal(3, (await node.OpenStaleKeys("acme.greeter").GetAsync("text"))!.Value.Length);
        Assert.Empty(await cluster.Session.Keys.ListAsync("", Stop).ToListAsync(Stop));
        Assert.Throws<ArgumentException>(() => node.OpenKeys("groups"));
        Assert.Throws<ArgumentException>(() => node.OpenKeys("groups/a.b"));
    }

    [Fact]
    public async Task Its_callbacks_can_fail_without_harm_to_the_node()
    {
        var module = new Probe();
        await using var cluster = await TestCluster.StartAsync(
            1,
            (options, _) => options with { Modules = [module] },
            cancellationToken: Stop
        );
        var node = module.Node!;
        var heard = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        node.OnBroadcast(static _ => throw new InvalidOperationException("deaf"));
        node.OnBroadcast(message => heard.SetResult(message.Topic));
        node.AddConditions(static () => throw new InvalidOperationException("mute"));

        await Assert.ThrowsAnyAsync<WetwareException>(() => node.BroadcastAsync("", default));
        await Assert.ThrowsAnyAsync<WetwareException>(() => node.BroadcastAsync("news", new byte[40_000]));
        await node.BroadcastAsync("news", new byte[1]);
        Assert.Equal("news", await heard.Task.WaitAsync(Stop));
        Assert.Equal(2, cluster.Nodes[0].Conditions.Count(static one => one.Kind == ConditionKind.JobFailed));
    }

    private sealed class Probe : ModuleInstance, IWetwareModule
    {
        public override string Name => "probe";

        public ModuleContext? Node { get; private set; }

        public ModuleInstance Create(ModuleContext node)
        {
            Node = node;
            return this;
        }
    }
}
