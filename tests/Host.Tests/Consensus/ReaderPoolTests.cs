using System.Collections.Concurrent;
using Microsoft.Extensions.Time.Testing;
using Wetware.Core.Threading;
using Wetware.Host.Consensus.Storage;

namespace Wetware.Host.Tests.Consensus;

public sealed class ReaderPoolTests : IDisposable
{
    private readonly ReaderPool _pool = new(Guard.Unowned);
    private readonly FakeTimeProvider _time = new();
    private readonly TaskCompletionSource[] _hangs = [.. Enumerable.Range(0, ReaderPool.CountMax).Select(_ => new TaskCompletionSource())];

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => Array.ForEach(_hangs, hang => hang.TrySetResult());

    [Fact]
    public void A_thread_that_cannot_start_takes_no_place()
    {
        var pool = new ReaderPool(Guard.Unowned) { Start = static _ => throw new ThreadStateException() };
        for (var i = 0; i <= ReaderPool.CountMax; i++)
        {
            Assert.Throws<ThreadStateException>(() => pool.Prefetch(static () => { }));
        }
    }

    [Fact]
    public async Task A_machine_gets_its_read_while_all_threads_hang()
    {
        await HangAsync();
        var done = new TaskCompletionSource();

        _pool.RunAtOnce(done.SetResult);

        await done.Task.WaitAsync(Stop);
        Assert.All(_hangs, hang => Assert.False(hang.Task.IsCompleted));
    }

    [Fact]
    public async Task A_prefetch_passes_queries_and_a_query_that_has_timed_out_is_skipped()
    {
        await HangAsync();
        var order = new ConcurrentQueue<string>();
        var late = _pool.TryQueryAsync(() => Note("late"), _time);
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.False(await late);
        var query = _pool.TryQueryAsync(() => Note("query"), _time);
        _pool.Prefetch(() => Note("prefetch"));

        _hangs[0].SetResult();

        Assert.True(await query);
        Assert.Equal(["prefetch", "query"], order);

        bool Note(string read)
        {
            order.Enqueue(read);
            return true;
        }
    }

    private async Task HangAsync()
    {
        foreach (var hang in _hangs)
        {
            var begun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _pool.Prefetch(() =>
            {
                begun.SetResult();
                hang.Task.Wait();
            });
            await begun.Task.WaitAsync(Stop);
        }
    }
}
