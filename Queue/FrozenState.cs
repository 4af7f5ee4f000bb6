namespace Wetware.Queue;

/// <summary>A copy of the queues, messages and keys that any thread can read until it is released.</summary>
/// <param name="Clock">The replicated clock.</param>
/// <param name="LastNumber">The last number that a queue got.</param>
/// <param name="Queues">The queues in the order of their numbers.</param>
/// <param name="Messages">The messages, in pages by their numbers.</param>
/// <param name="Revision">The revision of the last change of a key.</param>
/// <param name="KeyCount">The number of keys with values.</param>
/// <param name="Keys">The slots of keys. Those without a revision are free.</param>
/// <param name="KeyBytes">The keys and their small values.</param>
/// <param name="Payloads">The payloads of the messages, and the large values.</param>
internal sealed record FrozenState(
    ulong Clock,
    int LastNumber,
    FrozenQueue[] Queues,
    PagedArray<MessagePage?> Messages,
    ulong Revision,
    int KeyCount,
    PagedArray<KeyRecord> Keys,
    Arena KeyBytes,
    FrozenPayloads Payloads
)
{
    /// <summary>The pages by the number of their queue, in the order of their offsets. Blocks have the negative number.</summary>
    public ILookup<int, MessagePage> Pages =>
        field ??= Enumerable
            .Range(0, Messages.Length)
            .Select(number => Messages[number])
            .OfType<MessagePage>()
            .OrderBy(static page => page.First)
            .ToLookup(static page => page.Queue);

    /// <summary>Copies a state. There can be one copy at a time.</summary>
    public static FrozenState Of(QueueState state)
    {
        var pages = state.Messages.Freeze();
        return new(
            state.Clock,
            state.Queues.LastNumber,
            [.. state.Queues.All.Select(queue => new FrozenQueue(queue))],
            pages,
            state.Keys.Revision,
            state.Keys.Count,
            state.Keys.Freeze(),
            state.KeyBytes.Freeze(),
            state.Payloads.Freeze()
        );
    }

    /// <summary>Ends the use of this copy.</summary>
    public void Release(QueueState state)
    {
        state.Messages.Release();
        state.Keys.Release();
        state.KeyBytes.Release();
        state.Payloads.Release();
        foreach (var queue in Queues)
        {
            queue.Release();
        }
    }
}
