using System.Text;
using Wetware.Core;
using Wetware.Fuzz.Raft;
using Wetware.Protocol.Queues;

namespace Wetware.Queue.Tests;

/// <summary>Large values leave memory, and their files follow the live bytes. <see cref="ModelTests"/> covers their changes.</summary>
public sealed class LargeValueTests : IDisposable
{
    private const int Keys = 2000;
    private const int ValueBytes = 1000;

    private readonly MemoryPayloadFiles _files = new();
    private readonly Replica _replica;

    /// <summary>
    /// Counts the sets of files that the QueueMachine has opened. The first set is for payloads, and the second for the index.
    /// </summary>
    private int _opened;

    public LargeValueTests()
    {
        _replica = new(
            new QueueMachine(new PayloadOptions(0, () => _opened++ == 0 ? _files : new MemoryPayloadFiles()) { ChunkBytes = 8 << 10 })
        );
        Put(Enumerable.Range(0, Keys), version: 0);
    }

    public void Dispose()
    {
        _replica.Machine.Dispose();
        _files.Dispose();
    }

    [Fact]
    public void Values_take_disk_instead_of_memory_and_give_it_back()
    {
        Assert.InRange(_replica.Machine.BytesNeeded, 0, Keys * ValueBytes / 4);
        Assert.InRange(_files.Bytes, Keys * ValueBytes * 9 / 10, Keys * ValueBytes * 11 / 10);

        // Each round overwrites fewer keys than the round before, so every chunk keeps some live values.
        for (var round = 1; round < 8; round++)
        {
            Put(Enumerable.Range(0, Keys).Where(key => key % 8 >= round), round);
        }

        Assert.InRange(Compact(), 0, Keys * ValueBytes * 2);
        Assert.All(Enumerable.Range(0, Keys), key => Assert.Equal(Value(key, key % 8), Get(key)));
        _replica.Do(QueueCommand.Transact([.. Enumerable.Range(0, Keys).Select(static key => QueueOperation.Delete(Name(key)))]));
        Assert.Equal(0, Compact());
    }

    [Fact]
    [Long]
    public void A_list_reads_few_values_from_the_disk_at_a_time()
    {
        var (all, pages) = (new List<KeyValue>(), 0);
        for (var isLast = false; !isLast; pages++)
        {
            var page = _replica.Ask(QueueQuery.List(default, all.LastOrDefault().Key));
            all.AddRange(page.Keys);
            isLast = page.IsLast;
        }

        Assert.InRange(pages, 20, 40);
        Assert.Equal(Enumerable.Range(0, Keys).Select(static key => Value(key, 0)), all.Select(static key => key.Value.ToArray()));
    }

    [Fact]
    public void A_damaged_snapshot_gives_no_wrong_value()
    {
        var snapshot = _replica.Snapshot();
        snapshot[ValueBytes / 2] ^= 1;
        using var machine = new QueueMachine();
        var failure = Assert.Throws<QueueSnapshotException>(() => machine.Restore(new BytesInMemory(snapshot)));
        Assert.Equal("the stored value of a key with revision 1 is damaged", failure.Message);
    }

    private static byte[] Name(int key) => Encoding.UTF8.GetBytes($"{key:0000}");

    private static byte[] Value(int key, int version)
    {
        var value = new byte[ValueBytes];
        new Prng((ulong)((key * 8) + version)).Fill(value);
        return value;
    }

    private void Put(IEnumerable<int> keys, int version) =>
        Assert.Equal(
            QueueStatus.Ok,
            _replica.Do(QueueCommand.Transact([.. keys.Select(key => QueueOperation.Put(Name(key), Value(key, version)))])).Status
        );

    private byte[] Get(int key) => _replica.Ask(QueueQuery.Get(Name(key))).Keys.Single().Value.ToArray();

    /// <returns>The bytes of all files afterwards.</returns>
    private long Compact()
    {
        for (var steps = 0; _replica.Machine.Compact(); steps++)
        {
            Assert.InRange(steps, 0, Keys);
        }

        return _files.Bytes;
    }
}
