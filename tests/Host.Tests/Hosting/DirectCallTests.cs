using Wetware.Host.Sessions;

namespace Wetware.Host.Tests.Hosting;

public sealed class DirectCallTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_caller_does_not_run_on_the_thread_that_has_received_its_answer(bool fails)
    {
        var answer = new TaskCompletionSource<int>();
        var resumed = CallAsync();
        var receiver = new Thread(() => _ = fails ? answer.TrySetException(new IOException()) : answer.TrySetResult(1));
        receiver.Start();

        Assert.True(await resumed);

        async Task<bool> CallAsync()
        {
            Task call = DirectCalls.AsCallAsync(new ValueTask<int>(answer.Task)).AsTask();
            await call.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return Thread.CurrentThread.IsThreadPoolThread;
        }
    }
}
