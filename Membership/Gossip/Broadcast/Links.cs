namespace Wetware.Membership.Gossip.Broadcast;

/// <summary>
/// The lazy links of the gossip broadcast tree. Over a lazy link, a node sends only the ids of new records and messages, and their content
/// on request.
/// </summary>
internal sealed class Links(PeerScores scores)
{
    private readonly HashSet<ulong> _lazy = [];

    internal bool IsLazy(ulong to) => _lazy.Contains(to) || scores.IsLazy(to);

    /// <summary>Makes a link lazy. Returns false if it was already lazy.</summary>
    internal bool Prune(ulong to) => _lazy.Add(to);

    /// <summary>
    /// Called when a peer sent a duplicate. The link to it becomes lazy. If the peer keeps sending duplicates although it was asked to
    /// stop, its score falls.
    /// </summary>
    internal void Repeated(ulong from)
    {
        if (!_lazy.Add(from))
        {
            scores.Blame(from, Offence.Duplicate);
        }
    }

    internal void Graft(ulong to) => _lazy.Remove(to);
}
