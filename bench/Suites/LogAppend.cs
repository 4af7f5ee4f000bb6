using BenchmarkDotNet.Attributes;
using Wetware.Bench.Log;
using Wetware.Bench.Start;
using Wetware.Core;
using Wetware.Raft;
using Wetware.Raft.Log;

namespace Wetware.Bench.Suites;

/// <summary>The write-ahead log in a real folder, without the time of the disk's syncs.</summary>
[BenchmarkCategory("log")]
public class LogAppend : IDisposable
{
    internal const int Batch = 64;

    private const ulong CompactsEvery = 1 << 16;

    private readonly TemporaryFolder _folder = new();
    private readonly byte[] _payload = new byte[100];
    private readonly Entry[] _entries = new Entry[Batch];
    private WriteAheadLog _log = null!;

    /// <summary>Opens an empty log.</summary>
    [GlobalSetup]
    public void Open() => _log = WriteAheadLog.Open(new UnsyncedFileSystem(_folder.Take()), new() { Identity = new(1, new(1), 1) });

    /// <summary>An entry of 100 bytes gets its checksum, and is written with the 63 others of its batch.</summary>
    [Benchmark(OperationsPerInvoke = Batch)]
    [ZeroAllocation]
    public void Append()
    {
        var group = _log.Group(new(1));
        var last = group.LastIndex;
        for (var i = 0; i < Batch; i++)
        {
            _entries[i] = new(new(1), last + (ulong)(i + 1), EntryType.Normal, _payload);
        }

        group.Append(_entries);
        _log.Commit();
        Invariant.Check(group.LastIndex == last + Batch);
        if (group.LastIndex.Value % CompactsEvery == 0)
        {
            group.Compact(last);
            _log.Commit();
            _log.Room.Reclaim();
        }
    }

    /// <inheritdoc/>
    [GlobalCleanup]
    public void Dispose()
    {
        _log?.Dispose();
        _folder.Dispose();
        GC.SuppressFinalize(this);
    }
}
