using System.Buffers;
using Wetware.Queue.Storage;

namespace Wetware.Queue.Tests;

/// <summary>
/// Runs a query as a node does. The first three reads from files that it needs happen outside the <c>QueueMachine</c>, and the query is
/// repeated after each.
/// </summary>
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
