using System.Security.Cryptography;
using System.Threading.RateLimiting;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Core.Threading;
using Wetware.Host.Membership;
using Wetware.Host.Platform.Net;
using Wetware.Protocol.Blobs;

namespace Wetware.Host.Services.Blobs;

/// <summary>Finds blocks on this node or on others, and caches what it fetches. Safe for concurrent use.</summary>
internal sealed class BlockExchange(BlockFolder folder, IHosts hosts, TimeProvider time)
{
    /// <summary>Limits the number of blocks that this node fetches from other nodes at a time.</summary>
    public RateLimiter Searches { get; init; } = Permits.Of(Limits.ReadsMax);

    /// <summary>
    /// The nodes in order of preference for storing a blob (rendezvous hashing), so that a change of members moves few blobs.
    /// </summary>
    public PeerId[] Rank(Cid root)
    {
        var leaving = hosts.ListLeaving();
        return
        [
            .. hosts
                .List()
                .OrderBy(peer => leaving.Contains(NodeName.Of(peer)))
                .ThenBy(peer => BitConverter.ToUInt64(SHA256.HashData([.. root.Span, .. peer.Bytes]))),
        ];
    }

    /// <summary>
    /// Returns a verified block. The root of its blob decides the order in which other nodes are asked. Without a root, only this node is
    /// searched.
    /// </summary>
    /// <exception cref="WetwareException">No node has sent it.</exception>
    public async Task<byte[]> GetAsync(Cid cid, Cid root, CancellationToken cancellationToken)
    {
        Invariant.Check(!cid.IsNone);
        return await folder.WithPermitAsync(PeerId.None, () => folder.Read(cid), cancellationToken).ConfigureAwait(false)
            ?? (root.IsNone ? null : await FetchAsync(cid, root, cancellationToken).ConfigureAwait(false))
            ?? throw new WetwareException(FailureReason.NotFound, $"no node that answers has {cid}");
    }

    public async Task<long> SizeAsync(Cid root, CancellationToken cancellationToken) =>
        TreeBlock.SizeOf(root, await GetAsync(root, root, cancellationToken).ConfigureAwait(false));

    public Task CopyAsync(Cid root, Stream destination, CancellationToken cancellationToken) =>
        BlobTree.ReadAsync(root, (cid, _, _) => GetAsync(cid, root, cancellationToken), destination, progress: null, cancellationToken);

    /// <exception cref="WetwareException">The blob is not found, or has more than <paramref name="bytesMax"/> bytes.</exception>
    public async Task<byte[]> ReadAllAsync(Cid root, long bytesMax, CancellationToken cancellationToken)
    {
        var size = await SizeAsync(root, cancellationToken).ConfigureAwait(false);
        if (size > bytesMax)
        {
            throw new WetwareException(FailureReason.TooLarge, $"{root} has {size} bytes, more than {bytesMax}");
        }

        using var content = new MemoryStream((int)size);
        await CopyAsync(root, content, cancellationToken).ConfigureAwait(false);
        Invariant.Check(content.Length == size);
        return content.GetBuffer();
    }

    private async Task<byte[]?> FetchAsync(Cid cid, Cid root, CancellationToken cancellationToken)
    {
        using var permit = await Searches.AcquireAsync(1, cancellationToken).ConfigureAwait(false);
        var peers = Array.FindAll(Rank(root), peer => peer != hosts.Self);
        RandomNumberGenerator.Shuffle(peers.AsSpan(0, Math.Min(peers.Length, Limits.Sources)));
        foreach (var peer in peers)
        {
            if (
                await AskAsync(peer, cid, cancellationToken).ConfigureAwait(false) is
                { Length: <= Protocol.Blobs.Limits.BlockBytesMax } block
            )
            {
                // A failure to cache the block is ignored: if this node has no room, or a full disk, the caller still gets the block.
                Task cached = folder.WithPermitAsync(PeerId.None, () => folder.Write(cid, block), cancellationToken);
                await cached.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                return block;
            }
        }

        return null;
    }

    private async Task<byte[]?> AskAsync(PeerId peer, Cid cid, CancellationToken cancellationToken)
    {
        using var limit = cancellationToken.WithTimeout(TimeSpan.FromSeconds(Limits.AskSeconds), time);
        try
        {
            var remote = await hosts.ConnectAsync(peer).WaitAsync(limit.Token).ConfigureAwait(false);
            return await BlobClient.BlockAsync(remote.Session.Wire.Blobs, cid, default, limit.Token).ConfigureAwait(false);
        }
        catch (Exception failure)
            when (!cancellationToken.IsCancellationRequested && failure is WetwareException or OperationCanceledException)
        {
            return null;
        }
    }
}
