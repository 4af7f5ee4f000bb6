using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Threading.Channels;
using static Wetware.Linearizability.Tests.Classes;

namespace Wetware.Linearizability.Tests;

/// <summary>A method with runtime async gets the verdict of its state machine.</summary>
public sealed class RuntimeAsyncTests
{
    [Fact]
    public void The_subjects_have_no_state_machine() =>
        Assert.True(typeof(Printer).GetMethod(nameof(Printer.PrintAsync))!.MethodImplementationFlags.HasFlag(MethodImplAttributes.Async));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_await_orders_memory(bool throws) =>
        Passes(Linearizable.Of(() => new Printer(throws)).Operation((Printer printer, int pages) => printer.PrintAsync(pages)));

    [Fact]
    public void A_race_with_a_periodic_loop_is_no_matter_of_time() =>
        Assert.StartsWith(
            "the invariant",
            Fails(
                Linearizable.Of(() => new Uploader()).Operation(uploader => uploader.Add()).Invariant(uploader => uploader.IsComplete),
                Brief with
                {
                    Programs = 300,
                    Strict = false,
                }
            ),
            StringComparison.Ordinal
        );

    private sealed class Job(int pages)
    {
        public int Pages => pages;

        public int Total { get; set; }

        public TaskCompletionSource Done { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    private sealed class Printer
    {
        private readonly Channel<Job> _jobs = Channel.CreateUnbounded<Job>();
        private int _total;

        public Printer(bool throws) => _ = ServeAsync(throws);

        [RuntimeAsyncMethodGeneration(true)]
        public async Task<int> PrintAsync(int pages)
        {
            var job = new Job(pages);
            await _jobs.Writer.WriteAsync(job);
            try
            {
                await job.Done.Task;
                return job.Total;
            }
            catch (OperationCanceledException)
            {
                return job.Total;
            }
        }

        [RuntimeAsyncMethodGeneration(true)]
        private async Task ServeAsync(bool throws)
        {
            await foreach (var job in _jobs.Reader.ReadAllAsync())
            {
                job.Total = _total += job.Pages;
                _ = throws ? job.Done.TrySetCanceled() : job.Done.TrySetResult();
            }
        }
    }

    private sealed class Uploader
    {
        private readonly ConcurrentQueue<int> _waiting = new();
        private int _accepted;
        private int _sent;

        public Uploader() => _ = SendAsync();

        public bool IsComplete => Volatile.Read(ref _sent) + _waiting.Count == Volatile.Read(ref _accepted);

        public void Add() => _waiting.Enqueue(Interlocked.Increment(ref _accepted));

        /// <summary>It also clears a reading that arrives after the count.</summary>
        [RuntimeAsyncMethodGeneration(true)]
        private async Task SendAsync()
        {
            while (true)
            {
                await Task.Delay(TimeSpan.FromSeconds(30));
                Interlocked.Add(ref _sent, _waiting.Count);
                _waiting.Clear();
            }
        }
    }
}
