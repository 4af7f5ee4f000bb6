using Microsoft.Win32.SafeHandles;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// Spills the rest of a download to a temporary file when there is no memory for it. The file is deleted as soon as it is open, so it
/// cannot outlive the process. Invariant: the first <c>_stored</c> bytes are in the file and are charged to the node's budget for temporary
/// files, and the others are in <c>_chunk</c>.
/// </summary>
internal sealed class SpilledBytes(CrawlBudget budget, uint account) : IDisposable
{
    private const int ChunkBytes = 32 << 10;
    private readonly byte[] _chunk = GC.AllocateUninitializedArray<byte>(ChunkBytes);
    private SafeFileHandle? _file;
    private int _stored;

    public int Count { get; private set; }

    /// <summary>Reads a stream up to its end or a limit. Returns false if it has stopped earlier, because the file cannot grow.</summary>
    public async Task<bool> FillAsync(Stream stream, int bytesMax, CancellationToken cancellationToken)
    {
        while (Count < bytesMax)
        {
            if (Count - _stored == ChunkBytes && !TryStore())
            {
                return false;
            }

            var room = _chunk.AsMemory((Count - _stored)..Math.Min(ChunkBytes, bytesMax - _stored));
            var read = await stream.ReadAsync(room, cancellationToken).ConfigureAwait(false);
            if (read == 0)
            {
                break;
            }

            Count += read;
        }

        return true;
    }

    /// <exception cref="IOException">The temporary file cannot be read.</exception>
    public void CopyTo(Span<byte> target)
    {
        for (var at = 0; at < _stored; )
        {
            at += RandomAccess.Read(_file!, target[at.._stored], at) is > 0 and var read ? read : throw new EndOfStreamException();
        }

        _chunk.AsSpan(0, Count - _stored).CopyTo(target[_stored..]);
    }

    public void Dispose()
    {
        _file?.Dispose();
        budget.AddSpilled(account, -_stored);
        (_stored, Count) = (0, 0);
    }

    private static SafeFileHandle Open()
    {
        var path = Path.GetTempFileName();
        try
        {
            return File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.Delete);
        }
        finally
        {
            File.Delete(path);
        }
    }

    private bool TryStore()
    {
        try
        {
            if (budget.AddSpilled(account, ChunkBytes))
            {
                RandomAccess.Write(_file ??= Open(), _chunk, _stored);
                _stored += ChunkBytes;
                return true;
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The temporary file cannot be created or written. The download then waits for memory instead.
        }

        budget.AddSpilled(account, -ChunkBytes);
        return false;
    }
}
