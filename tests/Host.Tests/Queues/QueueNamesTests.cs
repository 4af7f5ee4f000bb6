using System.Threading.Channels;
using Wetware.Host.Services.Queues;
using Wetware.Host.Services.Queues.Access;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Tests.Queues;

public sealed class QueueNamesTests
{
    [Fact]
    public async Task A_flood_of_unknown_numbers_shares_one_list_that_is_newer_than_its_calls()
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        var reads = Channel.CreateUnbounded<TaskCompletionSource<IReadOnlyList<QueueInfo>>>();
        var names = new QueueNames(ReadAsync, static () => Task.FromResult<List<QueueMove>>([]));
        var first = names.FindAsync(new QueueId(1)).AsTask();
        var old = await reads.Reader.ReadAsync(limit.Token);
        var flood = Task.WhenAll(Enumerable.Range(0, 1_000).Select(_ => names.FindAsync(new QueueId(7)).AsTask()));
        Assert.Equal(0, reads.Reader.Count);

        old.SetException(new TimeoutException());
        await Assert.ThrowsAsync<TimeoutException>(() => first);
        (await reads.Reader.ReadAsync(limit.Token)).SetResult([]);
        Assert.All(await flood.WaitAsync(limit.Token), Assert.Null);
        Assert.Equal(0, reads.Reader.Count);

        Task<IReadOnlyList<QueueInfo>> ReadAsync()
        {
            var read = new TaskCompletionSource<IReadOnlyList<QueueInfo>>();
            Assert.True(reads.Writer.TryWrite(read));
            return read.Task;
        }
    }
}
