using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Core;
using Wetware.Host.Services.Processes;

namespace Wetware.Host.Tests.Processes;

[Long]
[Collection(nameof(QuotaTests))]
public sealed class AffinityTests
{
    [Fact]
    public async Task Confining_programs_changes_neither_the_threads_that_they_start_nor_those_of_the_host()
    {
        Assert.SkipUnless(LinuxThreads.Current > 0 && Environment.ProcessorCount > 1, "needs Linux and two processors");
        var (shares, all) = (
            new ProcessorShares(reserved: 1, new(NullLogger.Instance, TimeProvider.System)),
            LinuxThreads.Processors(Environment.ProcessId)
        );
        var started = new TaskCompletionSource<int[]>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var stop = new CancellationTokenSource();
        using var end = new ManualResetEventSlim();
        var spinners = Enumerable.Range(0, 2 * Environment.ProcessorCount).Select(_ => Start(Spin)).ToArray();
        var (host, pinned) = (0, (Thread?)null);
        try
        {
            Assert.Equal(all, await started.Task.WaitAsync(TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken));
            pinned = Start(() =>
            {
                LinuxThreads.Confine(LinuxThreads.Current, all.AsSpan(^1));
                Volatile.Write(ref host, LinuxThreads.Current);
                end.Wait();
            });
            await Eventually.TrueAsync(() => Volatile.Read(ref host) != 0);
            await stop.CancelAsync();
            await Eventually.TrueAsync(() => shares.Of(PeerId.None) is null);
            Assert.Equal(all[^1..], LinuxThreads.Processors(host));
        }
        finally
        {
            await stop.CancelAsync();
            end.Set();
            pinned?.Join();
            Array.ForEach(spinners, static thread => thread.Join());
        }

        void Spin()
        {
            using var thread = shares.Enter(PeerId.None);
            while (!stop.IsCancellationRequested)
            {
                if (!started.Task.IsCompleted && LinuxThreads.Processors(LinuxThreads.Current).Length < all.Length)
                {
                    Start(() => started.TrySetResult(LinuxThreads.Processors(LinuxThreads.Current))).Join();
                }
            }
        }
    }

    private static Thread Start(Action work)
    {
        var thread = new Thread(() => work()) { IsBackground = true };
        thread.Start();
        return thread;
    }
}
