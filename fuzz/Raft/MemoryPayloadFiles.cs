using Wetware.Core;
using Wetware.Queue;

namespace Wetware.Fuzz.Raft;

/// <summary>
/// Payload files in memory. Writes end late, some fail as on a full disk, and each checks that its bytes did not change in the meantime.
/// </summary>
internal sealed class MemoryPayloadFiles : IPayloadFiles
{
    private const long FailsEvery = 7;

    private readonly List<BytesInMemory> _files = [];
    private readonly Queue<(long Write, ReadOnlyMemory<byte> Bytes, byte[] Copy)> _writing = new();
    private bool _isDisposed;

    /// <summary>Options with which nearly every payload goes through a file.</summary>
    public static PayloadOptions Tiny { get; } = new(0, static () => new MemoryPayloadFiles()) { ChunkBytes = 256 };

    /// <summary>The bytes of all files.</summary>
    public long Bytes => _files.Sum(static file => file.IsDisposed ? 0 : file.Length);

    /// <summary>The bytes of all writes so far.</summary>
    public long BytesWritten { get; private set; }

    /// <summary>The number of reads for which <c>QueueMachine</c> has had to wait.</summary>
    public int Waits { get; private set; }

    public void Write(long write, ReadOnlyMemory<byte> bytes)
    {
        Invariant.Check(!_isDisposed);
        BytesWritten += bytes.Length;
        _writing.Enqueue((write, bytes, bytes.ToArray()));
    }

    public bool TryEnd(out long write, out IStoredBytes? file)
    {
        var hasEnded = _writing.TryDequeue(out var ended);
        (write, file) = (ended.Write, null);
        if (hasEnded && write % FailsEvery != 0)
        {
            Invariant.Check(ended.Bytes.Span.SequenceEqual(ended.Copy));
            if (_files.Count == _files.Capacity)
            {
                _files.RemoveAll(static old => old.IsDisposed);
            }

            _files.Add(new BytesInMemory(ended.Copy));
            file = _files[^1];
        }

        return hasEnded;
    }

    public void Read(IStoredBytes file, long position, Memory<byte> destination)
    {
        Waits++;
        file.Read(position, destination.Span);
    }

    public void Expect(IStoredBytes file) => Invariant.Check(file is not BytesInMemory { IsDisposed: true });

    public void Dispose() => _isDisposed = true;
}
