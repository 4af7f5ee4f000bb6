using Wetware.Core.Multiformats;

namespace Wetware.Protocol.Blobs;

/// <summary>Cuts content into a balanced tree of blocks, and joins it again. Several blocks are transferred at a time.</summary>
internal static class BlobTree
{
    /// <summary>
    /// Splits content into blocks and stores them. Returns the link to the root block once all are stored. A block's array is reused when
    /// its <c>put</c> has succeeded.
    /// </summary>
    public static async Task<BlobLink> WriteAsync(
        Stream content,
        ContentHash hash,
        Func<Cid, byte[], Task> put,
        CancellationToken cancellationToken
    )
    {
        var (level, pending) = (new List<BlobLink>(), new Queue<Task>());
        int count;
        do
        {
            var buffer = BlockArrays.Rent(Limits.BlockBytesMax);
            count = await content
                .ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, cancellationToken)
                .ConfigureAwait(false);
            if (count < buffer.Length)
            {
                var whole = buffer;
                buffer = whole[..count];
                BlockArrays.Return(whole);
            }

            if (count > 0 || level.Count == 0)
            {
                level.Add(new BlobLink(await PutAsync(buffer, isTree: false).ConfigureAwait(false), count, count));
            }
        } while (count == Limits.BlockBytesMax);

        while (level.Count > 1)
        {
            var groups = level.Chunk(Limits.LinksMax);
            level = [];
            foreach (var links in groups)
            {
                var block = TreeBlock.Encode(links);
                var cid = await PutAsync(block, isTree: true).ConfigureAwait(false);
                level.Add(new BlobLink(cid, links.Sum(static link => link.Size), block.Length + links.Sum(static link => link.TreeSize)));
            }
        }

        await Task.WhenAll(pending).ConfigureAwait(false);
        return level[0];

        async Task<Cid> PutAsync(byte[] block, bool isTree)
        {
            var cid = Cid.Of(block, hash, isTree);
            pending.Enqueue(StoreAsync(cid, block));
            await (pending.Count < Limits.Window ? Task.CompletedTask : pending.Dequeue()).ConfigureAwait(false);
            return cid;
        }

        async Task StoreAsync(Cid cid, byte[] block)
        {
            await put(cid, block).ConfigureAwait(false);
            BlockArrays.Return(block);
        }
    }

    /// <summary>Writes the content of a blob to a stream.</summary>
    /// <param name="root">The blob.</param>
    /// <param name="get">
    /// Returns the verified block of an id, in an array that it gives up. Its other arguments are the offset at which the block's content
    /// starts, and the content's size if known.
    /// </param>
    /// <param name="destination">Receives the content in order. For <see cref="Stream.Null"/>, a repeated part is read once.</param>
    /// <param name="progress">Called with the bytes written so far, and the size of the blob.</param>
    /// <param name="cancellationToken">Cancels the writes.</param>
    public static async Task ReadAsync(
        Cid root,
        Func<Cid, long, long?, Task<byte[]>> get,
        Stream destination,
        Action<long, long>? progress,
        CancellationToken cancellationToken
    )
    {
        var seen = new HashSet<(Cid, long, int)>();
        var top = await get(root, 0, null).ConfigureAwait(false);
        var size = TreeBlock.SizeOf(root, top);
        await CopyAsync(root, top, 0, 0).ConfigureAwait(false);

        async Task CopyAsync(Cid cid, byte[] block, long offset, int depth)
        {
            if (!cid.IsTree)
            {
                await destination.WriteAsync(block, cancellationToken).ConfigureAwait(false);
                progress?.Invoke(offset + block.Length, size);
                BlockArrays.Return(block);
                return;
            }

            var links = depth < Limits.DepthMax ? TreeBlock.Decode(block) : throw TreeBlock.Malformed();

            // Only the last part may be short. Otherwise a few blocks could describe millions of parts of one byte.
            if (links.SkipLast(1).Any(static link => link.Size < Limits.BlockBytesMax))
            {
                throw TreeBlock.Malformed();
            }

            links.RemoveAll(link => destination == Stream.Null && !seen.Add((link.Cid, link.Size, depth)));
            var (ahead, next, nextOffset) = (new Queue<Task<byte[]>>(), 0, offset);
            foreach (var link in links)
            {
                for (; next < links.Count && ahead.Count < Limits.Window; nextOffset += links[next++].Size)
                {
                    ahead.Enqueue(get(links[next].Cid, nextOffset, links[next].Size));
                }

                var child = await ahead.Dequeue().ConfigureAwait(false);
                if (TreeBlock.SizeOf(link.Cid, child) != link.Size)
                {
                    throw TreeBlock.Malformed();
                }

                await CopyAsync(link.Cid, child, offset, depth + 1).ConfigureAwait(false);
                offset += link.Size;
            }
        }
    }
}
