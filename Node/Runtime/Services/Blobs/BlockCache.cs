using Wetware.Core;
using Wetware.Core.Multiformats;

namespace Wetware.Host.Services.Blobs;

/// <summary>
/// Chooses the block to evict: the least recently used one of the account with the most bytes. So an account that floods the cache evicts
/// its own blocks, and not those of other accounts. One thread at a time uses it.
/// </summary>
internal sealed class BlockCache
{
    private readonly Dictionary<Cid, LinkedListNode<(Cid Cid, long Bytes, PeerId Account)>> _blocks = [];

    // Invariant: no list is empty.
    private readonly Dictionary<PeerId, (long Bytes, LinkedList<(Cid Cid, long Bytes, PeerId Account)> Blocks)> _accounts = [];

    public Cid? Victim => _accounts.Count == 0 ? null : _accounts.Values.MaxBy(static own => own.Bytes).Blocks.First!.Value.Cid;

    public void Add(Cid cid, long bytes, PeerId account)
    {
        var own = _accounts.TryGetValue(account, out var known) ? known : (Bytes: 0, Blocks: []);
        _blocks.Add(cid, own.Blocks.AddLast((cid, bytes, account)));
        _accounts[account] = (own.Bytes + bytes, own.Blocks);
    }

    public void Remove(Cid cid)
    {
        if (_blocks.Remove(cid, out var node))
        {
            Invariant.Check(_accounts.Remove(node.Value.Account, out var own));
            own.Blocks.Remove(node);
            if (own.Blocks.Count > 0)
            {
                _accounts[node.Value.Account] = (own.Bytes - node.Value.Bytes, own.Blocks);
            }
        }
    }
}
