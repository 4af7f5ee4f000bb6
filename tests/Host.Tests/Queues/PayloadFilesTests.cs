using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Consensus.Storage;
using Wetware.Host.Services.Queues.Local;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Files;

namespace Wetware.Host.Tests.Queues;

public sealed class PayloadFilesTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-payloads-").FullName;
    private readonly Hang _hang = new();
    private readonly WriteAheadLog _log;
    private readonly PayloadFiles _files;

    public PayloadFilesTests()
    {
        _log = WriteAheadLog.Open(new DiskFileSystem(_folder), new LogOptions { Identity = new(1, new(1), 1), SegmentBytes = 1 << 16 });
        _files = new PayloadFiles(_log.Snapshots.Parts, new ReaderPool(Guard.Unowned), TimeSpan.FromMilliseconds(10), _hang);
    }

    public void Dispose()
    {
        _hang.Dispose();
        _files.Dispose();
        _log.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    /// <summary>The consensus loop writes payloads. If it waited for a hung disk, the whole node would stand still.</summary>
    [Fact]
    public void While_the_disk_does_not_finish_a_write_payloads_stay_in_memory()
    {
        // The first write fails, and hangs while it is logged.
        Directory.CreateDirectory(Path.Combine(_folder, "0000000000000001.part"));
        var last = 0;
        while (true)
        {
            _files.Write(++last, new byte[10]);
            if (_files.TryEnd(out var write, out var file))
            {
                Assert.Equal((last, true), (write, file is null));
                break;
            }

            Assert.InRange(last, 1, 100);
        }

        Assert.Equal(1, _hang.Reports);
        _hang.Dispose();
        for (var write = 1; write < last; write++)
        {
            Assert.Equal((write, write > 1), End());
        }

        _files.Write(last + 1, new byte[10]);
        Assert.Equal((last + 1, true), End());
    }

    [Fact]
    public void A_read_that_the_disk_does_not_finish_is_reported_and_ends()
    {
        Assert.Throws<LogFailedException>(() => _files.Read(_hang, 0, new byte[1]));
        Assert.Equal(1, _hang.Reports);
    }

    [Fact]
    public void An_abandoned_read_may_find_its_file_closed()
    {
        var read = new AwaitedRead();
        read.Abandon();
        read.Begin(new ReaderPool(Guard.Unowned), new Closed(), 0, new byte[1]);
        Assert.True(read.Wait(TimeSpan.FromMinutes(1)));
    }

    private (long Write, bool IsWritten) End()
    {
        (long Write, IStoredBytes? File) ended = default;
        Assert.True(SpinWait.SpinUntil(() => _files.TryEnd(out ended.Write, out ended.File), TimeSpan.FromSeconds(30)));
        return (ended.Write, ended.File is not null);
    }

    private sealed class Closed : IStoredBytes
    {
        public long Length => 1;

        public void Read(long position, Span<byte> destination) => throw new ObjectDisposedException("the file");

        public void Dispose() { }
    }

    /// <summary>Counts the reports of a hung disk. Logging any other message, or a read, blocks until this object is disposed.</summary>
    private sealed class Hang : ILogger, IStoredBytes
    {
        private readonly TaskCompletionSource _end = new();

        public long Length => 1;

        public int Reports { get; private set; }

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel level, EventId id, TState state, Exception? failure, Func<TState, Exception?, string> formatter)
        {
            if (formatter(state, failure).Contains("does not finish a", StringComparison.Ordinal))
            {
                Reports++;
            }
            else
            {
                Read(0, default);
            }
        }

        public void Read(long position, Span<byte> destination) => _end.Task.Wait(TimeSpan.FromMinutes(1));

        public void Dispose() => _end.TrySetResult();
    }
}
