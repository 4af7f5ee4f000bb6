using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Raft;

namespace Wetware.Host.Tests.Consensus;

public class EntryMemoryTests
{
    [Fact]
    public void Received_payloads_of_all_sizes_last_until_their_entries_are_freed()
    {
        var random = new Random(1);
        var memory = new EntryMemory(poisons: true);
        var live = new Queue<Entry>();
        var index = 0UL;
        for (var step = 0; step < 2000; step++)
        {
            var bytesMax = 1 << random.Next(17);
            var entries = Enumerable.Range(0, random.Next(8)).Select(_ => EntryAt(++index, random.Next(bytesMax))).ToArray();
            var envelope = Envelope.Of(new Message { Type = MessageType.MsgApp, Entries = entries });
            envelope.MovePayloadsTo(memory);
            Array.ForEach(envelope.Entries.ToArray(), live.Enqueue);
            envelope.Return();

            // The index below which entries are freed is often in the middle of one message's entries.
            for (var kept = random.Next(1, 60); live.Count > kept; )
            {
                var oldest = live.Dequeue();
                Assert.Equal(-1, oldest.Data.Span.IndexOfAnyExcept((byte)oldest.Index.Value));
                memory.FreeBelow(live.Peek().Index);
            }
        }

        memory.FreeBelow(new LogIndex(index + 1));
        Assert.False(memory.HasFullChunks);
    }

    [Fact]
    public void Messages_share_a_payload_and_keep_it_after_its_entry_is_freed()
    {
        var memory = new EntryMemory(poisons: true);
        var payload = memory.Take(new(1), 20_000);
        payload.Span.Fill(1);
        var append = new Message
        {
            Type = MessageType.MsgApp,
            Entries = new[]
            {
                new Entry { Index = new(1), Data = payload },
            },
        };
        var (first, second) = (Envelope.Of(append, memory), Envelope.Of(append, memory));
        _ = memory.Take(new(2), 20_000);
        memory.FreeBelow(new(2));
        first.Return();

        Assert.Null(memory.Find(payload));
        Assert.True(second.Entries[0].Data.Span.Overlaps(payload.Span));
        Assert.Equal(-1, second.Entries[0].Data.Span.IndexOfAnyExcept((byte)1));
        second.Return();
    }

    [Fact]
    public void A_message_with_a_payload_from_elsewhere_copies_all()
    {
        var memory = new EntryMemory();
        Entry[] entries = [new() { Index = new(1), Data = memory.Take(new(1), 20_000) }, EntryAt(2, 20_000)];

        var envelope = Envelope.Of(new Message { Type = MessageType.MsgApp, Entries = entries }, memory);

        Assert.All([0, 1], i => Assert.False(envelope.Entries[i].Data.Span.Overlaps(entries[i].Data.Span)));
        envelope.Return();
    }

    private static Entry EntryAt(ulong index, int bytes) =>
        new() { Index = new LogIndex(index), Data = Enumerable.Repeat((byte)index, bytes).ToArray() };
}
