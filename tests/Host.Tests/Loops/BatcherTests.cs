using System.Threading.Channels;
using Wetware.Core.Threading;
using Wetware.Host.Platform.Loops;

namespace Wetware.Host.Tests.Loops;

public sealed class BatcherTests
{
    [Fact]
    public void Requests_keep_their_order_and_the_limits_of_flight_and_size()
    {
        var batcher = new TwoInFlight();
        Array.ForEach([1, 2, 3, 4, 5, 20, 6], batcher.Send);
        Assert.Equal(["1", "2"], batcher.Started);
        batcher.End();
        Assert.Equal(["1", "2", "3 4"], batcher.Started);
        for (var i = 0; i < 5; i++)
        {
            batcher.End();
        }

        batcher.Send(7);
        Assert.Equal(["1", "2", "3 4", "5", "20", "6", "7"], batcher.Started);
    }

    [Fact]
    public async Task Callers_during_a_read_share_the_next_one_even_if_the_first_fails()
    {
        var (reads, stop) = (Channel.CreateUnbounded<TaskCompletionSource<int>>(), TestContext.Current.CancellationToken);
        var coalescer = new ReadCoalescer<int>(() =>
        {
            var read = new TaskCompletionSource<int>();
            reads.Writer.TryWrite(read);
            return read.Task;
        });
        var (first, second, third) = (coalescer.ReadAsync(), coalescer.ReadAsync(), coalescer.ReadAsync());
        (await reads.Reader.ReadAsync(stop)).SetException(new IOException());
        await Assert.ThrowsAsync<IOException>(() => first);
        (await reads.Reader.ReadAsync(stop)).SetResult(2);
        Assert.Equal((2, 2, 0), (await second, await third, reads.Reader.Count));
    }

    /// <summary>A batcher in which the value of a request is its size, and a batch is full at a total size of ten.</summary>
    private sealed class TwoInFlight : Batcher<int>
    {
        public List<string> Started { get; } = [];

        public void Send(int request) => Add(request);

        public void End() => Complete();

        protected override bool AllowsBatch(int inFlight, bool hasCompleted) => inFlight < 2;

        protected override bool Fits(List<int> batch, int next, long bytes) => bytes <= 10;

        protected override int SizeOf(int request) => request;

        protected override ValueTask StartAsync(List<int> batch)
        {
            Started.Add(string.Join(' ', batch));
            return default;
        }
    }
}
