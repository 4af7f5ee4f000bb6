using System.Buffers;
using Wetware.Core;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>Entries and jobs for the thread of an application's state machine, in order. Its memory is reused.</summary>
internal sealed class MachineInbox
{
    private ArrayBufferWriter<byte> _entries = new();

    /// <summary>Each item is a job, or else an entry.</summary>
    public List<(IMachineJob? Job, LogIndex Index, ulong Time, Range Entry)> Items { get; } = [];

    /// <summary>The bytes that the items count towards <see cref="Limits.BacklogBytesMax"/>.</summary>
    public long Bytes { get; private set; }

    /// <summary>The <see cref="MachineWatchdog.Ticks"/> at which the first item arrived.</summary>
    public long ArrivedAt { get; set; }

    public ReadOnlySpan<byte> this[Range entry] => _entries.WrittenSpan[entry];

    public void Add(LogIndex index, ulong time, ReadOnlySpan<byte> entry)
    {
        Items.Add((null, index, time, _entries.WrittenCount..(_entries.WrittenCount + entry.Length)));
        _entries.Write(entry);
        Bytes += Limits.JobBytes + entry.Length;
    }

    public void Add(IMachineJob job, int bytes)
    {
        Items.Add((job, default, 0, default));
        Bytes += Limits.JobBytes + bytes;
    }

    public void Clear()
    {
        // Replace a buffer that a backlog has made much larger than this batch needed, so that its memory is freed.
        _entries = _entries.Capacity > Math.Max(1 << 20, 8 * _entries.WrittenCount) ? new() : _entries;
        _entries.ResetWrittenCount();
        Items.ForEach(static item => item.Job?.Release());
        Items.Clear();
        Bytes = 0;
    }
}
