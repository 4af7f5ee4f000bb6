using System.Buffers;
using Wetware.Core;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Protocol.Health;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>
/// A replica of an application's state machine whose code this process lacks, as in <c>ww restore</c>. It keeps the last snapshot and the
/// entries after it, so that a node with the code can continue from them.
/// </summary>
/// <param name="name">The name of the machine.</param>
/// <param name="stored">Its last snapshot, which this object disposes of; null if it has none.</param>
/// <param name="bytesMax">The maximum bytes of later entries that it keeps in memory. Further entries are only in the log.</param>
internal sealed class DormantMachine(string name, StoredMachine? stored, long bytesMax) : IMachineState
{
    private StoredMachine? _stored = stored;
    private List<(LogIndex Index, ulong Time, byte[] Entry)>? _entries = [];
    private long _entryBytes;

    public MachineFault Fault { get; } = new(ConditionKind.MachineUnregistered, $"machine '{name}' is not registered on this node");

    public bool CanCapture => _entries is not null;

    public long Bytes => (_stored?.Bytes.Length ?? 0) + _entryBytes;

    public long BytesHeld => _entries is { } kept ? _entryBytes + ((long)Limits.JobBytes * kept.Count) : 0;

    public void Append(LogIndex index, ulong time, ReadOnlySpan<byte> entry)
    {
        _entries?.Add((index, time, entry.ToArray()));
        _entryBytes += entry.Length;
        _entries = _entryBytes + ((long)Limits.JobBytes * _entries?.Count) > bytesMax ? null : _entries;
    }

    public IStateCapture Capture(IStateCapture? history) =>
        new Copy(_stored is null ? null : _stored with { Bytes = _stored.Bytes.Share() }, _entries?.ToArray(), Fault.Message);

    /// <summary>
    /// Passes the snapshot and the entries to a new runner. <see cref="CanCapture"/> must be true, so that no entry is missing.
    /// </summary>
    public MachineRunner HandOver(Func<StoredMachine?, MachineRunner> create)
    {
        var runner = create(_stored);
        _entries!.ForEach(one => runner.Append(one.Index, one.Time, one.Entry));
        _stored = null;
        return runner;
    }

    public void Dispose()
    {
        _stored?.Bytes.Dispose();
        _stored = null;
        _entries = null;
    }

    private sealed class Copy(StoredMachine? stored, (LogIndex, ulong, byte[])[]? entries, string trouble) : IStateCapture
    {
        public void WriteTo(IBufferWriter<byte> output) =>
            StoredMachine.WriteUnapplied(output, stored, entries ?? throw new IOException($"{trouble}, and too many of its entries wait"));

        public void Dispose() => stored?.Bytes.Dispose();
    }
}
