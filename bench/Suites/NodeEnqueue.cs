using BenchmarkDotNet.Attributes;
using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Files;
using Wetware.Host;
using Wetware.Protocol.Queues;

namespace Wetware.Bench.Suites;

/// <summary>
/// Sequential enqueues through a whole node: client call, session, Raft loop, write-ahead log, sync, commit, state machine.
/// </summary>
#pragma warning disable CA1001 // What the runner sets up, it cleans up.
[BenchmarkCategory("node")]
public class NodeEnqueue
#pragma warning restore CA1001
{
    private static readonly byte[] s_command = new byte[16];
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-bench-").FullName;
    private WetwareNode? _node;
    private QueueId _queue;
    private ulong _next;
    private FileStream? _file;
    private Listeners? _listeners;

    /// <summary>Starts the node.</summary>
    [GlobalSetup]
    public void Start()
    {
        _node = WetwareNode
            .StartAsync(WetwareOptions.Default with { DataFolder = _folder }, NullLoggerFactory.Instance)
            .GetAwaiter()
            .GetResult();
        _queue = Execute(_node.Session.Queues, QueueCommand.CreateQueue("bench", QueueOptions.Default)).Queue;
    }

    /// <summary>An enqueue on a single node, synced before it is answered.</summary>
    [Benchmark]
    public void Durable()
    {
        var offset = Execute(_node!.Session.Queues, QueueCommand.Transact(QueueOperation.Enqueue(_queue, s_command))).Outcomes[0].Offset;
        Invariant.Check(offset == _next++);
    }

    /// <summary>Opens a plain file.</summary>
    [GlobalSetup(Target = nameof(SyncedWrite))]
    public void Open() => _file = new FileStream(Path.Combine(_folder, "plain"), FileMode.Create, FileAccess.Write, FileShare.None, 0);

    /// <summary>What the disk takes: the command appended to a plain file, and synced.</summary>
    [Benchmark(Baseline = true)]
    public void SyncedWrite()
    {
        _file!.Write(s_command);
        DiskSync.Sync(_file);
    }

    /// <summary>Starts the node with a telemetry listener.</summary>
    [GlobalSetup(Target = nameof(DurableWatched))]
    public void StartWatched()
    {
        _listeners = new Listeners();
        Start();
    }

    /// <summary>The same with all spans and metrics.</summary>
    [Benchmark]
    public void DurableWatched() => Durable();

    /// <summary>Stops the node.</summary>
    [GlobalCleanup]
    public void Stop()
    {
        _listeners?.Dispose();
        _file?.Dispose();
        _node?.DisposeAsync().AsTask().GetAwaiter().GetResult();
        Directory.Delete(_folder, recursive: true);
    }

    private static QueueReply Execute(QueueClient queues, QueueCommand command) =>
        queues.Commands.ExecuteAsync(command).AsTask().GetAwaiter().GetResult();
}
