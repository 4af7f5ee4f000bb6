using Wetware.Core;
using Wetware.Host.Consensus.Storage;
using Wetware.Host.Consensus.Transport;
using Wetware.Raft;

namespace Wetware.Host.Tests.Consensus;

public class EntryMemoryTests
{
    [Fact]
    public void Received_payloads_of_all_sizes_last_until_their_entries_are_freed()
    {
        var random = new Random(1);
        var memory = new EntryMemory();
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

            // The bound often falls inside a message.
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

    private static Entry EntryAt(ulong index, int bytes) =>
        new() { Index = new LogIndex(index), Data = Enumerable.Repeat((byte)index, bytes).ToArray() };
}
