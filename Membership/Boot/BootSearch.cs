namespace Wetware.Membership.Boot;

/// <summary>
/// A search for peers, without I/O. It returns the discovery datagrams ("questions") to send when they are due, until a peer is found. A
/// crawl asks each address of a network, and a survey asks a multicast group.
/// </summary>
internal abstract class BootSearch
{
    /// <summary>How long one pass takes, in which the search asks everywhere once, in milliseconds.</summary>
    public abstract ulong PassMs { get; }

    /// <summary>Whether a crawl has asked each of its addresses once.</summary>
    public bool HasAskedAll { get; protected set; }

    /// <summary>Whether the search has ended, because a peer was found.</summary>
    public bool IsDone { get; private set; }

    /// <summary>Creates the search for a target; null for a static target, which needs no search.</summary>
    /// <param name="target">The place to search.</param>
    /// <param name="seed">Decides the order of a crawl.</param>
    /// <param name="now">The present, in milliseconds.</param>
    /// <param name="pauseMsMax">The longest pause between two passes in milliseconds; at least 1,000. Pauses grow up to this value.</param>
    /// <exception cref="MembershipException">The network is too large to crawl.</exception>
    public static BootSearch? Create(BootTarget target, ulong seed, ulong now, ulong pauseMsMax)
    {
        ArgumentNullException.ThrowIfNull(target);
        return target switch
        {
            { Kind: BootKind.Static } => null,
            { Kind: BootKind.Survey, EndPoint: { } group } => new SurveySearch(group, now, SurveyRule.AllPeers, pauseMsMax),
            { Kind: BootKind.GradualSurvey, EndPoint: { } group } => new SurveySearch(group, now, from: 0, pauseMsMax),
            { EndPoint: { } endPoint } => new CrawlSearch(target, endPoint, seed, now, pauseMsMax),
            _ => throw new MembershipException($"{target.Address} cannot be searched"),
        };
    }

    /// <summary>Ends the search, because a peer was found.</summary>
    public void Found() => IsDone = true;

    /// <summary>Returns the next question if it is due.</summary>
    public bool TryAsk(ulong now, out BootQuestion question)
    {
        question = default;
        return !IsDone && TryNext(now, out question);
    }

    /// <summary>Returns the next question if it is due.</summary>
    protected abstract bool TryNext(ulong now, out BootQuestion question);
}
