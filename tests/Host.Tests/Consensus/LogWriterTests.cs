using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Core;
using Wetware.Host.Consensus.Storage;
using Wetware.Raft;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Files;

namespace Wetware.Host.Tests.Consensus;

/// <summary>One entry of an idle group keeps the oldest segment, while another group writes large batches and compacts them.</summary>
public sealed class LogWriterTests : ILogScheduler, IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-log-writer-").FullName;
    private readonly WriteAheadLog _log;
    private readonly LogWriter _writer;
    private Action? _flush;

    public LogWriterTests()
    {
        _log = WriteAheadLog.Open(new DiskFileSystem(_folder), new LogOptions { Identity = new(1, new(1), 1), SegmentBytes = 1 << 20 });
        _writer = new LogWriter(_log, this, NullLogger.Instance);
        _ = Append(group: 1, bytes: 100);
        _log.Commit();
    }

    [Fact]
    public void Old_entries_are_copied_only_after_the_bulk_writes()
    {
        for (var batches = 0; batches < 10; batches++)
        {
            WriteBulk();
        }

        Assert.Equal((true, false), (_log.Room.IsSparse, _log.Room.IsOversized));
        for (var ticks = 0; ticks < 20; ticks++)
        {
            _writer.Tick();
            Pump();
        }

        Assert.Equal((1, false), (_log.SegmentCount, _log.Room.IsSparse));
    }

    [Fact]
    public void Bulk_writes_without_a_pause_do_not_grow_the_log()
    {
        for (var batches = 0; batches < 60; batches++)
        {
            WriteBulk();
            Assert.InRange(_log.SegmentCount, 1, 4);
        }
    }

    [Fact]
    public void A_crash_between_two_segments_does_not_commit_replaced_entries()
    {
        const int Bytes = 600 << 10;
        var stored = Append(group: 1, Bytes);
        stored.SetHardState(new(new(1), NodeId.None, new(1)));
        _log.Commit();
        var node = new RawNode(
            new RaftConfig
            {
                Id = new(1),
                Storage = stored,
                Seed = 1,
                AsyncStorageWrites = true,
            }
        );
        Entry[] entries = [new(new(2), new(2), EntryType.Normal, new byte[Bytes])];
        _ = node.Step(
            new Message
            {
                Type = MessageType.MsgApp,
                From = new(2),
                To = new(1),
                Term = new(2),
                Index = new(1),
                LogTerm = new(1),
                Entries = entries,
                Commit = new(2),
            }
        );
        var job = new AppendJob { Group = MemberLab.Founded(1)[0].Group };
        node.Ready(job.Ready);
        _writer.Append(job);
        _log.Commit();
        Assert.Equal((2, 2UL), (_log.SegmentCount, stored.HardState.Commit.Value));

        _log.Dispose();
        Directory.GetFiles(_folder, "*.log").Order(StringComparer.Ordinal).Skip(1).ToList().ForEach(File.Delete);
        using var reopened = WriteAheadLog.Open(new DiskFileSystem(_folder), new LogOptions { Identity = _log.Identity });
        Assert.Equal(new HardState(new(2), NodeId.None, new(1)), reopened.Group(new(1)).HardState);
    }

    [Fact]
    public void A_last_entry_above_the_retention_does_not_keep_the_earlier_ones()
    {
        var group = Append(group: 1, bytes: 10_000);
        using var snapshot = _log.Snapshots.Begin(group.Id, new(group.LastIndex, new(1), ConfState.Empty));
        Assert.True(_writer.Offer(group.Id, snapshot.Complete(), new(Entries: 100, Bytes: 1_000)));
        Assert.Equal(2UL, group.FirstIndex.Value);
    }

    [Fact]
    public void An_idle_log_stops_when_one_of_its_segments_is_deleted()
    {
        Idle();
        var segment = Directory.GetFiles(_folder, "*.log").Min(StringComparer.Ordinal)!;
        File.Delete(segment);
        Assert.SkipWhen(File.Exists(segment), "this system deletes an open file only when it is closed");
        var failure = Assert.Throws<LogFailedException>(Idle);
        Assert.Contains($"{Path.GetFileName(segment)} was deleted", failure.Message, StringComparison.Ordinal);
        Assert.True(_log.IsFailed);
    }

    public void Dispose()
    {
        _log.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    void ILogScheduler.Flush(Action run) => _flush = run;

    void ILogScheduler.Store(GroupId group, Func<Action> run) => throw new InvalidOperationException("no test takes a snapshot");

    /// <summary>Lets one interval between two checks of the files pass without a write.</summary>
    private void Idle()
    {
        for (var ticks = 0; ticks < 20; ticks++)
        {
            _writer.Tick();
            Pump();
        }
    }

    private void WriteBulk()
    {
        var busy = Append(group: 2, bytes: (int)Host.Consensus.Limits.LogBulkBytes);
        Pump();
        busy.Compact(busy.LastIndex);
        _log.Commit();
    }

    private GroupLog Append(uint group, int bytes)
    {
        var log = _log.Group(new(group));
        log.Append([new Entry(new(1), new(log.LastIndex.Value + 1), EntryType.Normal, new byte[bytes])]);
        return log;
    }

    private void Pump()
    {
        for (_writer.Pump(); Interlocked.Exchange(ref _flush, null) is { } flush; _writer.Pump())
        {
            flush();
            _writer.Flushed();
        }
    }
}
