using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Host.Services.Blobs;
using Wetware.Host.Tests.Processes;
using Wetware.Protocol.Blobs;
using Wetware.Testing;
using Wetware.Testing.Deterministic.Os;

namespace Wetware.Host.Tests.Stories;

[Simulated]
public class BlobTests
{
    private const int Block = Protocol.Blobs.Limits.BlockBytesMax;

    [Fact]
    public async Task A_put_pins_its_blob_until_it_is_removed()
    {
        await using var cluster = await ClusterSteps.MeetAsync(1, othersVote: false);
        var blobs = cluster.Nodes[0].Session.Blobs;
        var cid = await blobs.PutAsync(new MemoryStream([1, 2]));
        Assert.Equal([new BlobInfo(cid, 2, 3)], await blobs.ListAsync());

        await blobs.PinAsync(cid, 1);
        Assert.Equal([new BlobInfo(cid, 2, 1)], await blobs.ListAsync());
        Assert.True(await blobs.RemoveAsync(cid));
        Assert.Empty(await blobs.ListAsync());
    }

    [Fact]
    [Long]
    public async Task A_pinned_program_outlives_damage_and_its_holder_and_runs_by_its_id()
    {
        await using var cluster = await ClusterSteps.MeetAsync(3, othersVote: false);
        var (session, program) = (cluster.Nodes[0].Session, Roms.Padded(Roms.Worker, (3 * Block) + 5));
        var reports = new List<(long Done, long Total)>();
        var blobs = session.Blobs.WithProgress((done, total) => reports.Add((done, total)));
        var cid = await blobs.CacheAsync(new MemoryStream(program), ContentHash.Blake3);
        Assert.Equal(2, await session.Blobs.PinAsync(cid, 2));
        Assert.Equal([new BlobInfo(cid, program.Length, 2)], await session.Blobs.ListAsync());

        var file = Path.Combine(cluster.Folder, "download");
        await File.WriteAllBytesAsync(file, [.. program[..(Block + 9)], .. Random(4 * Block)]);
        await File.WriteAllTextAsync(Path.Combine(cluster.Folder, "0", "blobs", $"{cid}"), "damaged");
        Assert.Equal((program.Length, program.Length), reports[^1]);
        var sent = reports.Distinct().ToList();
        reports.Clear();
        await blobs.DownloadAsync(cid, file);
        Assert.Equal(sent, reports);
        Assert.Equal(program, await File.ReadAllBytesAsync(file));

        var (lost, left) = Holds(1) ? (1, 2) : (2, 1);
        await cluster.Nodes[lost].DisposeAsync();
        await Dialogue.UntilAsync(() => Task.FromResult(Holds(0) && Holds(left)));
        using var process = await cluster.Nodes[left].Session.Processes.StartAsync(cid, new ProcessRequest("exit", "7"));
        Assert.Equal(7u, (await process.WaitAsync()).ExitCode);

        Assert.True(await session.Blobs.RemoveAsync(cid));
        Assert.Equal(
            FailureReason.NotFound,
            (await Assert.ThrowsAnyAsync<WetwareException>(() => session.Blobs.GetAsync(cid, Stream.Null))).Reason
        );

        bool Holds(int node) => File.Exists(Path.Combine(cluster.Folder, $"{node}", "blobs", $"{cid}.held"));
    }

    [Fact]
    [NeedsVirtualTime]
    public async Task Each_holder_syncs_each_block_of_a_new_blob_once()
    {
        const int Blocks = 80;
        await using var cluster = await ClusterSteps.MeetAsync(3, othersVote: false);
        var blobs = cluster.Nodes[0].Session.Blobs;
        var cid = await blobs.CacheAsync(new MemoryStream(Random(Blocks * Block)));
        var before = OsProcess.Current.Computer.Counts.Syncs;

        var holders = await Task.WhenAll(blobs.PinAsync(cid, 3), cluster.Nodes[1].Session.Blobs.PinAsync(cid, 3));

        Assert.Equal([3, 3], holders);
        Assert.InRange(OsProcess.Current.Computer.Counts.Syncs - before, 3 * Blocks, (4 * Blocks) - 1);
    }

    [Fact]
    public async Task The_cache_gives_way_and_held_blobs_do_not_also_after_a_restart()
    {
        var path = Directory.CreateTempSubdirectory("ww-test-").FullName;
        var (folder, content) = (new BlockFolder(path, 5 * Block), Random(8 * Block));
        var held = await PutAsync(content[..(2 * Block)]);
        folder.Hold(held);
        folder = new BlockFolder(path, 5 * Block);
        var large = await PutAsync(content);
        Assert.Equal(FailureReason.Exhausted, Assert.Throws<WetwareException>(() => folder.Hold(large)).Reason);
        Assert.InRange(new DirectoryInfo(path).GetFiles().Sum(static file => file.Length), 0, 5 * Block);
        folder.Drop(large);
        Assert.True(folder.Holds(held));
        folder.Drop(held);
        Assert.Empty(Directory.GetFiles(path));
        Directory.Delete(path);

        async Task<Cid> PutAsync(byte[] bytes) =>
            (
                await BlobTree.WriteAsync(
                    new MemoryStream(bytes),
                    ContentHash.Sha256,
                    (cid, block) => Task.FromResult(folder.Write(cid, block)),
                    default
                )
            ).Cid;
    }

    /// <summary>The ids are those of ipfs-unixfs-importer for as many zeros, with raw leaves.</summary>
    [Theory]
    [InlineData(0, "bafkreihdwdcefgh4dqkjv67uzcmw7ojee6xedzdetojuzjevtenxquvyku")]
    [InlineData(262144, "bafkreiekhhjkxu4ztk3tyng3er3ijhg56mb44oe3gwbgquhzu4afrg2ksa")]
    [InlineData(262145, "bafybeigllfqgfpqydppr6cmv56g7ax4wyhruzswvcefv6j5kj77nzttfki")]
    [InlineData(45613057, "bafybeihqwzd3o6q6v3pmwhzjy22vokhr767burokmqemg63hptx2nqd7ym")]
    public async Task Content_has_the_id_that_IPFS_gives_it_and_comes_back_whole(int bytes, string id)
    {
        var blocks = new Dictionary<Cid, byte[]>();
        var root = await BlobTree.WriteAsync(
            new MemoryStream(new byte[bytes]),
            ContentHash.Sha256,
            (cid, block) => Task.FromResult(blocks[cid] = [.. block]),
            default
        );
        using var back = new MemoryStream(bytes);
        await BlobTree.ReadAsync(root.Cid, (cid, _, _) => Task.FromResult(blocks[cid].ToArray()), back, null, default);
        Assert.Equal((id, bytes), ($"{root.Cid}", back.Length));
        var reads = new List<Cid>();
        await BlobTree.ReadAsync(root.Cid, CountAsync, Stream.Null, null, default);
        Assert.Equal(blocks.Count, reads.Count);

        Task<byte[]> CountAsync(Cid cid, long offset, long? size)
        {
            reads.Add(cid);
            return Task.FromResult(blocks[cid].ToArray());
        }
    }

    [Theory]
    [InlineData(1, 2)]
    [InlineData(Block, 1)]
    public async Task A_tree_with_tiny_parts_or_false_sizes_is_refused(int size, int links)
    {
        var tree = TreeBlock.Encode([.. Enumerable.Repeat(new BlobLink(Cid.Of([1]), size, size), links)]);
        await Assert.ThrowsAsync<WetwareException>(() =>
            BlobTree.ReadAsync(
                Cid.Of(tree, isTree: true),
                (cid, _, _) => Task.FromResult(cid.IsTree ? tree : [1]),
                Stream.Null,
                null,
                default
            )
        );
        Assert.All(Enumerable.Range(0, tree.Length), length =>
            Assert.Throws<WetwareException>(() => TreeBlock.Decode(tree.AsSpan(0, length)))
        );
    }

    private static byte[] Random(int count)
    {
        var bytes = new byte[count];
        new Prng(Property.Seed()).Fill(bytes);
        return bytes;
    }
}
