using Wetware.Rpc.Tests.Generated;

namespace Wetware.Rpc.Tests;

/// <summary>Objects of one process that call each other deeper than any stack.</summary>
public sealed class NestingTests
{
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(3);

    [Theory]
    [InlineData(false, 20_000)]
    [InlineData(true, 1_000_000)]
    [Long]
    public async Task An_object_that_calls_itself_does_not_exhaust_the_stack(bool isTail, ulong depth)
    {
        var server = new Recursive(isTail);
        using var own = Capability.Serve(server);
        server.Next = own;
        await using var pair = Pair.InMemory(server);
        using var remote = pair.Client.Bootstrap();
        Assert.Equal(
            isTail ? 0 : depth,
            await server.CallAsync(remote, depth).WaitAsync(s_patience, TestContext.Current.CancellationToken)
        );
    }

    [Theory]
    [InlineData(false, 20_000)]
    [InlineData(true, 100_000)]
    [Long]
    public async Task A_cancellation_reaches_the_end_of_a_chain_of_any_length(bool isTail, ulong depth)
    {
        var server = new Endless(isTail);
        using var own = Capability.Serve(server);
        server.Next = own;
        using var answer = NewRequest(own, depth).Send();
        await server.Arrived.Task.WaitAsync(s_patience, TestContext.Current.CancellationToken);

        // A pipelined call makes a chain of promises beside a chain of tail calls.
        using var result = answer.GetCapability(PipelinePath.Root).AddRef();
        using var pipelined = NewRequest(result, 0).Send();
        answer.Dispose();
        await server.Canceled.Task.WaitAsync(s_patience, TestContext.Current.CancellationToken);
        await Assert.ThrowsAsync<RpcException>(async () => await pipelined);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Long]
    public async Task A_failure_reaches_the_end_of_a_pipeline_of_any_length(bool isRemote)
    {
        var server = new Failing();
        using var own = Capability.Serve(server);
        await using var pair = Pair.InMemory(server, serverOptions: RpcOptions.Default with { InboundCallBytesMax = 1 << 30 });
        using var remote = pair.Client.Bootstrap();
        List<Answer> answers = [NewRequest(isRemote ? remote : own, 0).Send()];
        while (answers.Count < 20_000)
        {
            using var next = answers[^1].GetCapability(PipelinePath.Root.Field(0));
            answers.Add(NewRequest(next, 0).Send());
        }

        // This call arrives after the whole pipeline.
        using var trigger = NewRequest(isRemote ? remote : own, 1).Send();
        var last = Assert.ThrowsAsync<RpcException>(async () => await answers[^1]);
        Assert.Equal("the first one fails", (await last.WaitAsync(s_patience, TestContext.Current.CancellationToken)).Message);
        answers.ForEach(static answer => answer.Dispose());
    }

    [Fact]
    public async Task Calls_at_any_depth_start_in_the_order_in_which_they_were_made()
    {
        var server = new Recursive(isTail: false);
        using var own = Capability.Serve(server);
        using var counter = Capability.Serve(new CounterServer());
        (server.Next, server.Counter) = (own, counter);
        await server.CallAsync(own, 500).WaitAsync(s_patience, TestContext.Current.CancellationToken);
        await Task.WhenAll(server.Counted).WaitAsync(s_patience, TestContext.Current.CancellationToken);
        Assert.Equal(500 * 4, server.Counted.Count);
    }

    private static Request NewRequest(Capability target, ulong depth)
    {
        var request = target.NewRequest(1, 0);
        request.Params.InitStruct(new(1, 0)).SetUInt64(0, depth);
        return request;
    }

    /// <summary>Calls the next object with the depth reduced by one. The last call waits until it is canceled.</summary>
    private sealed class Endless(bool isTail) : ICapabilityServer
    {
        public Capability Next { get; set; } = null!;

        public TaskCompletionSource Arrived { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Canceled { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public async ValueTask DispatchAsync(ulong interfaceId, ushort methodId, CallContext call)
        {
            var left = call.Parameters.GetStruct().GetUInt64(0);
            if (left == 0)
            {
                call.Cancellation.Register(Canceled.SetResult);
                Arrived.SetResult();
                await Task.Delay(Timeout.Infinite, call.Cancellation);
            }
            else if (isTail)
            {
                call.TailCall(NewRequest(Next, left - 1));
            }
            else
            {
                using var answer = NewRequest(Next, left - 1).Send(call.Cancellation);
                await answer;
            }
        }
    }

    /// <summary>A call with 0 waits, and fails when one with 1 arrives.</summary>
    private sealed class Failing : ICapabilityServer
    {
        private readonly TaskCompletionSource _first = new();

        public ValueTask DispatchAsync(ulong interfaceId, ushort methodId, CallContext call)
        {
            if (call.Parameters.GetStruct().GetUInt64(0) == 0)
            {
                return new(_first.Task);
            }

            _first.SetException(new RpcException("the first one fails"));
            return default;
        }
    }

    /// <summary>Calls the next object with the depth reduced by one, until it is zero. Returns how deep that was.</summary>
    private sealed class Recursive(bool isTail) : ICapabilityServer
    {
        public Capability Next { get; set; } = null!;

        /// <summary>Called several times at each level; it checks the order.</summary>
        public Capability? Counter { get; set; }

        public List<Task> Counted { get; } = [];

        public async Task<ulong> CallAsync(Capability target, ulong depth)
        {
            using var answer = NewRequest(target, depth).Send();
            await answer;
            return answer.Results.GetStruct().GetUInt64(0);
        }

        public async ValueTask DispatchAsync(ulong interfaceId, ushort methodId, CallContext call)
        {
            var left = call.Parameters.GetStruct().GetUInt64(0);
            if (left == 0)
            {
                call.Results.InitStruct(new(1, 0));
                return;
            }

            if (isTail)
            {
                call.TailCall(NewRequest(Next, left - 1));
                return;
            }

            Count();
            Count();
            var deeper = CallAsync(Next, left - 1);
            Count();
            Count();
            call.Results.InitStruct(new(1, 0)).SetUInt64(0, await deeper + 1);
        }

        private void Count()
        {
            if (Counter is { } counter)
            {
                lock (Counted)
                {
                    using var client = new Counter.Client(counter.AddRef());
                    Counted.Add(client.Next((uint)Counted.Count).WhenDoneAsync());
                }
            }
        }
    }
}
