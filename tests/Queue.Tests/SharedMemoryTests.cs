using Wetware.Core;
using Wetware.Queue.Keys;
using Wetware.Queue.Storage;

namespace Wetware.Queue.Tests;

/// <summary>A node can have thousands of <c>QueueMachine</c>s, so each must hold little more than it needs.</summary>
public sealed class SharedMemoryTests
{
    [Fact]
    public void An_arena_keeps_its_blocks_and_returns_its_chunks()
    {
        var (arena, random, stored) = (new Arena(), new Prng(1), new List<(Block Block, byte[] Bytes)>());
        for (var step = 0; step < 20_000 || stored.Count > 0; step++)
        {
            if (stored.Count == 0 || (step < 20_000 && random.Chance(step / 2_000 % 2 == 0 ? 0.8 : 0.25)))
            {
                var bytes = new byte[step % 1_000 == 0 ? (1 << 20) + random.Between(0, 2) : random.Between(1, 1 << random.Between(1, 15))];
                random.Fill(bytes);
                stored.Add((arena.Store(bytes), bytes));
                continue;
            }

            var place = random.Between(0, stored.Count - 1);
            Assert.True(arena.Read(stored[place].Block).SequenceEqual(stored[place].Bytes));
            arena.Free(stored[place].Block);
            stored.RemoveAt(place);
        }

        arena.Trim();
        Assert.Equal(0, arena.BytesHeld);
    }

    [Fact]
    public void A_block_queue_keeps_its_blocks_and_returns_its_pages()
    {
        var (blocks, random, stored) = (new BlockQueue(), new Prng(1), new Queue<(Block Block, byte[] Bytes)>());
        for (var step = 0; step < 20_000 || stored.Count > 0; step++)
        {
            if (stored.Count == 0 || (step < 20_000 && random.Chance(step / 500 % 2 == 0 ? 0.8 : 0.2)))
            {
                var bytes = new byte[random.Between(0, 1 << random.Between(1, 17))];
                random.Fill(bytes);
                stored.Enqueue((blocks.Store(bytes), bytes));
                continue;
            }

            var oldest = stored.Dequeue();
            Assert.True(blocks.Read(oldest.Block).SequenceEqual(oldest.Bytes));
            blocks.FreeOldest(oldest.Block);
            Assert.InRange(blocks.BytesHeld, blocks.BytesUsed, (3 * blocks.BytesUsed) + (1 << 19));
        }

        Assert.Equal(0, blocks.BytesHeld);
    }

    [Fact]
    public void Changes_of_any_sizes_stay_near_their_share()
    {
        var (log, revision) = (new ChangeLog(PayloadOptions.InMemory with { Sharers = static () => 32 }), 0UL);
        for (var bytes = 1 << 8; bytes <= 1 << 18; bytes *= 2)
        {
            for (var written = 0; written < 3 << 20; written += bytes)
            {
                log.Add(++revision, "key"u8, new byte[bytes], expires: 0, isDeleted: false);
            }
        }

        log.Trim();
        Assert.InRange(log.BytesHeld, 1, 3 << 20);
    }
}
