using System.Collections.Concurrent;
using BenchmarkDotNet.Attributes;
using Wetware.Bench.Suites;
using Wetware.Core;

namespace Wetware.Bench.Queue;

/// <summary>
/// Measures <c>QueueBench</c>'s rounds of enqueue, lease and ack with BenchmarkDotNet, whose memory column is the figure to quote.
/// </summary>
[MemoryDiagnoser]
[BenchmarkCategory("queue")]
public class QueueBenchmarks : IDisposable
{
    private const int Rounds = 64_000;

    private QueueLoad? _load;
    private (byte[][] Enqueues, byte[][] Leases, byte[][] Acks) _commands;

    /// <summary>Messages in one command.</summary>
    [Params(1, 64)]
    public int Batch { get; set; }

    /// <summary>
    /// Creates a <c>QueueMachine</c>, warms it up until its buffers have their final size, and encodes the commands of one iteration.
    /// </summary>
    [IterationSetup(Targets = [nameof(EnqueueLeaseAck), nameof(Enqueue)])]
    public void Prepare()
    {
        _load?.Dispose();
        _load = new QueueLoad(Batch, payloadBytes: 100, inSession: false, dedupe: false);
        _commands = _load.Prepare(Rounds / Batch);
        EnqueueLeaseAck();
        _commands = _load.Prepare(Rounds / Batch);
    }

    /// <summary>One message from enqueue to ack.</summary>
    [Benchmark(OperationsPerInvoke = Rounds)]
    [ZeroAllocation]
    public void EnqueueLeaseAck()
    {
        for (var round = 0; round < _commands.Enqueues.Length; round++)
        {
            _load!.Apply(_commands.Enqueues[round]);
            _load.Apply(_commands.Leases[round]);
            _load.Apply(_commands.Acks[round]);
        }
    }

    /// <summary>The same bytes through a queue of .NET in memory, which knows no leases, retries or commands.</summary>
    [Benchmark(Baseline = true, OperationsPerInvoke = Rounds)]
    public void ConcurrentQueue()
    {
        var queue = new ConcurrentQueue<byte[]>();
        for (var round = 0; round < Rounds; round += Batch)
        {
            for (var i = 0; i < Batch; i++)
            {
                queue.Enqueue(new byte[100]);
            }

            for (var i = 0; i < Batch; i++)
            {
                Invariant.Check(queue.TryDequeue(out _));
            }
        }
    }

    /// <summary>One message put in, none taken out.</summary>
    [Benchmark(OperationsPerInvoke = Rounds)]
    public void Enqueue()
    {
        foreach (var command in _commands.Enqueues)
        {
            _load!.Apply(command);
        }
    }

    /// <summary>Disposes the <c>QueueMachine</c>.</summary>
    [GlobalCleanup]
    public void Dispose()
    {
        _load?.Dispose();
        GC.SuppressFinalize(this);
    }
}
