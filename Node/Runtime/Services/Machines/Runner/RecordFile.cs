using Wetware.Core;
using Wetware.Queue.Applications.Records;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>
/// A full chunk of a machine's idempotency records. It starts in memory, or within a received or restored snapshot, and moves to a part of
/// its own. It is reference-counted, because it can expire while a snapshot is written. Safe for concurrent use.
/// </summary>
internal sealed class RecordFile : IStoredBytes
{
    private readonly RecordFiles _owner;

    // Held during a read, so that its source is not disposed of. The Raft loop never takes it.
    private readonly Lock _gate = new();
    private volatile IStoredBytes _source;
    private int _users = 1;

    public RecordFile(RecordFiles owner, IStoredBytes source)
    {
        _owner = owner;
        _source = source;
        Length = source.Length;
        Charge(Length);
    }

    public long Length { get; }

    public bool IsDamaged => _source.IsDamaged;

    private bool IsPart => _source is not (MemoryChunk or SnapshotRange);

    /// <summary>Adds a user, who must dispose of the result.</summary>
    public RecordFile Share()
    {
        Invariant.Check(Interlocked.Increment(ref _users) > 1);
        return this;
    }

    public void Read(long position, Span<byte> destination)
    {
        lock (_gate)
        {
            try
            {
                _source.Read(position, destination);
            }
            catch (IOException)
            {
                _owner.ReportFailedRead();
                throw;
            }
        }
    }

    /// <summary>Takes over a part with the same bytes. If the background write and a snapshot both make one, the first stays.</summary>
    public void MoveTo(IStoredBytes part)
    {
        lock (_gate)
        {
            if (IsPart)
            {
                part.Dispose();
                return;
            }

            Charge(-Length);
            _source.Dispose();
            _source = part;
            Charge(Length);
        }
    }

    /// <summary>Appends the chunk to a snapshot as a part, which is written only if there is none yet.</summary>
    public void WriteTo(IPartWriter output)
    {
        if (output.TryRefer(_source))
        {
            return;
        }

        var buffer = ByteArrays.Rent((int)Length);
        var bytes = buffer.AsSpan(0, (int)Length);
        Read(0, bytes);
        MoveTo(output.WritePart(bytes));
        ByteArrays.Return(buffer);
    }

    public void Dispose()
    {
        var users = Interlocked.Decrement(ref _users);
        Invariant.Check(users >= 0);
        if (users == 0)
        {
            Charge(-Length);
            _source.Dispose();
            _owner.Forget(this);
        }
    }

    private void Charge(long bytes) => _owner.Charge(_source is MemoryChunk ? bytes : 0, IsPart ? bytes : 0);
}
