using static Wetware.Linearizability.Tests.Scenarios;

namespace Wetware.Linearizability.Tests;

/// <summary>Runs the same program on real threads and under the scheduler. Each step waits for its effect, so it has one outcome.</summary>
public sealed class PrimitiveTests
{
    private const string Modes = "ruw";

    /// <summary>All ways in which three threads can ask for a reader-writer lock.</summary>
    [Fact]
    [Long]
    public void The_same_threads_pass_a_reader_writer_lock_while_others_wait()
    {
        string[] programs = [.. Modes.SelectMany(_ => Modes, (a, b) => $"{a}{b}").SelectMany(_ => Modes, (ab, c) => $"{ab}{c}")];
        var real = Array.ConvertAll(programs, Ask);
        Assert.Equal("in waits waits", real[Array.IndexOf(programs, "rwr")]);
        Passes(
            () =>
            {
                var chosen = Random.Shared.Next(programs.Length);
                Assert.Equal(real[chosen], Ask(programs[chosen]));
                return Task.CompletedTask;
            },
            Small with
            {
                Programs = 10,
            }
        );
    }

    [Fact]
    public void A_reader_that_waits_for_another_deadlocks_with_a_writer_between_them() =>
        Assert.StartsWith(
            "deadlock",
            Fails(static () =>
            {
                var gate = new ReaderWriterLockSlim();
                return InParallelAsync(
                    () => Hold(gate, 'r', () => Task.Run(() => Hold(gate, 'r', static () => { })).Wait()),
                    () => Hold(gate, 'w', static () => { })
                );
            }),
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_semaphore_serves_a_thread_and_an_async_waiter_in_their_order(bool isThreadFirst) =>
        Passes(async () =>
        {
            using var semaphore = new SemaphoreSlim(0);
            var early = isThreadFirst ? Task.Run(semaphore.Wait) : semaphore.WaitAsync();
            await Task.Delay(1_000);
            var middle = isThreadFirst ? semaphore.WaitAsync() : Task.Run(semaphore.Wait);
            await Task.Delay(1_000);
            foreach (var next in (Task[])[early, middle, semaphore.WaitAsync()])
            {
                Assert.False(next.IsCompleted);
                semaphore.Release();
                await next;
            }
        });

    private static string Ask(string program)
    {
        using var gate = new ReaderWriterLockSlim();
        using var end = new ManualResetEventSlim();
        var (threads, outcomes, inside) = (new List<Thread>(), new List<string>(), 0);
        foreach (var mode in program)
        {
            var before = Volatile.Read(ref inside);
            threads.Add(new(() => Hold(gate, mode, Stay)));
            threads[^1].Start();
            SpinWait.SpinUntil(() =>
                Volatile.Read(ref inside) + gate.WaitingReadCount + gate.WaitingUpgradeCount + gate.WaitingWriteCount == threads.Count
            );
            outcomes.Add(Volatile.Read(ref inside) > before ? "in" : "waits");
        }

        end.Set();
        threads.ForEach(static thread => thread.Join());
        return string.Join(' ', outcomes);

        void Stay()
        {
            Interlocked.Increment(ref inside);
            end.Wait();
        }
    }

    private static void Hold(ReaderWriterLockSlim gate, char mode, Action work)
    {
        Action[] enter = [gate.EnterReadLock, gate.EnterUpgradeableReadLock, gate.EnterWriteLock];
        Action[] exit = [gate.ExitReadLock, gate.ExitUpgradeableReadLock, gate.ExitWriteLock];
        enter[Modes.IndexOf(mode, StringComparison.Ordinal)]();
        work();
        exit[Modes.IndexOf(mode, StringComparison.Ordinal)]();
    }
}
