using Wetware.Capnp;
using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Protocol.Wire;
using Wetware.Rpc;
using Wetware.Testing;

namespace Wetware.Host.Tests.Admission;

/// <summary>
/// Capabilities that a client obtained through its session and passed to others stop working when the client loses its rights.
/// </summary>
public sealed class PassedOnTests : IAsyncDisposable
{
    private readonly TestCluster _cluster = new();

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task Objects_that_a_session_has_returned_end_with_its_rights()
    {
        await using var node = await _cluster.StartClosedAsync("one");
        await node.Session.Members.SetPolicyAsync("[role.guest]\nview = true\nanchors = true\nchannels = true\nprocesses = true", Limit);
        await PolicyTests.UntilPolicyAsync(node);
        await using var guest = await ClosedNodes.ConnectAsync(node, _cluster.Identity("guest", "guest").File);
        var services = new[] { ServiceNames.View, ServiceNames.Anchors, ServiceNames.Channels, ServiceNames.Processes };
        using var held = HeldSession.Make(wire => guest.Session.Write(wire, services));
        using var reversed = held.Wire.View.Reverse(Limit);
        using var cache = held.Wire.Executor.Cache(Limit);
        using var lease = held.Wire.Executor.Lease(Limit);
        var request = held.Wire.Channels.MakeRequest();
        request.Params.Items = 1;
        using var channel = request.Send(Limit);
        using var receiver = channel.Pipeline.Chan.NewRecver(Limit);

        // The node's own session plays the third party that receives the capabilities.
        var anchor = held.Wire.Anchor;
        using var view = await PassOnAsync(node, anchor, "view", (await reversed).View.Capability);
        using var bytecode = await PassOnAsync(node, anchor, "cache", (await cache).Cache.Capability);
        using var executor = await PassOnAsync(node, anchor, "lease", (await lease).Executor.Capability);
        using var values = await PassOnAsync(node, anchor, "channel", (await receiver).Recver.Capability);
        await new View.Client(view).Reverse(Limit);
        await new BytecodeCache.Client(bytecode).Has(default, Limit);
        await new Executor.Client(executor).List(Limit);
        var waiting = Task.Run(async () => await new Recver.Client<PointerReader, PointerBuilder>(values).Recv(more: 0, Limit), Limit);

        await node.Session.Members.SetPolicyAsync("[role.guest]\nregistry = true", Limit);
        await DeniedAsync(async stop => await new View.Client(view).Reverse(stop));
        await DeniedAsync(async stop => await new BytecodeCache.Client(bytecode).Has(default, stop));
        await DeniedAsync(async stop => await new Executor.Client(executor).List(stop));
        await DeniedAsync(_ => waiting);
    }

    private static async Task DeniedAsync(Func<CancellationToken, Task> call)
    {
        var ended = await ClosedNodes.EndAsync(call);
        Assert.Equal((FailureReason.Denied, true), (ended.Reason, ended.Message.Contains("have changed", StringComparison.Ordinal)));
    }

    /// <summary>Stores a capability of a client in an anchor, and returns it as another session loads it from there.</summary>
    private static async Task<Capability> PassOnAsync(WetwareNode node, Anchor.Client root, string name, Capability capability)
    {
        using var walk = root.Walk($"/{node.Peer}/{name}", Limit);
        using var cell = walk.Pipeline.Anchor.Cell(Limit);
        var request = cell.Pipeline.Storer.StoreRequest();
        request.Params.InitValue().SetCap(capability);
        using var answer = request.Send(Limit);
        Assert.True((await answer).Succeeded);
        return (await node.Session.Anchors.LoadCapabilityAsync($"/{node.Peer}/{name}", Limit))!;
    }
}
