using System.Buffers;
using Wetware.Queue.Storage;

namespace Wetware.Queue.Tests;

/// <summary>Asks as a node does: the first reads from a file happen outside the machine.</summary>
internal sealed class ColdQueries(QueueMachine machine)
{
    public int Reads { get; private set; }

    public void Answer(ReadOnlySpan<byte> query, IBufferWriter<byte> answer)
    {
        List<ColdRead>? fetched = [];
        while (machine.TryQuery(query, answer, fetched) is { } missing)
        {
            Reads++;
            fetched = fetched!.Count < 3 && missing.TryFetch() ? [.. fetched, missing] : null;
        }
    }
}
