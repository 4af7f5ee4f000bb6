using Wetware.Core;

namespace Wetware.Queue.Storage;

/// <summary>Keeps the query that a <c>QueueMachine</c> is answering from waiting for the disk.</summary>
internal sealed class QueryReads
{
    /// <summary>The ranges that the caller has fetched for the current query; null while reads are allowed to block.</summary>
    public List<ColdRead>? Fetched { get; set; }

    /// <summary>Reads without blocking. Returns false if no non-blocking query is running, so the caller must read normally.</summary>
    /// <exception cref="ColdReadException">Only the disk has the bytes.</exception>
    public bool TryRead(IStoredBytes file, long position, Span<byte> destination)
    {
        if (Fetched is null)
        {
            return false;
        }

        foreach (var read in Fetched)
        {
            if (read.TryCopy(file, position, destination))
            {
                return true;
            }
        }

        return file.TryReadCached(position, destination) ? true : throw new ColdReadException(new(file, position, destination.Length));
    }
}
