using Wetware.Fuzz.Rpc;
using Wetware.Rpc.Tests.Generated;

namespace Wetware.Rpc.Tests;

/// <summary>
/// Three vats (parties of Cap'n Proto RPC) in a row: near, middle and far. Their messages are moved one at a time. The middle forwards a
/// call of the near one, and the results lead back to the middle while a pipelined call is still in flight. For the near vat, the pipelined
/// result and the returned one are the same reference.
/// </summary>
public sealed class ForwardTests : IDisposable
{
    private readonly SimulatedTransport _near;
    private readonly SimulatedTransport _nearOfMiddle;
    private readonly SimulatedTransport _farOfMiddle;
    private readonly SimulatedTransport _far;
    private readonly List<RpcConnection> _connections = [];
    private readonly List<SimulatedTransport> _started = [];

    public ForwardTests()
    {
        (_near, _nearOfMiddle) = SimulatedTransport.Pair();
        (_farOfMiddle, _far) = SimulatedTransport.Pair();
    }

    [Fact]
    public async Task Calls_on_a_forwarded_result_follow_the_pipelined_ones()
    {
        using var server = Worker.Client.Serve(new WorkerServer());
        Start(_far, server.Capability);
        using var worker = Start(_farOfMiddle, null).Bootstrap<Worker.Client>();
        using var counter = Counter.Client.Serve(new CounterServer());
        using var holding = worker.Hold(counter);
        DeliverAll();
        await holding;
        await CallAcrossAsync(worker, beforeThePipelined: 1);
    }

    [Fact]
    public async Task Calls_on_a_returned_result_follow_the_pipelined_ones()
    {
        using var server = Worker.Client.Serve(new WorkerServer());
        using var counter = Counter.Client.Serve(new CounterServer());
        using var holding = server.Hold(counter);
        using var promise = new CapabilityPromise();
        using var back = Start(_far, promise.Capability).Bootstrap();
        // The far vat offers an object of the middle one, so it returns the forwarded call as a tail call.
        promise.Resolve(back);
        using var worker = Start(_farOfMiddle, server.Capability).Bootstrap<Worker.Client>();
        await CallAcrossAsync(worker, beforeThePipelined: 2);
    }

    [Fact]
    public async Task A_relay_writes_once_for_a_batch_of_calls_and_once_for_their_answers()
    {
        using var server = Counter.Client.Serve(new CounterServer());
        Start(_far, server.Capability);
        using var relayed = Start(_farOfMiddle, null).Bootstrap();
        Start(_nearOfMiddle, relayed);
        using var counter = Start(_near, null).Bootstrap<Counter.Client>();
        DeliverAll();
        var (forth, back) = (_farOfMiddle.Writes, _nearOfMiddle.Writes);
        var calls = Enumerable.Range(0, 64).Select(i => counter.Next((uint)i).ThenAsync(r => (int)r.N)).ToArray();
        _near.MoveAll();
        Assert.Equal(forth + 1, _farOfMiddle.Writes);
        _farOfMiddle.MoveAll();
        _far.MoveAll();
        Assert.Equal(back + 1, _nearOfMiddle.Writes);
        DeliverAll();
        Assert.Equal(Enumerable.Range(0, 64), await Task.WhenAll(calls));
    }

    public void Dispose()
    {
        foreach (var connection in _connections)
        {
            connection.Dispose();
        }
    }

    private async Task CallAcrossAsync(Worker.Client worker, int beforeThePipelined)
    {
        Start(_nearOfMiddle, worker.Capability);
        using var remote = Start(_near, null).Bootstrap<Worker.Client>();
        using var held = remote.Held();
        using var counter = held.Pipeline.Cap.AddRef();
        using var first = counter.Next(0);
        Deliver(_near);
        for (var i = 0; i < beforeThePipelined; i++)
        {
            Assert.True(_farOfMiddle.HasSent);
            _farOfMiddle.Move();
        }

        Deliver(_far);
        Deliver(_nearOfMiddle);
        Assert.True(held.IsCompleted && !first.IsCompleted, "the results are to overtake the pipelined call");
        using var second = counter.Next(1);
        var results = await held;
        using var third = results.Cap.Next(2);
        Deliver(_near);
        DeliverAll();
        Assert.Equal(0u, (await first).N);
        Assert.Equal(1u, (await second).N);
        Assert.Equal(2u, (await third).N);
    }

    private RpcConnection Start(SimulatedTransport line, Capability? bootstrap)
    {
        var connection = RpcConnection.Start(line, RpcOptions.Default with { Bootstrap = bootstrap });
        _connections.Add(connection);
        _started.Add(line);
        return connection;
    }

    private static bool Deliver(SimulatedTransport line)
    {
        var moved = false;
        while (line.HasSent)
        {
            line.Move();
            moved = true;
        }

        return moved;
    }

    private void DeliverAll()
    {
        while (_started.Exists(Deliver))
        {
            // Until no message is left.
        }
    }
}
