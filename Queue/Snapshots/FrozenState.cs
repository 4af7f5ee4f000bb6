using Wetware.Queue.Keys;
using Wetware.Queue.Messages;
using Wetware.Queue.Storage;

namespace Wetware.Queue.Snapshots;

/// <summary>A copy of the queues, messages and keys that any thread can read until it is released.</summary>
/// <param name="Level">The cluster level.</param>
/// <param name="Clock">The replicated clock.</param>
/// <param name="Dates">How the replicated clock relates to the date.</param>
/// <param name="LastNumber">The last number that a queue got.</param>
/// <param name="Queues">The queues in the order of their numbers.</param>
/// <param name="Messages">The pages of messages in memory, by their numbers.</param>
/// <param name="ColdPages">The pages of messages that are on disk.</param>
/// <param name="IndexParts">The ranges of messages that an earlier snapshot has stored.</param>
/// <param name="Revision">The revision of the last change of any key.</param>
/// <param name="KeyCount">The number of keys with values.</param>
/// <param name="HasLargeValues">Whether any key has a large value, which is stored among the payloads.</param>
/// <param name="Leaves">The keys and their small values.</param>
/// <param name="KeyParts">The leaves that an earlier snapshot has stored.</param>
/// <param name="Stacks">The stack traces of failures, by their hashes.</param>
/// <param name="Cold">The pages of messages and of failure records, leaves of keys and dedupe keys that were evicted to disk.</param>
/// <param name="Payloads">The payloads of the messages, and the large values.</param>
internal sealed record FrozenState(
    int Level,
    ulong Clock,
    ClockState Dates,
    int LastNumber,
    FrozenQueue[] Queues,
    PagedArray<MessagePage?> Messages,
    PagedArray<ColdPage> ColdPages,
    IndexParts.Frozen IndexParts,
    ulong Revision,
    int KeyCount,
    bool HasLargeValues,
    FrozenLeaves Leaves,
    KeyParts KeyParts,
    IReadOnlyDictionary<ulong, StackTraces.Entry> Stacks,
    ColdStore.Frozen Cold,
    FrozenPayloads Payloads
)
{
    private ILookup<int, int> PageNumbers =>
        field ??= Enumerable
            .Range(0, Messages.Length)
            .Where(number => Messages[number] is not null || (number < ColdPages.Length && ColdPages[number].Block != 0))
            .OrderBy(FirstOf)
            .ToLookup(number => Messages[number]?.Queue ?? ColdPages[number].Queue);

    /// <summary>Copies a state. There can be one copy at a time.</summary>
    public static FrozenState Of(QueueState state)
    {
        var pages = state.Messages.Freeze();
        return new(
            state.Level,
            state.Clock,
            state.Dates,
            state.Queues.LastNumber,
            [.. state.Queues.All.Select(queue => new FrozenQueue(queue))],
            pages,
            state.Messages.Cache.Freeze(),
            state.Messages.Parts.Freeze(),
            state.Keys.Revision,
            state.Keys.Count,
            state.Keys.Large.Count > 0,
            state.Keys.Leaves.Freeze(),
            state.KeyParts.Freeze(QueueSnapshot.Measure(state.Keys) + state.Payloads.BytesStored),
            state.Letters.Stacks.All.ToDictionary(),
            state.Cold.Freeze(),
            state.Payloads.Freeze()
        );
    }

    /// <summary>
    /// The numbers of a queue's pages in the order of their offsets. For the pages of a packed queue's blocks, pass the negated queue
    /// number.
    /// </summary>
    public IEnumerable<int> NumbersOf(int queue) => PageNumbers[queue];

    /// <summary>The first offset of a page.</summary>
    public ulong FirstOf(int page) => Messages[page]?.First ?? ColdPages[page].First;

    /// <summary>Reads the pages with the given numbers. Each page is valid only until the next one is read.</summary>
    /// <exception cref="IOException">A page cannot be read from the disk.</exception>
    public IEnumerable<MessagePage> Read(IEnumerable<int> numbers)
    {
        MessagePage? loaded = null;
        foreach (var number in numbers)
        {
            if (Messages[number] is null)
            {
                loaded = loaded is { IsWhole: true } ? loaded : new();
                loaded.Clear();
                loaded.Load(ColdPages[number], Cold.Read(ColdPages[number].Block), epoch: 0);
            }

            yield return Messages[number] ?? loaded!;
        }
    }

    /// <summary>Reads failure records, each with the offset of its message.</summary>
    /// <exception cref="IOException">A page cannot be read from the disk.</exception>
    public (int Count, IEnumerable<(ulong Offset, DeadLetterRecord Record)> Items) Read(RecordSet.Frozen records) =>
        (records.Count, records.Read(Cold).Select(entry => (entry.Offset, DeadLetterRecord.Decode(entry.Value.Span, Stacks))));

    /// <summary>Ends the use of this copy.</summary>
    public void Release(QueueState state)
    {
        state.Messages.Release();
        state.Messages.Cache.Release();
        state.Messages.Parts.Release();
        state.Keys.Leaves.Release();
        state.KeyParts.Release();
        state.Cold.Release();
        state.Payloads.Release();
        foreach (var queue in Queues)
        {
            queue.Release();
        }
    }
}
